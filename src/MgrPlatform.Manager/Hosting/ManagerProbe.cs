using MgrPlatform.Client.Monitors;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Term;
using MgrPlatform.Modules.Hosting;

namespace MgrPlatform.Manager.Hosting;

/// <summary>Makes an active manager do now what it otherwise does every few seconds, so that a module's test need not wait.</summary>
public sealed class ManagerProbe
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(1);

    private readonly ActiveTerm _term;
    private readonly MonitorClient _monitors;

    internal ManagerProbe(ActiveTerm term, MonitorClient monitors) => (_term, _monitors) = (term, monitors);

    public ModuleHost Host => _term.Host;

    /// <summary>Applies the maps, health and OSD reports that have arrived, and reports to the monitors.</summary>
    public async Task<PgMapSnapshot> RefreshStatisticsAsync(CancellationToken cancellationToken)
    {
        // The monitors send a digest for each subscription request. After many ticks without one, they would count as lost.
        await _monitors.SubscribeAsync("mgrdigest");
        await ReadVersionAsync("mgrstat", cancellationToken);
        await WhenTickedAsync(cancellationToken);
        _term.Timer.PostTick();
        await WhenTickedAsync(cancellationToken);
        return _term.PublishedStatistics;
    }

    /// <summary>Completes when the monitors have the manager's health checks, and the manager has the resulting health.</summary>
    public async Task RefreshHealthAsync(CancellationToken cancellationToken)
    {
        var before = await ReadVersionAsync("mgrstat", cancellationToken);
        var isReported = (await RefreshStatisticsAsync(cancellationToken)).IsReady;
        while (isReported && await ReadVersionAsync("mgrstat", cancellationToken) == before)
        {
            await Task.Delay(PollInterval, cancellationToken);
        }

        await RefreshStatisticsAsync(cancellationToken);
    }

    /// <summary>The monitors' version of a map. The reply arrives after all changes that they have sent to this manager.</summary>
    public async Task<ulong> ReadVersionAsync(string map, CancellationToken cancellationToken) =>
        (await _monitors.GetVersionAsync(map, limit: null, cancellationToken)).Newest;

    private async Task WhenTickedAsync(CancellationToken cancellationToken)
    {
        while (_term.Timer.IsPending)
        {
            await Task.Delay(PollInterval, cancellationToken);
        }
    }
}
