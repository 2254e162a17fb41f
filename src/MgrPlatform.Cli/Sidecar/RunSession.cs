using System.Text.Json.Nodes;
using MgrPlatform.CephTool.Words;
using MgrPlatform.Cli.Snapshots;
using MgrPlatform.Client;
using MgrPlatform.Commands;
using MgrPlatform.DevHost.Replay;
using MgrPlatform.Manager.Hosting;
using MgrPlatform.Manager.Sidecar;
using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Runtimes;
using MgrPlatform.Snapshots;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>Starts a module against a cluster or a file, and sends it the command of <c>mgrp run</c>.</summary>
/// <param name="likely">The result of <see cref="ModuleFinder.FindOfflineAsync"/>.</param>
internal sealed class RunSession(
    CephArguments arguments, ModuleFinder finder, ModuleCandidate likely, WaitIndicator waits, ILoggerFactory loggers)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(30);

    private readonly GivenOption[] _given = [.. arguments.ValuesOf("option").Select(GivenOption.Parse)];
    private readonly GivenStore? _store = GivenStore.Read(arguments.ValuesOf("store").LastOrDefault());

    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        if (likely.Declarations is not null)
        {
            Array.ForEach(_given, option => option.Validate(likely.Name, likely.Declarations));
        }

        var port = arguments.ValuesOf("debug-port").LastOrDefault();
        var debug = DebugFlags.Read(arguments.ValuesOf("debug").Any(), port, module: null, waits: true);
        var options = new SidecarOptions(finder.CreateHostOptions(arguments) with { Debug = debug }, StoreDirectory: null)
        {
            Acts = arguments.ValuesOf("act").Any(),
            ReportWait = waits.BeginNested,
        };
        likely.Unpack(cancellationToken);
        var plugin = PluginCatalog.Read(likely.Folder, PluginOrigin.WorkingCopy);
        _ = InterpreterLookup.AskAheadAsync(plugin, options.Host.Python, options.Host.Node);
        if (arguments.ValuesOf("from").LastOrDefault() is { } file)
        {
            return await RunOnFileAsync(file, options, cancellationToken);
        }

        var explainsOutage = plugin.Capabilities.Documents.Contains(DocumentNames.MonitorProbe);
        try
        {
            return await RunOnClusterAsync(options, explainsOutage, cancellationToken);
        }
        catch (ClientException error) when (explainsOutage && error.Probe is { } probe)
        {
            Console.Error.WriteLine($"mgrp: {error.Message.Split('\n')[0]}");
            await using var unconnected = await SidecarHost.StartAsync(probe, options, loggers, cancellationToken);
            var module = await StartModuleAsync(unconnected, static _ => Task.CompletedTask, cancellationToken);
            await CephCommand.AskSocketAsync(arguments, module, cancellationToken);
            return ExitCode.Failure;
        }
    }

    private async Task<int> RunOnFileAsync(string file, SidecarOptions options, CancellationToken cancellationToken)
    {
        var snapshot = await waits.ForAsync("the file to load", () => Task.FromResult(SnapshotReader.Read(file)));
        options = options with { Host = options.Host with { Interceptor = new CommandReplay(snapshot, ReplayHost.File) } };
        await using var sidecar = await SidecarHost.StartAsync(ToCluster(snapshot), options, loggers, cancellationToken);
        var module = await StartModuleAsync(
            sidecar, found => ClusterOptions.Of(snapshot).ApplyAsync(sidecar, found.Name, _given, cancellationToken), cancellationToken);
        foreach (var omission in snapshot.Omissions)
        {
            Console.Error.WriteLine($"mgrp: {file}: {omission}");
        }

        return await CephCommand.AskSocketAsync(arguments, module, cancellationToken);
    }

    private async Task<int> RunOnClusterAsync(SidecarOptions options, bool explainsOutage, CancellationToken cancellationToken)
    {
        // Such a module runs without a quorum too, so by default it does not wait for one.
        var failsFast = explainsOutage && arguments.Connection.Timeout is null;
        var configuration = ClusterConnector.FindConfiguration(arguments);
        var timeout = arguments.Connection.Timeout ?? ConnectTimeout;
        Task<ClusterClient> ConnectAsync() => waits.ForAsync("the monitors", () =>
            ClusterConnector.ConnectAsync(configuration, timeout, failsFast, Console.Error, loggers, cancellationToken));
        var recordPath = arguments.ValuesOf("record").LastOrDefault();
        var recording = await Recording.StartAsync(
            recordPath, [.. arguments.ValuesOf("keep-reply")], ConnectAsync, module: null, cancellationToken);
        options = options with { Host = options.Host with { Interceptor = recording?.Recorder } };
        await using var client = await ConnectAsync();
        await using var sidecar = await waits.ForAsync("the monitors to send their maps", async () =>
        {
            if (failsFast)
            {
                await client.Monitors.RequireQuorumAsync(cancellationToken);
            }

            return await SidecarHost.StartAsync(client, configuration, options, loggers, cancellationToken);
        });
        var values = await OptionSources.ReadAsync(client, _given, isRequired: options.Acts || !explainsOutage, cancellationToken);
        string? optionProblem = null;
        var module = await StartModuleAsync(sidecar, PrepareAsync, cancellationToken);
        ClusterConnector.PrintWarnings(client.Warnings, Console.Error);
        if (!Console.IsErrorRedirected)
        {
            // A script gets no such line, because cron mails whatever a job prints.
            Console.Error.WriteLine($"Cluster {sidecar.Identity.Fsid}{(configuration.Path is "" ? "" : $" ({configuration.Path})")}");
        }

        var running = module.KeepsState ? await FindRunningAsync(module.Name) : [];
        var instance = new InstanceChoice(module, running, arguments) { ExplainsOutage = explainsOutage, OptionProblem = optionProblem };
        var code = await CephCommand.AskSocketAsync(arguments, instance, cancellationToken);
        recording?.Save();
        return code;

        Task<RunningModule[]> FindRunningAsync(string name) =>
            new RunningModuleFinder(client, values.Sidecars, arguments, name).FindAsync(cancellationToken);

        // A module may act as soon as it starts, so with --act it is refused before that. It is never a guess then.
        async Task PrepareAsync(ModuleCandidate found)
        {
            if (options.Acts && !TemporaryStore.IsAllowed(arguments) && found.MayWriteStore
                && arguments.Bind(found.Commands).Entry is { Declaration.Permission: not "r" } entry)
            {
                var hosts = await FindRunningAsync(found.Name);
                throw new CommandLineException(
                    TemporaryStore.Explain(arguments, entry, "may write the store", found.Name, hosts), Errno.NotSupported);
            }

            optionProblem = found.Declarations is { } declared ? values.FindProblem(found.Name, declared) : null;
            if (options.Acts && optionProblem is not null)
            {
                throw new CommandLineException(optionProblem, ExitCode.Failure);
            }

            await values.ApplyAsync(sidecar, found.Name, cancellationToken);
        }
    }

    /// <summary>Warnings are printed only after this, so that the first line of a failed start is its cause.</summary>
    /// <param name="prepareAsync">Sets the options of a module that is about to start.</param>
    private async Task<SingleModule> StartModuleAsync(
        SidecarHost sidecar, Func<ModuleCandidate, Task> prepareAsync, CancellationToken cancellationToken)
    {
        if (likely.Declarations is null && finder.FindLoadError(likely) is null)
        {
            // The guess declares its commands as it starts. If it has the command, nothing below loads it again.
            await prepareAsync(likely);
            var guess = await RunOnlyAsync(sidecar, likely.Name, cancellationToken);
            if (guess is { State: ModuleState.Running, Declarations.CanRun: true })
            {
                likely.Remember(guess.Declarations);
            }
        }

        var module = await finder.FindAsync(sidecar.Modules, cancellationToken);
        module.Unpack(cancellationToken);
        sidecar.Modules.Recall(module.Name, module.Declarations!);
        await prepareAsync(module);
        foreach (var option in _given)
        {
            await option.ApplyAsync(sidecar.Modules, module.Name, module.Declarations!, cancellationToken);
        }

        await (_store?.ImportAsync(sidecar.Modules, module.Name, cancellationToken) ?? Task.CompletedTask);
        var status = await RunOnlyAsync(sidecar, module.Name, cancellationToken);
        if (_store is not null && sidecar.Modules.Options.Debug is null)
        {
            using var wait = waits.Begin($"module {module.Name} to migrate its data");
            if (await GivenStore.WaitForMigrationAsync(sidecar.Modules, module.Name, cancellationToken) is { } failure)
            {
                throw new CommandLineException($"{failure}; --verbose prints its log", ExitCode.Failure);
            }
        }

        var result = sidecar.Modules.GetStartResult(module.Name);
        if (result.Problem is { } problem)
        {
            // With cached declarations, this was the first attempt to load it.
            throw status?.State is ModuleState.Unsupported or ModuleState.Running
                ? LoadReport.Failure(module.Name, problem)
                : new CommandLineException($"module {module.Name} did not start: {problem}; --verbose prints its log", ExitCode.Failure);
        }

        if (module.IsGiven)
        {
            LoadReport.Print(module.Name, result);
        }

        if (sidecar.Modules.FindSandboxWarning(module.Name) is { } warning)
        {
            Console.Error.WriteLine($"mgrp: warning: module {module.Name}: {warning}");
        }

        return new SingleModule(sidecar, module.Name, waits) { MayWriteStore = module.MayWriteStore };
    }

    private async Task<ModuleStatus?> RunOnlyAsync(SidecarHost sidecar, string module, CancellationToken cancellationToken)
    {
        using var wait = waits.Begin($"module {module} to start");
        await sidecar.RunOnlyAsync(module, cancellationToken);
        return sidecar.Modules.Modules.FirstOrDefault(known => known.Name == module);
    }

    private static SavedCluster ToCluster(ClusterSnapshot snapshot)
    {
        var options = snapshot.Options.Select(static JsonNode (option) => new JsonObject
        {
            ["section"] = option.Section, ["mask"] = option.Mask, ["name"] = option.Name, ["value"] = option.Value,
        });
        return new SavedCluster(
            snapshot.MonMap, snapshot.OsdMap, snapshot.FsMap, snapshot.PgMap, snapshot.Metadata, new([.. options]), snapshot.Health,
            DataSource.Of(snapshot), snapshot.MgrMapJson);
    }
}
