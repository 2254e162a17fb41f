using MgrPlatform.DevCluster.Model;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using static MgrPlatform.DevCluster.Tests.Model.ModelScene;

namespace MgrPlatform.DevCluster.Tests.Model;

/// <summary>The first PG of a pool, after one of its OSDs has missed writes.</summary>
public sealed class RecoveryTests
{
    private const PgState Degraded = PgState.Active | PgState.Degraded;

    private ModelScene _scene = new();
    private long _pool = Replicated;

    private ModelPg Pg => _scene.Model.Pgs.First(pg => pg.Pool.Id == _pool);

    [Theory]
    [InlineData(Replicated)]
    [InlineData(Erasure)]
    public void An_OSD_rejoins_the_acting_set_with_missing_objects(long pool)
    {
        _pool = pool;
        var osds = Pg.Up;
        var used = _scene.Used(osds[0]);

        var missed = MissWrites(osds[0]);

        Assert.Equal(Degraded | PgState.RecoveryWait, Pg.Stat.State);
        Assert.Equal(osds, Pg.Stat.Acting);
        Assert.Equal(missed, Pg.Stat.Stats[ObjectStat.ObjectsDegraded]);
        Assert.Equal(osds[1..].Order(), Pg.Stat.AvailableNoMissing.Select(static shard => shard.Osd));
        Assert.Equal(
            [(osds.Length - 1, missed), (osds.Length, Pg.Objects - missed)],
            Pg.Stat.ObjectLocations.Select(static at => (at.Shards.Count, (long)at.Objects)));
        Assert.Equal(used, _scene.Used(osds[0]), tolerance: 1 << 10);
    }

    [Theory]
    [InlineData(OsdMapFlags.NoRecover, 1e12, Degraded | PgState.RecoveryWait)]
    [InlineData(OsdMapFlags.NoBackfill, 0, Degraded | PgState.RecoveryWait)]
    [InlineData(OsdMapFlags.NoBackfill, 1e6, Degraded | PgState.Recovering)]
    [InlineData(OsdMapFlags.NoBackfill, 1e12, Clean)]
    public void Recovery_follows_the_speed_and_norecover_but_not_nobackfill(OsdMapFlags flag, double speed, PgState expected)
    {
        MissWrites(Pg.Up[0]);
        _scene.Edit(map => map with { Flags = map.Flags | flag });
        _scene.Model.BackfillSpeed = speed;

        _scene.Pass(1);

        Assert.Equal(expected, Pg.Stat.State);
    }

    [Theory]
    [InlineData(Replicated, false)]
    [InlineData(Replicated, true)]
    [InlineData(Erasure, false)]
    [InlineData(Erasure, true)]
    public void Objects_are_unfound_until_enough_of_their_holders_are_up(long pool, bool isFromSnapshot)
    {
        _pool = pool;
        var stopped = Pg.Up[Pg.Pool.DataShards..].ToList();
        var missed = MissWrites(Pg.Up[0]);
        _scene = isFromSnapshot ? new ModelScene(_scene.TakeSnapshot()) : _scene;

        stopped.ForEach(osd => _scene.SetUp(osd, false));
        _scene.Finish();
        Assert.True(Pg.Stat.State.HasFlag(PgState.RecoveryUnfound));
        Assert.Equal(missed, Pg.Stat.Stats[ObjectStat.ObjectsUnfound]);

        _scene = isFromSnapshot ? new ModelScene(_scene.TakeSnapshot()) : _scene;
        stopped.ForEach(osd => _scene.SetUp(osd, true));
        _scene.Finish();
        Assert.Equal((Clean, 0), (Pg.Stat.State, _scene.Sum(ObjectStat.ObjectsUnfound)));
    }

    [Fact]
    public void Two_incomplete_copies_restore_each_other()
    {
        var osds = Pg.Up;
        MissWrites(osds[0]);
        MissWrites(osds[1]);
        _scene.SetUp(osds[2], false);
        Assert.Empty(Pg.Stat.AvailableNoMissing);

        _scene.Finish();

        Assert.Equal(osds[..2], Pg.Stat.AvailableNoMissing.Select(static shard => shard.Osd));
    }

    [Fact]
    public void An_OSD_that_has_not_peered_since_the_writes_cannot_serve_the_PG_alone()
    {
        var osds = Pg.Up;
        _scene.SetUp(osds[0], false);
        _scene.Model.Fill(_pool, 1L << 32, _scene.Now);
        _scene.SetUp(osds[1], false);
        _scene.SetUp(osds[2], false);

        _scene.SetUp(osds[0], true);

        Assert.Equal(PgState.Down, Pg.Stat.State);
        Assert.Equal(osds[1..], Pg.Stat.BlockedBy);
    }

    [Fact]
    public void A_full_OSD_recovers_nothing()
    {
        MissWrites(Pg.Up[0]);
        _scene.Model.Follow(_scene.Model.Map with { Daemons = _scene.Model.Map.Daemons with { FullRatio = 0.01f } }, _scene.Now);

        _scene.Finish();

        Assert.Equal(Degraded | PgState.RecoveryTooFull, Pg.Stat.State);
    }

    [Fact]
    public void An_OSD_that_has_missed_more_than_the_log_is_backfilled()
    {
        Assert.True(MissWrites(Pg.Up[0], 1L << 42) > LogRecovery.LogEntries);

        Assert.Equal(Degraded | PgState.Undersized | PgState.Remapped | PgState.BackfillWait, Pg.Stat.State);
    }

    /// <returns>The number of objects that were written to the PG.</returns>
    private long MissWrites(int osd, long bytes = 1L << 32)
    {
        var before = Pg.Objects;
        _scene.SetUp(osd, false);
        _scene.Model.Fill(_pool, bytes, _scene.Now);
        _scene.SetUp(osd, true);
        return Pg.Objects - before;
    }
}
