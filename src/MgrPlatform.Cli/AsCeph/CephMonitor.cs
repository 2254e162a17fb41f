using System.Runtime.InteropServices;
using MgrPlatform.Cli.Daemons;
using MgrPlatform.Cli.Monitors;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Daemon;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.AsCeph;

/// <summary>The monitor under the name <c>ceph-mon</c>.</summary>
internal sealed class CephMonitor() : CephDaemon(EntityType.Monitor, MonitorKeys.AsCeph)
{
    protected override string Usage => """
          --mkfs --keyring FILE                create the store in mon_data, unless it exists, and exit
          --monmap FILE                        the monitors for --mkfs; by default those in mon_host
          --extract-monmap FILE                write a stopped monitor's monmap to FILE
          --inject-monmap FILE                 replace a stopped monitor's members with those in FILE
          --public-bind-addr IP                listen on this address instead of the one in the monmap
        """;

    protected override Task<int> PrintVersionAsync(DaemonArguments arguments, CancellationToken cancellationToken) =>
        Task.FromResult(CephVersion.Print(FindInstalled()?.Text));

    protected override Func<CancellationToken, Task<int>>? FindOneShot(DaemonArguments arguments, CephConfiguration configuration)
    {
        if (arguments.Has("mkfs"))
        {
            return token => CephMkfs.RunAsync(configuration, new MonitorDirectory(Data(configuration)), FindInstalled(), token);
        }

        if (arguments.Has("extract-monmap") || arguments.Has("inject-monmap"))
        {
            return _ => Task.FromResult(
                MonMapCommand.Run(Data(configuration), [], arguments["inject-monmap"], arguments["extract-monmap"], Console.Out));
        }

        return null;
    }

    protected override async Task<int> ServeAsync(CephConfiguration configuration, CephLog log, CancellationToken cancellationToken)
    {
        if (configuration.Find("auth_cluster_required") == "none")
        {
            throw new CommandLineException("this monitor requires cephx; remove auth_cluster_required = none", ExitCode.Failure);
        }

        await using var files = new ClusterLogFiles(configuration.Expand, log);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal => _ = files.Close());
        var options = new MonitorDaemonOptions
        {
            ClusterLog = files,
            Name = configuration.Name.Id,
            Directory = new MonitorDirectory(Data(configuration)),
            FindJoiningAddresses = () => InitialMonitors.FindOwnAddresses(configuration),
            Monitor = new MonitorOptions { InstalledCeph = FindInstalled() },
            BindAddress = MonRunCommand.BindAddress(configuration.Get("public_bind_addr", "")),
            Modes = configuration.Get("ms_mon_service_mode", "").Contains("crc", StringComparison.Ordinal)
                ? [ConnectionMode.Secure, ConnectionMode.Crc]
                : [ConnectionMode.Secure],
        };
        options = options.With(configuration.Snapshot.ForDaemon(MonitorKeys.AsCeph));
        var isVerbose = int.TryParse(configuration.Get("debug_mon", "").Split('/')[0], out var level) && level >= 5;
        using var loggers =
            new LoggerFactory([log], new LoggerFilterOptions { MinLevel = isVerbose ? LogLevel.Debug : LogLevel.Information });
        return await MonRunCommand.ServeAsync(options, configuration.Get("admin_socket", ""), loggers, TextWriter.Null, cancellationToken);
    }

    private static string Data(CephConfiguration configuration) => configuration.Get("mon_data", ".");

    private static CephBuild? FindInstalled() => InstalledCeph.FindInPath(Environment.GetEnvironmentVariable("PATH"));
}
