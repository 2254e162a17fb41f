using MgrPlatform.Modules.Hosting;

namespace MgrPlatform.Manager.Hosting;

/// <content>For the commands of module authors: <c>mgrp dev</c>, <c>mgrp module check</c> and <c>mgrp module pack</c>.</content>
public sealed partial class ManagerDaemon
{
    /// <summary>Null on a standby.</summary>
    public ManagerProbe? Probe => _term is { } term ? new ManagerProbe(term, _monitors) : null;

    /// <inheritdoc cref="ModuleHost.WhenDescribedAsync"/>
    public Task WhenDescribedAsync(CancellationToken cancellationToken) =>
        _term?.Host.WhenDescribedAsync(cancellationToken) ?? Task.CompletedTask;
}
