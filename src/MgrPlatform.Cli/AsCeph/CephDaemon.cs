using System.Runtime.InteropServices;
using MgrPlatform.Cli.Daemons;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Configuration;
using MgrPlatform.Configuration.CommandLines;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Primitives;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.AsCeph;

/// <summary>What <c>ceph-mgr</c> and <c>ceph-mon</c> have in common: command line, user, background, pid file and log.</summary>
internal abstract class CephDaemon(EntityType type, ObeyedOptions obeyed)
{
    private const string Options = """
          -i, --id ID;  -n, --name TYPE.ID     the daemon's name
          -c, --conf FILE;  --cluster NAME     the configuration file; CEPH_CONF and CEPH_ARGS are also read
          -f                                   stay in the foreground
          -d                                   stay in the foreground and log to stderr
          --setuser USER;  --setgroup GROUP    switch to this user and group when started as root
          --OPTION VALUE                       set any Ceph option
          --default-OPTION VALUE               set a default that ceph.conf and the monitors can override
          --show-config;  --show-config-value OPTION;  --version
        """;

    /// <summary>The lines of <c>--help</c> that only this daemon has.</summary>
    protected abstract string Usage { get; }

    private string Program => $"ceph-{type.ToName()}";

    public async Task<int> RunAsync(string[] words, CancellationToken cancellationToken)
    {
        var arguments = new DaemonArguments(words, Environment.GetEnvironmentVariable(CephCommandLine.Variable));
        try
        {
            if (arguments.Has("help"))
            {
                return Print($"usage: {Program} -i ID [OPTION...]    ({Product.VersionLine})\n{Options}\n{Usage}");
            }

            if (arguments.Has("version"))
            {
                return await PrintVersionAsync(arguments, cancellationToken);
            }

            return await RunAsync(arguments, words, cancellationToken);
        }
        catch (Exception error) when (error is ClientException or MonitorStoreException or IOException or UnauthorizedAccessException)
        {
            throw new CommandLineException(error.Message, ExitCode.Failure);
        }
    }

    protected abstract Task<int> PrintVersionAsync(DaemonArguments arguments, CancellationToken cancellationToken);

    /// <returns>The action to run instead of the daemon, such as <c>--mkfs</c>; null to run the daemon.</returns>
    protected virtual Func<CancellationToken, Task<int>>? FindOneShot(DaemonArguments arguments, CephConfiguration configuration) => null;

    protected abstract Task<int> ServeAsync(CephConfiguration configuration, CephLog log, CancellationToken cancellationToken);

    private static int Print(string text)
    {
        Console.WriteLine(text);
        return ExitCode.Success;
    }

    /// <summary>Prints one value, or all if <paramref name="asked"/> is null. Skipped settings are reported on stderr.</summary>
    private static int ShowConfig(ConfigSnapshot config, string? asked)
    {
        foreach (var notice in ConfigReport.Notices(config).Where(notice => asked is null || notice.IsWarning))
        {
            Console.Error.WriteLine(notice.Text);
        }

        if (asked is not null)
        {
            var value = config.Find(OptionName.Normalize(asked));
            return Print(value ?? throw new CommandLineException($"unknown option '{OptionName.Normalize(asked)}'", ExitCode.Failure));
        }

        string[] names = ["name", "cluster", .. ConfigReport.ShownNames(config, config.Schema).Except(["key"])];
        return Print(string.Join('\n', names.Select(name => $"{name} = {config.Find(name)}")));
    }

    private async Task<int> RunAsync(DaemonArguments arguments, string[] words, CancellationToken cancellationToken)
    {
        var configuration = arguments.Load(type, Environment.GetEnvironmentVariable);
        var config = configuration.Snapshot.ForDaemon(obeyed);
        if (arguments.Has("show-config-value") || arguments.Has("show-config"))
        {
            return ShowConfig(config, arguments["show-config-value"]);
        }

        if (!arguments.Has("id") && !arguments.Has("name"))
        {
            throw new CommandLineException($"{Program} requires a daemon ID: -i ID", ExitCode.Failure);
        }

        var oneShot = FindOneShot(arguments, configuration);
        if (oneShot is null && !arguments.IsForeground && ConfigValue.ParseBoolean(configuration.Find("daemonize")) != false)
        {
            return await Background.StartAsync([Program, .. words, "--foreground"], cancellationToken);
        }

        await File.WriteAllTextAsync("/proc/self/comm", Program, cancellationToken); // Ceph's logrotate file signals by this name.
        DaemonUser.SwitchTo(configuration.Get("setuser", ""), configuration.Get("setgroup", ""));
        if (oneShot is not null)
        {
            return await oneShot(cancellationToken);
        }

        using var pidFile = PidFile.Take(configuration.Get("pid_file", ""));
        await using var log = new CephLog(Program, TimeProvider.System, Console.Error);
        log.Follow(config);
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, _ => log.Reopen());
        log.Write(LogLevel.Information, $"{Product.VersionLine}, process {Program}, pid {Environment.ProcessId}");
        try
        {
            return await ServeAsync(configuration, log, cancellationToken);
        }
        catch (Exception error)
        {
            // A background daemon's stderr is not read, so also log the error.
            log.Write(LogLevel.Warning, $"{configuration.Name} exits: {error.Message}");
            throw;
        }
    }
}
