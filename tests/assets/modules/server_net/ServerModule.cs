using System.Net;
using MgrPlatform.Plugins;
using MgrPlatform.PluginSdk;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace ServerNet;

/// <summary>An HTTP server that fails no request during a reload. It responds with an ID of its run.</summary>
public sealed class ServerModule : MgrModule
{
    private readonly string _run = Guid.NewGuid().ToString();

    [ModuleOption(Description = "Port to listen on")]
    public int ServerPort { get; private set; }

    protected override async Task ServeAsync(CancellationToken cancellationToken)
    {
        using var socket = await Host.ListenAsync(new IPEndPoint(IPAddress.Loopback, ServerPort), cancellationToken);
        var transport = new DrainingTransport(socket);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.Services.AddSingleton<IConnectionListenerFactory>(transport);
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(transport.EndPoint));
        await using var app = builder.Build();
        app.Use(transport.HandleAsync);
        app.Run(context => context.Response.WriteAsync(_run));
        await app.StartAsync(CancellationToken.None);
        await Host.SetUriAsync(new Uri($"http://{transport.EndPoint}/"), CancellationToken.None);

        await Task.Delay(Timeout.Infinite, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await transport.DrainAsync();
        await app.StopAsync(CancellationToken.None);
    }
}
