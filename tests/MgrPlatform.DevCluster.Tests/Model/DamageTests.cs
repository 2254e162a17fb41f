using MgrPlatform.DevCluster.Model;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;
using static MgrPlatform.DevCluster.Tests.Model.ModelScene;

namespace MgrPlatform.DevCluster.Tests.Model;

/// <summary>The model does not repair or allow what Ceph would not.</summary>
public sealed class DamageTests
{
    private readonly ModelScene _source = new();

    [Theory]
    [InlineData(Replicated, PgState.Unknown)]
    [InlineData(Replicated, PgState.Down)]
    [InlineData(Replicated, PgState.Stale | Clean)]
    [InlineData(Erasure, PgState.Unknown)]
    [InlineData(Erasure, PgState.Down)]
    [InlineData(Erasure, PgState.Incomplete)]
    public void A_PG_without_enough_copies_stays_inactive_through_restarts_until_its_OSDs_return(long pool, PgState state)
    {
        var id = new PgId(pool, 0);
        var healthy = Find(_source, id).Stat;
        var lost = healthy.Up.Take(3).ToList();
        lost.ForEach(osd => _source.SetUp(osd, false));
        lost.ForEach(osd => _source.SetWeight(osd, 0));
        var reported = state.HasFlag(PgState.Stale) ? healthy : Find(_source, id).Stat;
        var replica = ReplicaWith(id, reported with { State = state, Stats = ObjectStatSum.Zero });

        var primary = Find(replica, id).UpPrimary;
        replica.SetUp(primary, false);
        replica = new ModelScene(replica.Model.Save());
        replica.SetUp(primary, true);
        replica.Finish();
        Assert.Equal(state == PgState.Unknown ? PgState.Unknown : PgState.Down, Find(replica, id).Stat.State);

        lost.ForEach(osd => replica.SetUp(osd, true));
        replica.Finish();
        Assert.True(Find(replica, id).Stat.State.HasFlag(Clean));
    }

    [Theory]
    [InlineData(Replicated, PgState.Unknown)]
    [InlineData(Erasure, PgState.Incomplete)]
    public void A_PG_whose_OSDs_were_purged_stays_inactive_although_all_OSDs_are_up(long pool, PgState state)
    {
        var pg = Find(_source, new PgId(pool, 0));
        var replica = ReplicaWith(pg.Id, pg.Stat with { State = state });

        replica.SetWeight(pg.UpPrimary, 0);
        replica.Finish();

        Assert.Equal(state, Find(replica, pg.Id).Stat.State);
    }

    [Fact]
    public void Backfill_does_not_find_unfound_objects()
    {
        const PgState state = PgState.Active | PgState.RecoveryUnfound | PgState.Degraded;
        var pg = Find(_source, new PgId(Replicated, 0));
        var counts = pg.Stat.Stats.Add(ObjectStatSum.Of((ObjectStat.ObjectsUnfound, 2)));
        var replica = ReplicaWith(pg.Id, pg.Stat with { State = state, Stats = counts });

        replica.SetWeight(pg.UpPrimary, 0);
        replica.Finish();

        Assert.Equal((state, 2), (Find(replica, pg.Id).Stat.State, replica.Sum(ObjectStat.ObjectsUnfound)));
    }

    [Theory]
    [InlineData(ObjectStat.Bytes, 50_000_000_001, "max_bytes")]
    [InlineData(ObjectStat.Objects, 10, "max_objects")]
    public void Writes_stop_exactly_at_a_quota(ObjectStat stat, long room, string name)
    {
        var before = _source.Sum(stat);
        var quota = (ulong)(_source.Model.Pgs.Where(static pg => pg.Pool.Id == Replicated).Sum(pg => pg.Stat.Stats[stat]) + room);
        _source.SetPool(Replicated, p => stat == ObjectStat.Bytes ? p with { QuotaMaxBytes = quota } : p with { QuotaMaxObjects = quota });

        Assert.Equal($"the pool has reached its {name} quota", Fill().Obstacle);
        Assert.Equal(0, Fill().Written);
        Assert.Equal(before + room, _source.Sum(stat));
    }

    [Theory]
    [InlineData(OsdMapFlags.PauseWrites, PoolFlags.None, "writes are paused; see 'osd unpause'")]
    [InlineData(OsdMapFlags.Full, PoolFlags.None, "the cluster has the full flag")]
    [InlineData(OsdMapFlags.None, PoolFlags.Full, "the pool has the full flag")]
    public void Flags_block_writes(OsdMapFlags mapFlag, PoolFlags poolFlag, string obstacle)
    {
        _source.Edit(map => map with { Flags = mapFlag });
        _source.SetPool(Replicated, pool => pool with { Flags = pool.Flags | poolFlag });

        Assert.Equal(new FillResult(0, obstacle), Fill());
    }

    private static ModelPg Find(ModelScene scene, PgId id) => scene.Model.Pgs.Single(pg => pg.Id == id);

    private FillResult Fill() => _source.Model.Fill(Replicated, 500L << 30, _source.Now);

    private ModelScene ReplicaWith(PgId id, PgStat stat)
    {
        var snapshot = _source.TakeSnapshot();
        var pgs = new Dictionary<PgId, PgStat>(snapshot.Statistics.Pgs) { [id] = stat };
        return new ModelScene(snapshot with { Statistics = snapshot.Statistics with { Pgs = pgs } });
    }
}
