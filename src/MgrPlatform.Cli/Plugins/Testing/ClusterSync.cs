using System.Diagnostics;
using MgrPlatform.DevHost;
using MgrPlatform.Manager.Hosting;
using MgrPlatform.Manager.Pg;

namespace MgrPlatform.Cli.Plugins.Testing;

/// <summary>Waits until a change has passed through the monitors, the OSDs, the manager and its modules.</summary>
internal sealed class ClusterSync(LocalCluster cluster, ScrubOrders scrubs)
{
    /// <summary>A module that changes the OSD map whenever it is notified of a change never comes to rest.</summary>
    private const int MaxRounds = 20;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(5);

    /// <summary>For messages that may be lost or refused.</summary>
    private static readonly TimeSpan MessageTimeout = TimeSpan.FromSeconds(10);

    private ulong _reportedEpoch;
    private long _reportedScrubs;

    public ManagerProbe Manager => cluster.Managers.Active?.Probe ?? throw new CommandLineException("no manager is active");

    /// <summary>Also waits for the schedules and jobs that are due.</summary>
    /// <returns>When the next one is due, or null.</returns>
    public async Task<DateTimeOffset?> SettleAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        for (var round = 1; ; round++)
        {
            if (!await AreReportsCurrentAsync(cancellationToken))
            {
                await CollectReportsAsync(cancellationToken);
            }

            await WhenAsync(static map => !map.IsCollecting, cancellationToken);
            await FinishWorkAsync(now, cancellationToken);
            await Manager.RefreshHealthAsync(cancellationToken);
            var next = await FinishWorkAsync(now, cancellationToken);
            if (round == MaxRounds || await AreReportsCurrentAsync(cancellationToken))
            {
                return next;
            }
        }
    }

    /// <summary>Completes when the manager has each OSD's statistics for the newest map.</summary>
    public async Task CollectReportsAsync(CancellationToken cancellationToken)
    {
        var epoch = await Manager.ReadVersionAsync("osdmap", cancellationToken);
        var replica = cluster.Storage as ReplicaStorage;
        await (replica?.Fleet.CatchUpAsync(cancellationToken) ?? Task.CompletedTask);
        _reportedScrubs = scrubs.Sent;
        if (!await TryWaitAsync(() => Task.FromResult(scrubs.AreHandled), cancellationToken))
        {
            scrubs.Forget();
        }

        var seen = await WhenAsync(map => map.OsdMap.Epoch >= epoch && cluster.Storage.HasEpoch(epoch), cancellationToken);

        // Twice, because the first report may have been in transit.
        seen = await WhenReportedAsync(seen, cancellationToken);
        await WhenReportedAsync(seen, cancellationToken);
        if (replica is not null)
        {
            var started = Stopwatch.GetTimestamp();
            await WhenAsync(map => HasPgTemp(map) || Stopwatch.GetElapsedTime(started) > MessageTimeout, cancellationToken);
            await TryWaitAsync(replica.Fleet.IsFullnessPublishedAsync, cancellationToken);
        }

        _reportedEpoch = epoch;
    }

    public async Task<PgMapSnapshot> WhenAsync(Func<PgMapSnapshot, bool> isReached, CancellationToken cancellationToken)
    {
        // Each poll costs a monitor commit, so a long wait polls less often.
        for (var look = 1; ; look++)
        {
            if (await Manager.RefreshStatisticsAsync(cancellationToken) is var map && isReached(map))
            {
                return map;
            }

            await Task.Delay(PollInterval * Math.Min(look, 20), cancellationToken);
        }
    }

    private static async Task<bool> TryWaitAsync(Func<Task<bool>> isReached, CancellationToken cancellationToken)
    {
        var started = Stopwatch.GetTimestamp();
        while (!await isReached())
        {
            if (Stopwatch.GetElapsedTime(started) > MessageTimeout)
            {
                return false;
            }

            await Task.Delay(PollInterval, cancellationToken);
        }

        return true;
    }

    /// <summary>Whether the OSD map has the acting sets that the primaries report.</summary>
    private static bool HasPgTemp(PgMapSnapshot map) => map.Pgs
        .Where(pg => map.OsdMap.IsUp(pg.Value.ActingPrimary))
        .All(pg => map.OsdMap.Client.PgTemp.ContainsKey(pg.Key) != pg.Value.Acting.SequenceEqual(pg.Value.Up));

    private static ulong SequenceOf(PgMapSnapshot map, int osd) => map.Osds.GetValueOrDefault(osd)?.Sequence ?? 0;

    private async Task<bool> AreReportsCurrentAsync(CancellationToken cancellationToken) =>
        await Manager.ReadVersionAsync("osdmap", cancellationToken) == _reportedEpoch && scrubs.Sent == _reportedScrubs;

    private Task<PgMapSnapshot> WhenReportedAsync(PgMapSnapshot before, CancellationToken cancellationToken) => WhenAsync(
        map =>
        {
            var silent = Enumerable.Range(0, map.OsdMap.Client.MaxOsd)
                .Where(osd => map.OsdMap.IsUp(osd) && SequenceOf(map, osd) == SequenceOf(before, osd))
                .Select(static osd => $"osd.{osd}")
                .Where(cluster.Storage.IsRunning)
                .ToList();
            silent.ForEach(cluster.Storage.RequestReport);
            return silent.Count == 0;
        },
        cancellationToken);

    private async Task<DateTimeOffset?> FinishWorkAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Manager.Host.CatchUpAsync(cancellationToken);
            var next = await Manager.Host.FindNextDueAsync().WaitAsync(cancellationToken);
            if (next is null || next > now)
            {
                return next;
            }

            while (await Manager.Host.FindNextDueAsync().WaitAsync(cancellationToken) <= now)
            {
                await Task.Delay(PollInterval, cancellationToken);
            }
        }
    }
}
