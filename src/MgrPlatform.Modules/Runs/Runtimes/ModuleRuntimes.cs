using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Processes;
using MgrPlatform.Modules.Runs.Runtimes.Child;
using MgrPlatform.Modules.Runs.Runtimes.Confined;
using MgrPlatform.Modules.Runs.Runtimes.Debugging;
using MgrPlatform.Modules.Runs.Runtimes.DotNet;
using MgrPlatform.Modules.Runs.Runtimes.JavaScript;
using MgrPlatform.Modules.Runs.Runtimes.Python;
using MgrPlatform.Modules.Runs.Runtimes.Sharing;

namespace MgrPlatform.Modules.Runs.Runtimes;

/// <summary>Decides how a plugin runs: on which engine, and in which process.</summary>
internal sealed class ModuleRuntimes(HostEnvironment env, RunFolder folders, SharedGroup group, BuildInputs inputs) : IAsyncDisposable
{
    private const int MaxLeaks = 100;

    private readonly ConcurrentQueue<string> _leaks = new();
    private readonly PluginBuilds _builds = new(env.Options, inputs);
    private readonly PythonParents _parents = new(env, folders.FullName);
    private readonly ModuleCaches _caches = new(env.Options);
    private readonly ModuleDebugger? _debugger = env.Options.Debug is { } debug ? new(env.Options, debug, folders.FullName) : null;

    /// <summary>The runs inside the manager that could not be unloaded.</summary>
    public IEnumerable<string> Leaks => _leaks;

    public IRuntime For(RunnerStart start)
    {
        // NativeAOT removes the code behind this feature check: the assembly loader here, and Jint below.
        if (RuntimeFeature.IsDynamicCodeSupported && IsInProcess(start) && start.Plugin.Language == PluginLanguage.DotNet)
        {
            return new HostedRuntime(_builds, AddLeak);
        }

        return With(start.Plugin.Language switch
        {
            PluginLanguage.DotNet => new DotNetPlanner(env.Options, _builds),
            PluginLanguage.JavaScript when start.UsesDebugger => new NodePlanner(env.Options),
            PluginLanguage.JavaScript => new ScriptPlanner(env.Options),
            PluginLanguage.Python => new PythonPlanner(env.Options),
            _ => new ExecutablePlanner(),
        });
    }

    public async ValueTask DisposeAsync()
    {
        await (_debugger?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _parents.DisposeAsync();
        _builds.Dispose();
    }

    private bool IsInProcess(RunnerStart start) => start.HasHostIsolation && env.Options.LoadsInProcess;

    private ChildRuntime With(ILaunchPlanner planner) => new(planner, env.Options, folders, _caches, PlaceAsync);

    private async Task<IRunProcess> PlaceAsync(RunLaunch launch, CancellationToken cancellationToken)
    {
        if (launch.Start.UsesDebugger)
        {
            return await _debugger!.StartAsync(launch, cancellationToken);
        }

        if (env.Options.Debug?.Covers(launch.Start.Plugin.Name) == true)
        {
            // This run only reads the declarations, and must get past a breakpoint() that is meant for the real one.
            launch = launch with { Environment = launch.Environment.SetItem("PYTHONBREAKPOINT", "0") };
        }

        // A run that only describes a module is not trusted.
        var manifest = launch.Start.Run == RunnerStart.DescribingRun ? null : launch.Start.Plugin.Manifest;
        var isForked = env.Options.ForksPython && launch.Start.Plugin is { Language: PluginLanguage.Python } plugin
            && plugin.Manifest?.Interpreter is null;
        if (launch.Start.Confinement is { } confinement)
        {
            var forked = isForked && ForkedSandbox.IsPossible(confinement)
                ? await ForkedSupervisor.ForkAsync(confinement, () => _parents.TryForkAsync(launch))
                : null;
            return forked ?? await ConfinedProcess.StartAsync(launch, confinement);
        }

        if (RuntimeFeature.IsDynamicCodeSupported && IsInProcess(launch.Start))
        {
            return new HostedScript(launch, env.Options, AddLeak);
        }

        return (manifest is { IsShared: true } && launch.Plan.Files.IsEmpty ? await group.TryJoinAsync(launch, cancellationToken) : null)
            ?? (isForked ? await _parents.TryForkAsync(launch) : null)
            ?? OwnProcess.Start(launch);
    }

    private void AddLeak(string leak)
    {
        _leaks.Enqueue(leak);
        if (_leaks.Count > MaxLeaks)
        {
            _leaks.TryDequeue(out _);
        }
    }
}
