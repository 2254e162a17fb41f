using MgrPlatform.DevCluster.Model;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;
using static MgrPlatform.DevCluster.Tests.Model.ModelScene;

namespace MgrPlatform.DevCluster.Tests.Model;

public sealed class ClusterModelTests
{
    private const long Rounding = 1 << 20;

    private readonly ModelScene _scene = new();

    [Fact]
    public void The_statistics_stay_as_they_were_loaded_while_nothing_happens()
    {
        _scene.Pass(60);
        _scene.Edit(static map => map with { Flags = map.Flags | OsdMapFlags.NoOut });

        var saved = _scene.Model.Save().Statistics;
        Assert.All(Generated.PgMap.Pgs, pg => Assert.Same(pg.Value, saved.Pgs[pg.Key]));
        Assert.All(Generated.PgMap.Osds, osd => Assert.Equal(osd.Value.Statfs, saved.Osds[osd.Key].Statfs));
        Assert.Equal(Generated.PgMap.PoolStatfs.ToDictionary(), saved.PoolStatfs.ToDictionary());
    }

    [Fact]
    public void An_OSD_that_goes_out_serves_its_PGs_until_they_are_backfilled_and_ends_up_empty()
    {
        var total = _scene.TotalUsed();
        var held = _scene.Stats.Count(static pg => pg.Acting.Contains(0));

        _scene.SetWeight(0, 0);

        var waiting = _scene.Stats.Where(static pg => pg.Acting.Contains(0)).ToList();
        Assert.Equal(held, waiting.Count);
        Assert.All(waiting, static pg => Assert.Equal(PgState.Active | PgState.Remapped | PgState.BackfillWait, pg.State));
        Assert.True(_scene.Sum(ObjectStat.ObjectsMisplaced) >= waiting.Sum(static pg => pg.Stats[ObjectStat.Objects]));
        Assert.Equal(0, _scene.Sum(ObjectStat.ObjectsDegraded));
        Assert.Equal(_scene.Stats.Count(static pg => pg.State != Clean), _scene.Model.FindPgTempChanges().Count);

        _scene.Finish();

        Assert.All(_scene.Stats, static pg => Assert.Equal(Clean, pg.State));
        Assert.Equal(0, _scene.Used(0));
        Assert.InRange(_scene.TotalUsed(), total - Rounding, total + Rounding);
    }

    [Fact]
    public void No_OSD_receives_more_than_the_speed_allows()
    {
        const long speed = 1 << 30;
        var before = Enumerable.Range(0, Osds).Select(_scene.Used).ToArray();
        _scene.Model.BackfillSpeed = speed;
        _scene.SetWeight(0, 0);

        _scene.Pass(2);

        var growth = Enumerable.Range(0, Osds).Max(osd => _scene.Used(osd) - before[osd]);
        Assert.InRange(growth, (2 * speed) - Rounding, (2 * speed) + Rounding);
        Assert.Contains(_scene.Stats, static pg => pg.State.HasFlag(PgState.Backfilling));
        Assert.Contains(_scene.Stats, static pg => pg.State.HasFlag(PgState.BackfillWait));
    }

    [Theory]
    [InlineData(OsdMapFlags.NoBackfill, true, false)]
    [InlineData(OsdMapFlags.NoRecover, false, false)]
    [InlineData(OsdMapFlags.NoRebalance, true, false)]
    [InlineData(OsdMapFlags.NoRebalance, false, true)]
    public void Flags_pause_backfill_but_norebalance_lets_degraded_PGs_recover(OsdMapFlags flag, bool isUp, bool moves)
    {
        _scene.Edit(map => map with { Flags = flag });
        _scene.SetUp(0, isUp);
        _scene.SetWeight(0, 0);

        _scene.Finish();

        Assert.Equal(moves, _scene.Sum(ObjectStat.BytesRecovered) > 0);
        Assert.Equal(isUp || moves, _scene.Sum(ObjectStat.ObjectsDegraded) == 0);
    }

