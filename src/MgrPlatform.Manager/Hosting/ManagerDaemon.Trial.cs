using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Hosting;
using MgrPlatform.Modules.Packages;

namespace MgrPlatform.Manager.Hosting;

/// <content>For the commands of module authors: <c>mgrp dev</c>, <c>mgrp module check</c> and <c>mgrp module pack</c>.</content>
public sealed partial class ManagerDaemon
{
    /// <inheritdoc cref="ModuleHost.TryLoadAsync"/>
    /// <exception cref="InvalidOperationException">The manager is not active.</exception>
    public Task<LoadResult> TryLoadAsync(Plugin plugin, CancellationToken cancellationToken) =>
        (_term ?? throw new InvalidOperationException("the manager is not active")).Host.TryLoadAsync(plugin, cancellationToken);

    /// <summary>Null on a standby.</summary>
    public ManagerProbe? Probe => _term is { } term ? new ManagerProbe(term, _monitors) : null;

    /// <inheritdoc cref="ModuleHost.WhenDescribedAsync"/>
    public Task WhenDescribedAsync(CancellationToken cancellationToken) =>
        _term?.Host.WhenDescribedAsync(cancellationToken) ?? Task.CompletedTask;
}
