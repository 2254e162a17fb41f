using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace MgrPlatform.Benchmarks.Small;

/// <summary>A mock of the Kubernetes API on loopback for Ceph's <c>rook</c> module. Lists are empty, and watches have no events.</summary>
internal sealed class EmptyKubernetes(WebApplication server) : IAsyncDisposable
{
    public static async Task<EmptyKubernetes> StartAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static options => options.Listen(IPAddress.Loopback, 0));
        var server = builder.Build();
        server.Run(ReplyAsync);
        await server.StartAsync();
        return new EmptyKubernetes(server);
    }

    public Task WriteKubeConfigAsync(string home)
    {
        var directory = Directory.CreateDirectory(Path.Combine(home, ".kube"));
        return File.WriteAllTextAsync(Path.Combine(directory.FullName, "config"), $"""
            current-context: mock
            contexts:
            - name: mock
              context:
                cluster: mock
            clusters:
            - name: mock
              cluster:
                server: {server.Urls.Single()}
            """);
    }

    public ValueTask DisposeAsync() => server.DisposeAsync();

    // The module would reopen a finished watch in a busy loop.
    private static Task ReplyAsync(HttpContext context) => context.Request.Query.ContainsKey("watch")
        ? Task.Delay(Timeout.Infinite, context.RequestAborted)
        : context.Response.WriteAsync("""{"metadata": {"resourceVersion": "1"}, "items": []}""", context.RequestAborted);
}
