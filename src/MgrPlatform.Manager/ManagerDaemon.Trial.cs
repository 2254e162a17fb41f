using MgrPlatform.Modules;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Packages;

namespace MgrPlatform.Manager;

/// <content>For <c>mgrp module pack</c>.</content>
public sealed partial class ManagerDaemon
{
    /// <inheritdoc cref="ModuleHost.TryLoadAsync"/>
    /// <exception cref="InvalidOperationException">The manager is not active.</exception>
    public Task<LoadResult> TryLoadAsync(Plugin plugin, CancellationToken cancellationToken) =>
        (_term ?? throw new InvalidOperationException("the manager is not active")).Host.TryLoadAsync(plugin, cancellationToken);
}