    [Fact]
    public void An_upmap_moves_exactly_one_copy()
    {
        var pg = _scene.Model.Pgs.First(static pg => pg.Pool.Id == Replicated);
        var from = pg.Up[2];
        var to = Enumerable.Range(0, Osds).First(osd => !pg.Up.Contains(osd));
        var (usedFrom, usedTo) = (_scene.Used(from), _scene.Used(to));

        _scene.Edit(map => map with { PgUpmapItems = new Dictionary<PgId, (int, int)[]> { [pg.Id] = [(from, to)] } });
        _scene.Finish();

        Assert.Equal(to, pg.Stat.Acting[2]);
        Assert.InRange(usedFrom - _scene.Used(from), pg.Bytes - Rounding, pg.Bytes + Rounding);
        Assert.InRange(_scene.Used(to) - usedTo, pg.Bytes - Rounding, pg.Bytes + Rounding);
    }

    [Fact]
    public void A_down_OSD_degrades_its_PGs_and_needs_no_backfill_when_it_returns()
    {
        var objects = _scene.Stats.Where(static pg => pg.Acting.Contains(0)).Sum(static pg => pg.Stats[ObjectStat.Objects]);

        _scene.SetUp(0, false);

        Assert.Equal(objects, _scene.Sum(ObjectStat.ObjectsDegraded));
        Assert.Equal(Generated.PgMap.Osds[0].Statfs, Assert.Single(_scene.Model.DescribeDown().Osds).Value.Statfs);

        _scene.SetUp(0, true);

        Assert.All(_scene.Stats, static pg => Assert.Equal(Clean, pg.State));
    }

    [Fact]
    public void A_PG_is_inactive_below_min_size_and_down_when_its_data_cannot_be_read()
    {
        var pg = _scene.Model.Pgs.First(static pg => pg.Pool.Id == Erasure);
        var osds = pg.Up;

        _scene.SetUp(osds[0], false);
        _scene.SetUp(osds[1], false);
        Assert.Equal(PgState.Peered | PgState.Undersized | PgState.Degraded, pg.Stat.State);

        _scene.SetUp(osds[2], false);
        _scene.SetWeight(osds[2], 0);
        _scene.Finish();
        Assert.Equal(PgState.Down, pg.Stat.State);
        Assert.Equal(osds[..3], pg.Stat.BlockedBy);

        _scene.SetUp(osds[2], true);
        _scene.Finish();
        Assert.True(pg.Stat.State.HasFlag(PgState.Peered));
    }

    [Fact]
    public void Writes_stop_at_the_full_ratio_and_backfill_at_the_backfillfull_ratio()
    {
        const long tooMuch = 1L << 50;
        var total = _scene.TotalUsed();

        var written = _scene.Model.Fill(Replicated, tooMuch, _scene.Now).Written;

        Assert.InRange(written, 1, tooMuch / 2);
        Assert.InRange(_scene.TotalUsed() - total, (3 * written) - Rounding, (3 * written) + Rounding);
        var full = Assert.Single(Enumerable.Range(0, Osds), osd => _scene.Model.FullnessOf(osd) == OsdState.Full);
        Assert.Equal(0, _scene.Model.Fill(Replicated, tooMuch, _scene.Now).Written);

        var pg = _scene.Model.Pgs.First(pg => pg.Pool.Id == Replicated && !pg.Up.Contains(full));
        _scene.Edit(map => map with { PgUpmapItems = new Dictionary<PgId, (int, int)[]> { [pg.Id] = [(pg.Up[0], full)] } });
        _scene.Finish();
        Assert.Equal(PgState.Active | PgState.Remapped | PgState.BackfillTooFull, pg.Stat.State);
    }

    [Fact]
    public void An_OSD_that_was_down_during_a_write_recovers_it()
    {
        var used = _scene.Used(0);
        _scene.SetUp(0, false);
        _scene.Model.Fill(Replicated, 1L << 40, _scene.Now);
        Assert.InRange(_scene.Used(0), used - Rounding, used + Rounding);

        _scene.SetUp(0, true);
        Assert.Contains(_scene.Stats, static pg => pg.State.HasFlag(PgState.RecoveryWait));

        _scene.Finish();
        Assert.All(_scene.Stats, static pg => Assert.Equal(Clean, pg.State));
        Assert.True(_scene.Used(0) > used + Rounding);
    }

