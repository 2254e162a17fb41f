using MgrPlatform.Client.Configuration;
using MgrPlatform.Manager.Hosting;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Threading;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Daemons;

/// <summary>Runs a manager as the process's main task, until it is stopped.</summary>
internal static class ManagerService
{
    // Starting child processes and scanning directories blocks threads. With this minimum, beacons do not wait for the thread
    // pool to grow.
    private const int Threads = 16;

    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// How long readiness waits for the monitors. A wrong key must fail the start, but monitors that are down, as after a power
    /// cut, must not. After this time the manager reports itself ready and keeps waiting.
    /// </summary>
    private static readonly TimeSpan LoginTimeout = TimeSpan.FromSeconds(20);

    public static ManagerOptions OptionsOf(CephConfiguration configuration, IEnumerable<string> pluginPaths) => new()
    {
        Configuration = configuration,
        StateDirectory = Path.GetFullPath(configuration.Get("mgr_data", $"/var/lib/ceph/mgr/ceph-{configuration.Name.Id}")),
        PluginPaths = [.. pluginPaths.Select(Path.GetFullPath), PluginCatalog.BundledPath],

        // The admin socket is skipped if its directory is missing. The manager still receives commands over the network.
        AdminSocket =
            configuration.Find("admin_socket") is { Length: > 0 } path && Directory.Exists(Path.GetDirectoryName(path)) ? path : null,
    };

    /// <param name="address">The value of <c>--address</c>, if given.</param>
    public static async Task<int> RunAsync(
        ManagerOptions options, string? address, ILoggerProvider log, LogLevel level, CancellationToken cancellationToken)
    {
        var verbosity = new LogVerbosity(level);
        using var loggers = new LoggerFactory([log], LogFilter.Of(verbosity));
        var name = $"{options.Configuration.Name}";
        var marker = new RunMarker(options.StateDirectory, name, loggers.CreateLogger<RunMarker>());

        // The admin socket reveals a second instance too, but only after authentication, and only if its directory exists.
        if (marker.FindRunning() is { } other)
        {
            throw new CommandLineException(
                $"{name} is already running in {options.StateDirectory} ({other}); stop it, or use another ID and directory",
                ExitCode.Failure);
        }

        return await DaemonHost.RunAsync(
            marker,
            (notices, stopping) => ServeAsync(options with { Verbosity = verbosity }, address, loggers, notices, stopping),
            cancellationToken);
    }

    private static async Task<string> StatusAsync(ManagerDaemon daemon, CancellationToken cancellationToken)
    {
        await daemon.WhenAliveAsync(cancellationToken);
        var states = daemon.Modules.ToLookup(static module => module.State);
        var (running, failed) = (states[ModuleState.Running].Count(), states[ModuleState.Failed].Count());
        return daemon.Role != ManagerRole.Active
            ? daemon.Role.ToString().ToLowerInvariant()
            : $"active, {running} module{(running == 1 ? "" : "s")}{(failed > 0 ? $", {failed} failed" : "")}";
    }

    private static async Task<int> ServeAsync(
        ManagerOptions options, string? address, ILoggerFactory loggers, ServiceNotices notices, CancellationToken cancellationToken)
    {
        ThreadPool.SetMinThreads(Threads, Threads);
        using var trimmer = new HeapTrimmer();
        using var fatal = new FatalErrors(loggers.CreateLogger<ManagerDaemon>());
        ManagerHost? host = null;
        try
        {
            var monitors = await MonitorHosts.FindAsync(options.Configuration, cancellationToken);
            var starting = ManagerHost.StartAsync(
                options with { ChooseAddress = find => ListenAddressChooser.Choose(address, find, monitors[0].EndPoint!) },
                loggers,
                cancellationToken);
            if (!await starting.CompletesWithinAsync(LoginTimeout, TimeProvider.System, CancellationToken.None))
            {
                notices.ReportReady(static _ => Task.FromResult("waiting for the monitors"));
            }

            host = await starting;
            var daemon = host.Daemon;
            daemon.TermEnded += () => trimmer.TrimWhile(() => daemon.Role == ManagerRole.Standby);
            notices.ReportReady(token => StatusAsync(host.Daemon, token));
            await host.Daemon.Running.WaitAsync(cancellationToken);
            return ExitCode.Failure; // The daemon stops without being cancelled only after an error.
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return ExitCode.Success;
        }
        finally
        {
            if (host is not null)
            {
                await StopAsync(host);
            }
        }
    }

    private static async Task StopAsync(ManagerHost host)
    {
        try
        {
            await host.DisposeAsync().AsTask().WaitAsync(StopTimeout);
        }
        catch (TimeoutException)
        {
            Console.Error.WriteLine(
                $"mgrp: the modules did not stop within {StopTimeout.TotalSeconds:0} s; their processes exit with the manager");
        }
    }
}
