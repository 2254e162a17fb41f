// A minimal API with TLS that has the routes of ../routes. It prints its URL. See ../../Routes/routes.py.
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256)
    .CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
var file = RandomNumberGenerator.GetBytes(1 << 20);

var builder = WebApplication.CreateBuilder();
builder.Logging.ClearProviders();
builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(certificate)));
var app = builder.Build();
app.MapGet("/items/{id}", (string id) => new Item(id, 1024));
app.MapPost("/items", (Item item) => item);
app.MapGet("/file", () => Results.Bytes(file));
await app.StartAsync();
Console.WriteLine(app.Urls.Single());
await app.WaitForShutdownAsync();

internal sealed record Item(string Name, long Size);