    [Fact]
    public void A_split_divides_the_objects_evenly_and_moves_nothing_until_pgp_num_follows()
    {
        var pgs = _scene.Model.Map.Client.Pools[Replicated].PgCount;
        var before = _scene.Model.Pgs.First(static pg => pg.Pool.Id == Replicated).Bytes;

        _scene.SetPool(Replicated, pool => pool with { PgCount = 4 * pgs });

        var parts = _scene.Model.Pgs.Where(pg => pg.Pool.Id == Replicated && pg.Id.Seed % pgs == 0).ToList();
        Assert.Equal(4, parts.Count);
        Assert.All(parts, pg => Assert.InRange(pg.Bytes, (before / 4) - 2, (before / 4) + 2));
        Assert.All(_scene.Stats, static pg => Assert.Equal(Clean, pg.State));
    }

    [Fact]
    public void A_deleted_pool_frees_its_space_and_a_new_one_starts_clean()
    {
        var created = Generated.OsdMap.Client.Pools[Replicated] with { Flags = PoolFlags.Creating };

        _scene.Edit(map => map with { Pools = new Dictionary<long, PgPool> { [9] = created } });

        Assert.Equal(0, _scene.TotalUsed());
        Assert.All(_scene.Stats, static pg => Assert.Equal(Clean, pg.State));
        Assert.Equal((int)created.PgCount, Enumerable.Range(0, Osds).SelectMany(_scene.Model.FindCreated).Count());
    }

    [Fact]
    public void A_snapshot_that_was_taken_during_backfill_finishes_with_the_same_result_as_its_source()
    {
        _scene.Model.BackfillSpeed = 1L << 36;
        _scene.SetWeight(0, 0);
        _scene.Pass(10);
        var replica = new ModelScene(_scene.TakeSnapshot());
        Assert.Equal(_scene.Stats, replica.Stats);
        Assert.Equal(Generated.PgMap.Osds[0].Statfs.Total, replica.Model.Report(0, false).OsdStat.Statfs.Total);

        _scene.Finish();
        replica.Finish();

        Assert.Equal(_scene.Stats.Select(static pg => pg.Acting), replica.Stats.Select(static pg => pg.Acting));
        Assert.All(Enumerable.Range(0, Osds), osd => Assert.Equal(_scene.Used(osd), replica.Used(osd), tolerance: _scene.Used(osd) / 1e3));
    }

    [Fact]
    public void Compression_moves_with_the_data()
    {
        var statistics = Generated.PgMap with
        {
            PoolStatfs = Generated.PgMap.PoolStatfs.ToDictionary(static pair => pair.Key, static pair => Halve(pair.Value)),
            Osds = Generated.PgMap.Osds.ToDictionary(
                static osd => osd.Key, static osd => osd.Value with { Statfs = Halve(osd.Value.Statfs) }),
        };
        var compressed = new ModelScene(new ModelState(Generated.OsdMap, statistics));

        foreach (var scene in (ModelScene[])[_scene, compressed])
        {
            scene.SetWeight(0, 0);
            scene.Finish();
        }

        Assert.All(Enumerable.Range(0, Osds), osd => Assert.Equal(_scene.Used(osd) / 2.0, compressed.Used(osd), tolerance: Rounding));

        static StoreStatfs Halve(StoreStatfs statfs) => statfs with { Allocated = statfs.Allocated / 2 };
    }

    [Fact]
    public void A_scrub_in_the_snapshot_ends_unless_the_speed_is_zero_and_an_inconsistency_stays()
    {
        var (id, stat) = Generated.PgMap.Pgs.First();
        var pgs = Generated.PgMap.Pgs.ToDictionary();
        pgs[id] = stat with { State = Clean | PgState.Scrubbing | PgState.Inconsistent };
        var scene = new ModelScene(new ModelState(Generated.OsdMap, Generated.PgMap with { Pgs = pgs }) { BackfillSpeed = 0 });

        scene.Pass(1);
        Assert.Same(pgs[id], scene.Stats.First());

        scene.Finish();
        Assert.Equal(Clean | PgState.Inconsistent, scene.Stats.First().State);
    }
}
