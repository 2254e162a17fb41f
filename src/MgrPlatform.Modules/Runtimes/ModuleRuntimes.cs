using System.Runtime.CompilerServices;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Runtimes.Child;
using MgrPlatform.Modules.Runtimes.DotNet;
using MgrPlatform.Modules.Runtimes.JavaScript;
using MgrPlatform.Modules.Runtimes.Python;
using MgrPlatform.Modules.Runtimes.Sharing;
using MgrPlatform.Modules.Sandbox;
using MgrPlatform.Modules.Services;

namespace MgrPlatform.Modules.Runtimes;

/// <summary>Decides how a plugin runs: on which engine, and in which process.</summary>
internal sealed class ModuleRuntimes(HostContext context, string runDirectory, SharedGroup group, Action<string> reportLeak)
    : IAsyncDisposable
{
    private readonly PluginBuilds _builds = new(context.Options);
    private readonly PythonParents _parents = new(context, runDirectory);

    /// <summary><c>mgrp-check</c> has neither a loader nor Jint, and hands on the plugins that it knows to need them.</summary>
    public static RunnerStartException NoLoader() =>
        new("its isolation became 'host' during the check; check it again", isPermanent: true);

    public IRuntime For(RunnerStart start) => start.Plugin.Language switch
    {
        // A module that is not enabled must not load its code into the manager.
        PluginLanguage.DotNet when start.Plugin.IsInHost && start.Run != ModuleAgent.DescribingRun =>
            new HostedRuntime(_builds, reportLeak),
        PluginLanguage.DotNet => With(new DotNetPlanner(context.Options, _builds)),
        PluginLanguage.JavaScript => With(new ScriptPlanner(context.Options)),
        PluginLanguage.Python => With(new PythonPlanner(context.Options)),
        _ => With(new ExecutablePlanner()),
    };

    public async ValueTask DisposeAsync()
    {
        await _parents.DisposeAsync();
        _builds.Dispose();
    }

    private ChildRuntime With(ILaunchPlanner planner) => new(planner, context.Options, runDirectory, PlaceAsync);

    private async Task<IRunProcess> PlaceAsync(RunLaunch launch, CancellationToken cancellationToken)
    {
        // Code that is only looked at is not trusted yet.
        var manifest = launch.Start.Run == ModuleAgent.DescribingRun ? null : launch.Start.Plugin.Manifest;
        var isForked = context.Options.ForksPython && launch.Start.Plugin is { Language: PluginLanguage.Python } plugin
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
            return RuntimeFeature.IsDynamicCodeSupported ? new HostedScript(launch, context.Options, reportLeak) : throw NoLoader();
        }

        return (manifest is { IsShared: true } ? await group.TryJoinAsync(launch, cancellationToken) : null)
            ?? (isForked ? await _parents.TryForkAsync(launch) : null)
            ?? OwnProcess.Start(launch);
    }
}
