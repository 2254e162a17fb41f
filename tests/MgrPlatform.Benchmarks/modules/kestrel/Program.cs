// A minimal API that has the routes of ../routes or, with a URL as its argument, YARP in front of that server.
// It prints its URLs with and without TLS. See ../../Routes/routes.py.
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
using var certificate = new CertificateRequest("CN=localhost", key, HashAlgorithmName.SHA256)
    .CreateSelfSigned(DateTimeOffset.UtcNow, DateTimeOffset.UtcNow.AddDays(1));
var file = RandomNumberGenerator.GetBytes(1 << 20);

var builder = WebApplication.CreateBuilder();
builder.Logging.ClearProviders();
builder.WebHost.ConfigureKestrel(kestrel =>
{
    kestrel.Limits.MaxRequestBodySize = null;
    kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(certificate));
    kestrel.Listen(IPAddress.Loopback, 0);
});
builder.Services.AddHttpForwarder();
var app = builder.Build();
if (args is [var backend])
{
    app.MapForwarder("/{**path}", backend);
}
else
{
    app.MapGet("/items/{id}", (string id) => new Item(id, 1024));
    app.MapPost("/items", (Item item) => item);
    app.MapGet("/file", () => Results.Bytes(file));
    app.MapGet("/stream", () => Results.Stream(async body =>
    {
        for (var part = 0; part < 4096; part++)
        {
            await body.WriteAsync(file.AsMemory(0, 256 << 10));
        }
    }));
    app.MapPut("/stream", async (Stream body) =>
    {
        var (buffer, total) = (new byte[256 << 10], 0L);
        for (int length; (length = await body.ReadAsync(buffer)) > 0;)
        {
            total += length;
        }

        return total;
    });
}

await app.StartAsync();
Console.WriteLine(string.Join(' ', app.Urls));
await app.WaitForShutdownAsync();

internal sealed record Item(string Name, long Size);
