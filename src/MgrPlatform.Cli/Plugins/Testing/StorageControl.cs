using MgrPlatform.Cli.Dev.Cluster;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Cli.Plugins.Testing;

/// <summary>The calls with which a test stops OSDs and moves data.</summary>
internal sealed class StorageControl(LocalCluster cluster, ClusterSync sync)
{
    private const PgState Moving = PgState.BackfillWait | PgState.Backfilling | PgState.RecoveryWait | PgState.Recovering;

    /// <summary>Two rounds of the simulator. A PG that is still too full after another attempt does not report that.</summary>
    private static readonly TimeSpan RetryTime = TimeSpan.FromSeconds(2);

    public async Task SwitchOsdAsync(int osd, bool isUp, CancellationToken cancellationToken)
    {
        var (name, storage) = ($"osd.{osd}", cluster.Storage);
        if (!storage.Names.Contains(name))
        {
            throw new CommandLineException($"{name} does not exist; this cluster has {storage.Summary}");
        }

        await (isUp ? storage.StartAsync(name, cancellationToken) : storage.StopAsync(name, cancellationToken));
        var preventing = isUp ? OsdMapFlags.NoUp : OsdMapFlags.NoDown;
        await sync.WhenAsync(map => map.OsdMap.IsUp(osd) == isUp || map.OsdMap.Client.Flags.HasFlag(preventing), cancellationToken);
    }

    public async Task FinishBackfillAsync(CancellationToken cancellationToken)
    {
        var fleet = (cluster.Storage as ReplicaStorage)?.Fleet
            ?? throw new CommandLineException("the recorded OSDs do not backfill; start the cluster with osds, or with a snapshot");
        var before = await sync.Manager.RefreshStatisticsAsync(cancellationToken);
        await fleet.SetBackfillSpeedAsync(double.PositiveInfinity);
        try
        {
            if (before.PgsByState.Keys.Any(static state => state.HasFlag(PgState.BackfillTooFull)))
            {
                await Task.Delay(RetryTime, cancellationToken);
            }

            await sync.WhenAsync(static map => !CanBackfill(map), cancellationToken);
        }
        finally
        {
            await fleet.SetBackfillSpeedAsync(0);
        }

        await sync.CollectReportsAsync(cancellationToken);
    }

    private static bool CanBackfill(PgMapSnapshot map)
    {
        var flags = map.OsdMap.Client.Flags;
        var waiting = map.PgsByState.Keys.Where(static state => (state & Moving) != 0 && !state.HasFlag(PgState.Stale));
        return (flags & (OsdMapFlags.NoBackfill | OsdMapFlags.NoRecover)) == 0
            && waiting.Any(state => !flags.HasFlag(OsdMapFlags.NoRebalance) || state.HasFlag(PgState.Degraded));
    }
}
