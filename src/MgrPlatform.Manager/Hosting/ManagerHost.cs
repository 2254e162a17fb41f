using MgrPlatform.Client.Monitors;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Settings;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Manager.Hosting;

/// <summary>One manager in its own generic host. A process can run several.</summary>
public sealed class ManagerHost(IHost host) : IAsyncDisposable
{
    public ManagerDaemon Daemon { get; } = host.Services.GetRequiredService<ManagerDaemon>();

    /// <summary>Authenticates with the monitors and starts as a standby.</summary>
    /// <exception cref="Client.ClientException">
    /// The monitors refuse the manager or are unreachable, or the manager cannot listen.
    /// </exception>
    /// <exception cref="IOException">The admin socket's path cannot be used.</exception>
    public static async Task<ManagerHost> StartAsync(ManagerOptions options, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        // Before connecting, because a skipped setting may be the reason why that fails.
        var config = options.Configuration.Snapshot.ForDaemon(options.Obeyed);
        foreach (var notice in ConfigReport.Notices(config))
        {
            ManagerDaemon.Log.Notice(loggers.CreateLogger<ManagerDaemon>(), notice);
        }

        var client = await MonitorClientOptions.FromAsync(options.Configuration, cancellationToken) with { Subscriptions = ["mgrmap"] };
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { ContentRootPath = "/" });
        builder.Services.AddSingleton(loggers).AddSingleton(client).AddManager(options, config).AddTerm();
        var built = builder.Build();
        try
        {
            await built.StartAsync(cancellationToken);
            return new ManagerHost(built);
        }
        catch
        {
            await ((IAsyncDisposable)built).DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        await ((IAsyncDisposable)host).DisposeAsync();
    }
}
