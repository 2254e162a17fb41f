using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace MgrPlatform.Cli.Daemons;

/// <summary>
/// Runs a daemon in the generic host. Two of its defaults are replaced: signals stay with <see cref="Interrupt"/>, and what has failed the
/// daemon is thrown again, where the host would end with 0 and systemd would leave it dead.
/// </summary>
internal static class DaemonHost
{
    /// <param name="serve">Gives the exit code; it is told to stop by its token.</param>
    public static async Task<int> RunAsync(Func<ServiceNotices, CancellationToken, Task<int>> serve, CancellationToken cancellationToken)
    {
        using var notices = new ServiceNotices();
        using var daemon = new DaemonService(token => serve(notices, token));
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings { ContentRootPath = "/" });
        builder.Services.AddSingleton<IHostLifetime>(new NoSignals()).AddSingleton<IHostedService>(notices)
            .AddSingleton<IHostedService>(daemon)
            .Configure<HostOptions>(static options => options.ShutdownTimeout = Timeout.InfiniteTimeSpan); // A daemon bounds its own stop.
        using var host = builder.Build();
        await host.StartAsync(CancellationToken.None);
        await Task.WhenAny(daemon.ExecuteTask!.WaitAsync(cancellationToken));
        if (cancellationToken.IsCancellationRequested)
        {
            ServiceNotices.Say("STOPPING=1");
        }

        await host.StopAsync(CancellationToken.None);
        await daemon.ExecuteTask;
        return daemon.ExitCode;
    }

    private sealed class DaemonService(Func<CancellationToken, Task<int>> serve) : BackgroundService
    {
        public int ExitCode { get; private set; }

        protected override async Task ExecuteAsync(CancellationToken stoppingToken) => ExitCode = await serve(stoppingToken);
    }

    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
