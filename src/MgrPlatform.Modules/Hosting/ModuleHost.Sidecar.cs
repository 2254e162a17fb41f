using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Runs;

namespace MgrPlatform.Modules.Hosting;

/// <content>What <c>mgrp run</c> and a sidecar need to know about a module before they trust its reply.</content>
public sealed partial class ModuleHost
{
    /// <inheritdoc cref="FirstNotifications.DeliverAsync"/>
    public async Task<IReadOnlyList<string>> DeliverFirstNotificationsAsync(
        string module, Func<string, bool> hasDocument, CancellationToken cancellationToken) =>
        _modules.Find(module) is { } agent ? await FirstNotifications.DeliverAsync(agent, hasDocument, cancellationToken) : [];

    /// <inheritdoc cref="ModuleDirectory.WarnOfDependents"/>
    public string? WarnOfDependents(string module) => _modules.WarnOfDependents(module, _env.Backend.EnabledModules);

    /// <summary>Why the sandbox of a running module is not enforced; null if it is, or if the module has none.</summary>
    public string? FindSandboxWarning(string module) => _modules.Find(module)?.Loaded?.Runner.Confinement?.Kernel.Warning;
}
