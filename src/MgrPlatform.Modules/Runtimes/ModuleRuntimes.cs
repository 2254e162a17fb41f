using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using MgrPlatform.Modules.Basics;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Runtimes.Child;
using MgrPlatform.Modules.Runtimes.Confined;
using MgrPlatform.Modules.Runtimes.DotNet;
using MgrPlatform.Modules.Runtimes.JavaScript;
using MgrPlatform.Modules.Runtimes.Python;
using MgrPlatform.Modules.Runtimes.Sharing;
using MgrPlatform.Modules.Settings;

namespace MgrPlatform.Modules.Runtimes;

/// <summary>Decides how a plugin runs: on which engine, and in which process.</summary>
internal sealed class ModuleRuntimes(HostEnvironment env, string runDirectory, SharedGroup group) : IAsyncDisposable
{
    private const int MaxLeaks = 100;

    private readonly ConcurrentQueue<string> _leaks = new();
    private readonly PluginBuilds _builds = new(env.Options);
    private readonly PythonParents _parents = new(env, runDirectory);

    /// <summary>The runs inside the manager that could not be unloaded.</summary>
    public IEnumerable<string> Leaks => _leaks;

    /// <summary><c>mgrp-check</c> has neither a loader nor Jint, and hands on the plugins that it knows to need them.</summary>
    public static RunnerStartException NoLoader() =>
        new("its isolation became 'host' during the check; check it again", isPermanent: true);

    public IRuntime For(RunnerStart start) => start.Plugin.Language switch
    {
        // A module that is not enabled must not load its code into the manager.
        PluginLanguage.DotNet when start.Plugin.IsInHost && start.Run != RunnerStart.DescribingRun =>
            new HostedRuntime(_builds, AddLeak),
        PluginLanguage.DotNet => With(new DotNetPlanner(env.Options, _builds)),
        PluginLanguage.JavaScript => With(new ScriptPlanner(env.Options)),
        PluginLanguage.Python => With(new PythonPlanner(env.Options)),
        _ => With(new ExecutablePlanner()),
    };

    public async ValueTask DisposeAsync()
    {
        await _parents.DisposeAsync();
        _builds.Dispose();
    }

    private ChildRuntime With(ILaunchPlanner planner) => new(planner, env.Options, runDirectory, PlaceAsync);

    private async Task<IRunProcess> PlaceAsync(RunLaunch launch, CancellationToken cancellationToken)
    {
        // Code that is only looked at is not trusted yet.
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

        if (manifest is { IsInHost: true })
        {
            return RuntimeFeature.IsDynamicCodeSupported ? new HostedScript(launch, env.Options, AddLeak) : throw NoLoader();
        }

        return (manifest is { IsShared: true } ? await group.TryJoinAsync(launch, cancellationToken) : null)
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
