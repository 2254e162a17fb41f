using MgrPlatform.Modules.Jobs;
using MgrPlatform.Modules.Lifecycle;

namespace MgrPlatform.Modules.Hosting;

/// <content>What <c>mgrp run</c> and a sidecar need to know about a module before they trust its reply.</content>
public sealed partial class ModuleHost
{
    /// <inheritdoc cref="FirstNotifications.DeliverAsync"/>
    public async Task<IReadOnlyList<string>> DeliverFirstNotificationsAsync(
        string module, Func<string, bool> hasDocument, CancellationToken cancellationToken) =>
        _modules.Find(module)?.Current is { } run ? await FirstNotifications.DeliverAsync(run, hasDocument, cancellationToken) : [];

    /// <summary>Whether a module may write its store or start jobs.</summary>
    public bool KeepsState(string module) => _modules.Find(module) is { Plugin: { } plugin } agent
        && (!plugin.Capabilities.Store.IsEmpty || agent.Declarations.All<JobDeclaration>().Any());

    /// <inheritdoc cref="FeatureRegistry.CallFilter"/>
    public void FilterCalls(Func<string, string?> findRefusal) => _features.CallFilter = findRefusal;

    /// <summary>Why the sandbox of a running module is not enforced; null if it is, or if the module has none.</summary>
    public string? FindSandboxWarning(string module) => _modules.Find(module)?.Loaded?.Runner.Confinement?.Kernel.Warning;
}
