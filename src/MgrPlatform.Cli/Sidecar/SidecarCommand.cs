using System.CommandLine;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Cli.Daemons;
using MgrPlatform.Cli.Dev;
using MgrPlatform.Client;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Commands;
using MgrPlatform.Commands.AdminSocket;
using MgrPlatform.Configuration.CommandLines;
using MgrPlatform.DevHost;
using MgrPlatform.Logging;
using MgrPlatform.Manager.Hosting;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Snapshots;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Sidecar;

/// <summary><c>mgrp sidecar</c>: runs modules as a client of the cluster, in the foreground until SIGTERM.</summary>
internal sealed class SidecarCommand(
    ClusterDirectory directory, CephConfiguration configuration, SidecarOptions options, ILoggerFactory loggers)
{
    /// <summary>Starting processes and reading directories blocks threads.</summary>
    public const int Threads = 16;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    public static Command Create()
    {
        var path = new Option<string>("--dir") { Description = "Directory for the store and socket", HelpName = "dir", Required = true };
        var act = new Option<bool>("--act") { Description = "Send the changes of all modules that are not set to observe mode" };
        var plugins = new Option<string[]>("--plugin-path")
        {
            Description = "A plugin, or a directory of plugins, searched before the bundled ones; can be repeated", HelpName = "path",
        };
        var command = new Command("sidecar", "Run modules next to the cluster's manager, as an ordinary client") { path, act, plugins };
        var (connection, run) = (new ConnectionOptions { HasOwnDirectory = true }, new RunOptions());
        connection.AddTo(command);
        run.AddTo(command);
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var directory = new ClusterDirectory(FullPath(parsed.GetRequiredValue(path)));
            run.WarnOfMissingInterpreters(parsed);
            var host = new ModuleHostOptions
            {
                PluginPaths = [.. (parsed.GetValue(plugins) ?? []).Select(FullPath), PluginCatalog.BundledPath],
                StateDirectory = Path.Combine(directory.FullPath, "state"),
                LogDirectory = Path.Combine(directory.FullPath, "state", "log"),
                SdkDirectory = SdkDirectory.FullPath,
                Python = run.PythonOf(parsed),
                Node = run.NodeOf(parsed),
                DescribesDisabled = true,
            };
            var options = new SidecarOptions(host, directory.SidecarStore)
            {
                Acts = parsed.GetValue(act), InitialModules = ["fsstatus", "rest", "webhook"],
            };
            var client = CephArguments.Parse(connection.ToArguments(parsed), Environment.GetEnvironmentVariable(CephCommandLine.Variable));
            using var loggers = CreateLoggers(run.LogLevelOf(parsed));
            try
            {
                var sidecar = new SidecarCommand(directory, ClusterConnector.FindConfiguration(client), options, loggers);
                await using var locked = ClusterLock.Take(directory.FullPath, "sidecar");
                var marker = new RunMarker(directory.FullPath, "sidecar", loggers.CreateLogger<RunMarker>());
                return await DaemonHost.RunAsync(marker, sidecar.ServeAsync, cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return ExitCode.Success;
            }
            catch (Exception error) when (IsExpected(error))
            {
                throw new CommandLineException(error.Message, ExitCode.Failure);
            }
        });
        return command;
    }

    /// <summary>The error has a message for the operator.</summary>
    public static bool IsExpected(Exception error) =>
        error is ClientException or CommandException or SnapshotException or IOException or UnauthorizedAccessException;

    public static LoggerFactory CreateLoggers(LogLevel level) =>
        new([new DaemonLogProvider(null, TimeProvider.System)], LogFilter.Of(new LogVerbosity(level)));

    public static AdminSocketServer CreateSocket(SidecarHost sidecar, ClusterDirectory directory, ILoggerFactory loggers)
    {
        var socketOptions = new AdminSocketOptions
        {
            Path = directory.SidecarSocket,
            CephVersion = () => sidecar.Identity.CephVersion,
            FindRefusal = ModuleProcesses.FindRefusal,
            MaximumRequestBytes = 172 << 20, // The 128 MiB of input that a manager takes, as base64.
        };
        return new AdminSocketServer(
            socketOptions, () => sidecar.Commands, sidecar.ExecuteAsync, loggers.CreateLogger<AdminSocketServer>());
    }

    private static string FullPath(string path) =>
        path.Length > 0 ? Path.GetFullPath(path) : throw new CommandLineException("--dir and --plugin-path must not be empty");

    /// <summary>A module that is slow to start does not keep the sidecar from serving the others.</summary>
    public static async Task WaitForModulesAsync(SidecarHost sidecar, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(StartTimeout);
        await sidecar.Modules.WhenSettledAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // Until then, a client would call the command of a disabled module unknown.
        await sidecar.Modules.WhenDescribedAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!limit.IsCancellationRequested && !sidecar.Services.ContainsKey("rest")
            && sidecar.Modules.Modules.Any(static module => module is { Name: "rest", State: ModuleState.Running }))
        {
            await Task.Delay(PollInterval, cancellationToken);
        }

        cancellationToken.ThrowIfCancellationRequested();
    }

    private async Task<int> ServeAsync(ServiceNotices notices, CancellationToken cancellationToken)
    {
        ThreadPool.SetMinThreads(Threads, Threads);
        using var trimmer = new HeapTrimmer();
        CheckDirectory();
        await using var client = await ClusterClient.ConnectAsync(configuration, null, loggers, cancellationToken);
        ClusterConnector.PrintWarnings(client.Warnings, Console.Error);
        await using var sidecar = await SidecarHost.StartAsync(client, configuration, options, loggers, cancellationToken);
        await using var socket = CreateSocket(sidecar, directory, loggers);
        socket.Start();
        using var pointer = DirectoryPointers.Sidecars.Raise($"{sidecar.Identity.Fsid}", directory.FullPath);
        await WaitForModulesAsync(sidecar, cancellationToken);
        PrintReady(sidecar);
        notices.ReportReady(_ => Task.FromResult(sidecar.StaleReason ?? "following the cluster"));
        var stopped = await Task.WhenAny(sidecar.Running, client.Monitors.Running).WaitAsync(cancellationToken);
        await stopped; // Throws its failure.
        return ExitCode.Failure;
    }

    /// <summary>The store checks itself. An open <c>--dir</c> is only a warning, because a pod's volume is world-writable.</summary>
    private void CheckDirectory()
    {
        var state = options.Host.StateDirectory;
        if (FolderTrust.FindOtherWriter(state) is { } owner)
        {
            throw new IOException($"{owner}, who could change the code and the data of modules; use another --dir, or remove {state}");
        }

        if (FolderTrust.FindOtherWriter(directory.FullPath, isParent: true) is { } writer)
        {
            Console.Error.WriteLine($"mgrp: warning: {writer}, who could remove the sidecar's store or replace its socket");
        }
    }

    private void PrintReady(SidecarHost sidecar)
    {
        // A service's working directory is /, and the operator's is another one.
        var here = Environment.CurrentDirectory;
        var ceph = $"mgrp ceph --dir {ShellWords.Quote(here == "/" ? directory.FullPath : directory.Shown(here))}";
        Console.WriteLine($"Connected to cluster {sidecar.Identity.Fsid} as {configuration.Name}.");
        Console.WriteLine($"Modules start in {(options.Acts ? "act" : "observe")} mode. List them with '{ceph} module ls'.");
        if (sidecar.Services.TryGetValue("rest", out var address))
        {
            Console.WriteLine($"console: {address}console/ (log in with NAME:KEY, after '{ceph} auth_key_create NAME')");
        }

        Console.WriteLine(ReadyLine.Of(sidecar.Modules.Modules, $"{ceph} ", endsPlain: true));
    }
}
