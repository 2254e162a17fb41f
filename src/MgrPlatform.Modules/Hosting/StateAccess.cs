using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Features.Jobs;

namespace MgrPlatform.Modules.Hosting;

/// <summary>Lets <c>mgrp run</c> find out whether a module uses its jobs or its store, and prevent that.</summary>
public sealed class StateAccess
{
    private readonly ModuleDirectory _modules;
    private readonly FeatureRegistry _features;

    internal StateAccess(ModuleDirectory modules, FeatureRegistry features) => (_modules, _features) = (modules, features);

    /// <summary>Whether a module may write its store or start jobs.</summary>
    public bool KeepsState(string module) => _modules.Find(module) is { Plugin: { } plugin } agent
        && (!plugin.Capabilities.Store.IsEmpty || agent.Declarations.All<JobDeclaration>().Any());

    /// <inheritdoc cref="FeatureRegistry.CallFilter"/>
    public void FilterCalls(Func<string, string?> findRefusal) => _features.CallFilter = findRefusal;
}
