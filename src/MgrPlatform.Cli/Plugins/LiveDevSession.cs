using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Clusters;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Cli.Dev;
using MgrPlatform.Cli.Sidecar;
using MgrPlatform.Cli.Snapshots;
using MgrPlatform.Client;
using MgrPlatform.Commands;
using MgrPlatform.Configuration.CommandLines;
using MgrPlatform.DevHost;
using MgrPlatform.Logging;
using MgrPlatform.Manager.Hosting;
using MgrPlatform.Manager.Settings;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Plugins;

/// <summary><c>mgrp module dev -c</c>: runs one plugin in a temporary sidecar of an existing cluster.</summary>
/// <param name="connection">The options as <c>mgrp ceph</c> takes them.</param>
/// <param name="recordPath">Null to record nothing.</param>
internal sealed class LiveDevSession(Plugin plugin, DevOptions options, string[] connection, bool acts, string? recordPath)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(30);

    /// <summary>The values of <c>--keep-reply</c>.</summary>
    public string[] KeptReplies { get; init; } = [];

    /// <summary>The modules of <c>--with</c>.</summary>
    public IReadOnlyList<Plugin> Others { get; init; } = [];

    /// <summary>Runs until it is cancelled, or until the sidecar fails.</summary>
    public async Task RunAsync(StartState given, DevTerminal terminal, CancellationToken cancellationToken)
    {
        ThreadPool.SetMinThreads(SidecarCommand.Threads, SidecarCommand.Threads);
        DirectoryInfo? scratch = null;
        try
        {
            scratch = TemporaryDirectory.Create("mgrp-plugin-");
            await RunAsync(new ClusterDirectory(scratch.FullName), given, terminal, cancellationToken);
        }
        catch (Exception error) when (SidecarCommand.IsExpected(error))
        {
            throw new CommandLineException(error.Message, ExitCode.Failure);
        }
        finally
        {
            scratch?.Delete(recursive: true);
        }
    }

    private async Task RunAsync(ClusterDirectory directory, StartState given, DevTerminal terminal, CancellationToken cancellationToken)
    {
        await using var log = new LogFile(Path.Combine(directory.FullPath, "sidecar.log"));
        using var provider = new DevLogProvider(
            log, TimeProvider.System, (level, category, line) => ModuleDevCommand.Echo(terminal, plugin.Name, level, category, line));
        using var loggers = new LoggerFactory([provider], LogFilter.Of(new LogVerbosity(options.LogLevel)));
        var arguments = CephArguments.Parse(connection, Environment.GetEnvironmentVariable(CephCommandLine.Variable));
        var configuration = ClusterConnector.FindConfiguration(arguments);
        Task<ClusterClient> ConnectAsync() => ClusterClient.ConnectAsync(configuration, ConnectTimeout, loggers, cancellationToken);

        var recording = await Recording.StartAsync(recordPath, KeptReplies, ConnectAsync, plugin.Name, cancellationToken);
        await using var client = await ConnectAsync();
        ClusterConnector.PrintWarnings(client.Warnings, Console.Error);
        var sidecarOptions = OptionsFor(directory, recording);
        await using var sidecar = await SidecarHost.StartAsync(client, configuration, sidecarOptions, loggers, cancellationToken);
        await using var socket = SidecarCommand.CreateSocket(sidecar, directory, loggers);
        socket.Start();
        terminal.Print($"Connected to cluster {sidecar.Identity.Fsid} as {configuration.Name}.");
        var values = await OptionSources.ReadAsync(client, given.Options, isRequired: true, cancellationToken);
        if (values.Sidecars.Any(other => other.MayRun(plugin.Name))
            && await sidecar.Modules.DescribeAsync(plugin.Name, cancellationToken) is var loaded
            && values.FindProblem(plugin.Name, loaded.Declarations) is { } problem)
        {
            throw new CommandLineException(problem, ExitCode.Failure);
        }

        await values.ApplyAsync(sidecar, plugin.Name, cancellationToken);
        await given.ApplyAsync(sidecar.Modules, plugin.Name, cancellationToken);
        var enable = new JsonObject { ["prefix"] = "mgr module enable", ["module"] = plugin.Name, ["force"] = "--force" };
        var enabled = await sidecar.ExecuteAsync(new CommandRequest(enable, default, CommandCaller.Local), cancellationToken);
        if (!enabled.IsSuccess)
        {
            throw LoadReport.Failure(plugin.Name, enabled.Status);
        }

        await WaitForStartAsync(sidecar, terminal, cancellationToken);
        ModuleDevCommand.ReportForcedStart(sidecar.Modules, plugin, terminal);
        try
        {
            ReportReady(sidecar, directory, terminal);
            string[] target = ["--dir", directory.FullPath];
            var prompt = new PromptLoop(
                terminal,
                (words, token) => CephCompletion.CandidatesAsync([.. target, .. words], token),
                (words, input, token) => AllowCommand.RunAtPrompt(words, plugin, sidecar.Modules, terminal) is { } code
                    ? Task.FromResult(code)
                    : CephCommand.RunAtPromptAsync([.. target, .. words], input, token));
            await await Task.WhenAny(prompt.RunAsync(cancellationToken), sidecar.Running, client.Monitors.Running);
        }
        finally
        {
            recording?.Save();
        }
    }

    private SidecarOptions OptionsFor(ClusterDirectory directory, Recording? recording)
    {
        var host = new ModuleHostOptions
        {
            PluginPaths =
                [plugin.Folder, .. Others.Select(static other => other.Folder), Path.Combine(PluginCatalog.BundledPath, "rest")],
            StateDirectory = Path.Combine(directory.FullPath, "state"),
            LogDirectory = directory.FullPath,
            SdkDirectory = SdkDirectory.FullPath,
            Python = options.Python,
            Node = options.Node,
            BuildSources = true,
            ReloadsOnSave = true,
            Debug = options.Debug,
            FindLibraries = options.FindLibraries,
            Interceptor = recording?.Recorder,
        };
        return new SidecarOptions(host, directory.SidecarStore)
        {
            Acts = acts,
            InitialModules = [.. Others.Select(static other => other.Name).Union(["rest"])],
        };
    }

    private static Task WaitForStartAsync(SidecarHost sidecar, DevTerminal terminal, CancellationToken cancellationToken)
    {
        var reporter = new ModuleStartReporter(terminal.CreateProgress());
        sidecar.Modules.ModuleChanged += status => reporter.Show(SidecarOptions.ManagerId, status);
        return reporter.RunAsync(async () =>
        {
            await SidecarCommand.WaitForModulesAsync(sidecar, cancellationToken);
            foreach (var status in sidecar.Modules.Modules)
            {
                reporter.Show(SidecarOptions.ManagerId, status); // It may have started before the handler was added.
            }
        });
    }

    private void ReportReady(SidecarHost sidecar, ClusterDirectory directory, DevTerminal terminal)
    {
        if (sidecar.Services.TryGetValue("rest", out var address))
        {
            terminal.Print($"console: {address}console/ (log in with NAME:KEY, after typing 'auth_key_create NAME')");
        }

        var routes = new RouteReporter(terminal, () => sidecar.Services, key: null);
        sidecar.Modules.ModuleChanged += routes.Show;
        foreach (var status in sidecar.Modules.Modules)
        {
            routes.Show(status);
        }

        if (recordPath is not null)
        {
            terminal.Print($"Recording. Type 'exit' to stop and write {recordPath}.");
        }

        var mode = acts
            ? "The module is in act mode: its changes are sent to the cluster."
            : $"The module is in observe mode: 'module actions {plugin.Name}' lists its changes, and --act sends them.";
        ModuleDevCommand.PrintUsage(sidecar.Commands, directory.FullPath, mode, plugin, terminal);
        terminal.Print(ReadyLine.Of(sidecar.Modules.Modules, program: "", endsPlain: true));
    }
}
