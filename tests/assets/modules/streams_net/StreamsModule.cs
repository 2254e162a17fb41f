using System.Net.ServerSentEvents;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Http;

namespace StreamsNet;

/// <summary>The routes of streams_py.</summary>
public sealed class StreamsModule : MgrModule
{
    private const int BlockBytes = 256 << 10;

    [ModuleOption(Description = "The directory of the files and the uploads")]
    public string Folder { get; private set; } = "";

    [ModuleRoute("GET", "/hello")]
    public static string Hello() => "hello";

    [ModuleRoute("POST", "/echo")]
    public static RouteResponse Echo(RouteRequest request) => new(200, request.Body.ToArray())
    {
        Headers = { ["x-module-seen"] = string.Join(' ', request.Headers.Keys.Order(StringComparer.Ordinal)), ["set-cookie"] = "a=b" },
    };

    [ModuleRoute("GET", "/generated/{blocks}")]
    public static IResult Generate(int blocks, bool fail = false) => Results.Stream(async body =>
    {
        var block = new byte[BlockBytes];
        for (var number = 0; number < blocks; number++)
        {
            Encoding.ASCII.GetBytes($"{number}", block);
            await body.WriteAsync(block);
        }

        if (fail)
        {
            throw new InvalidOperationException("the generator broke");
        }
    });

    [ModuleRoute("GET", "/events")]
    public static IResult Events(RouteRequest request, CancellationToken cancellationToken) =>
        TypedResults.ServerSentEvents(CountAsync(int.Parse(request.Headers.GetValueOrDefault("last-event-id", "0")), cancellationToken));

    [ModuleRoute("GET", "/files/{name}")]
    public Stream Download(string name) => File.OpenRead(Path.Combine(Folder, name));

    [ModuleRoute("PUT", "/uploads/{name}", MaxBodyBytes = 1L << 40)]
    public async Task<string> UploadAsync(string name, Stream body)
    {
        var path = Path.Combine(Folder, name);
        await File.AppendAllTextAsync($"{path}.begun", "x");
        var digest = Convert.ToHexStringLower(await SHA256.HashDataAsync(body));
        await File.WriteAllTextAsync($"{path}.new", digest);
        File.Move($"{path}.new", $"{path}.done");
        return digest;
    }

    private static async IAsyncEnumerable<SseItem<string>> CountAsync(
        int last, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        for (var number = last + 1; ; number++)
        {
            yield return new SseItem<string>($"tick {number}", "tick") { EventId = $"{number}" };
            await Task.Delay(100, cancellationToken);
        }
    }
}
