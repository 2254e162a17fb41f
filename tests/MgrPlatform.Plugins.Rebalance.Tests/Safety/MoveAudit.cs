using MgrPlatform.DevCluster.Model;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Plugins.Rebalance.Tests.Safety;

/// <summary>Checks each change of the OSD map that the module makes. It reads the simulated OSDs, not the module's figures.</summary>
internal sealed class MoveAudit(SimulatedCluster cluster)
{
    private const OsdMapFlags Pausing = OsdMapFlags.NoRebalance | OsdMapFlags.NoBackfill | OsdMapFlags.NoRecover;

    // The module infers the size of a shard from sums that the OSDs report.
    private const double SizeTolerance = 0.002;

    public int MaxBackfills { get; init; } = 2;

    /// <summary>The OSDs that must not receive data.</summary>
    public HashSet<int> Drained { get; } = [];

    public int StartedMoves { get; private set; }

    private ClusterModel Model => cluster.Model;

    /// <summary>Publishes the module's pending commands.</summary>
    public void Publish()
    {
        var before = Model.Pgs.ToDictionary(static pg => pg, static pg => new Before(pg.Up, pg.Stat.State, TargetsOf(pg)));
        cluster.Publish();
        foreach (var (pg, earlier) in before.Where(static pair => !pair.Key.Up.SequenceEqual(pair.Value.Up)))
        {
            CheckMapping(pg, earlier);
            if (TargetsOf(pg).Except(earlier.Targets).ToList() is { Count: > 0 } targets)
            {
                StartedMoves++;
                targets.ForEach(target => CheckTarget(pg, target));
                CheckPace(pg, earlier, targets);
            }
        }
    }

    /// <summary>What the pools can store if they grow in proportion until an OSD is full, once all data is where it is mapped.</summary>
    public double UsableBytes()
    {
        var data = Model.Pgs.SelectMany(static pg => pg.Up.Select(osd => (Osd: osd, Bytes: (double)pg.Footprint.Used)))
            .Where(static shard => shard.Osd != ModelPg.NoOsd)
            .GroupBy(static shard => shard.Osd, static shard => shard.Bytes);
        var growth = data.Min(osd => Capacity(cluster.Layout.Disks[osd.Key]) / osd.Sum());
        return growth * Model.Pgs.Sum(static pg => (double)pg.Bytes);

        double Capacity(Disk disk) => (Model.Map.Daemons.FullRatio * (double)disk.Size) - disk.Db;
    }

    private static int[] TargetsOf(ModelPg pg) => [.. pg.FindTargets().Select(position => pg.Up[position])];

    private void CheckMapping(ModelPg pg, Before earlier)
    {
        var change = $"PG {pg.Id} of pool {cluster.PoolOf(pg)} went from [{string.Join(',', earlier.Up)}] to [{string.Join(',', pg.Up)}]";
        var size = pg.Pool.Settings.Size;
        Assert.True(Present(pg.Up) >= Present(earlier.Up), $"{change}, which has fewer OSDs");
        Assert.True(Present(pg.Up) < size || cluster.Layout.IsLegal(cluster.PoolOf(pg), pg.Up), $"{change}, which breaks its rule");
        Assert.True(pg.Stat.State.HasFlag(PgState.Active) || !earlier.State.HasFlag(PgState.Active), $"{change}, and is inactive");
        Assert.True(pg.Pool.Settings.PgCountTarget >= pg.Pool.Settings.PgCount, $"{change}, although the pool is merging");

        static int Present(int[] osds) => osds.Count(static osd => osd != ModelPg.NoOsd);
    }

    private void CheckTarget(ModelPg pg, int osd)
    {
        Assert.False(Drained.Contains(osd), $"PG {pg.Id} moves to osd.{osd}, which is drained");
        var incoming = Model.Pgs.Sum(other => other.FindTargets().Where(position => other.Up[position] == osd)
            .Sum(position => other.Footprint.Used * (1 - other.ShareOf(osd, position))));
        var statfs = cluster.StatOf(osd).Statfs;
        var peak = (statfs.UsedRaw + incoming) / statfs.Total;
        Assert.True(peak <= Model.Map.Daemons.BackfillFullRatio + SizeTolerance, $"PG {pg.Id} fills osd.{osd} to {peak:P1}");
    }

    private void CheckPace(ModelPg pg, Before earlier, List<int> targets)
    {
        // Giving a degraded PG another target adds no backfill, and is more urgent than any limit.
        if (earlier.State.HasFlag(PgState.Degraded) && earlier.Targets.Length > 0)
        {
            return;
        }

        var flags = Model.Map.Client.Flags & Pausing;
        Assert.True(flags == 0, $"PG {pg.Id} starts to move under the flags {flags}");
        var moving = Model.Pgs.Where(static other => (other.Stat.State & (PgState.BackfillWait | PgState.Backfilling)) != 0).ToList();
        foreach (var osd in targets)
        {
            var count = moving.Count(other => TargetsOf(other).Contains(osd));
            Assert.True(count <= MaxBackfills, $"with PG {pg.Id}, osd.{osd} is the target of {count} backfills");
        }

        var primary = pg.Stat.ActingPrimary;
        var led = moving.Count(other => other.Stat.ActingPrimary == primary);
        Assert.True(led <= MaxBackfills, $"with PG {pg.Id}, osd.{primary} is the primary of {led} backfills");
    }

    private sealed record Before(int[] Up, PgState State, int[] Targets);
}
