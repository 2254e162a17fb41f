using MgrPlatform.Wire.Maps.Pg;
using static MgrPlatform.DevCluster.Tests.Model.ModelScene;

namespace MgrPlatform.DevCluster.Tests.Model;

public sealed class DeletionTests
{
    private const long Rounding = 1 << 20;

    private readonly ModelScene _scene = new();

    public DeletionTests() => _scene.Model.DeletionSpeed = 0;

    [Fact]
    public void A_moved_copy_stays_in_the_statistics_and_shrinks_at_the_deletion_speed()
    {
        var (pg, from, _) = _scene.MoveOneCopy();
        var before = _scene.Model.Report(from, withPgs: true);
        _scene.Finish();
        Assert.Equal(Clean, pg.Stat.State);
        Assert.Equal(before.OsdStat.Statfs, _scene.Model.Report(from, withPgs: true).OsdStat.Statfs);

        _scene.Model.DeletionSpeed = pg.Bytes / 4.0;
        _scene.Pass(1);
        var during = _scene.Model.Report(from, withPgs: true);
        Assert.Equal(before.OsdStat.PgCount, during.OsdStat.PgCount);
        Assert.Equal(pg.Bytes / 4.0, before.OsdStat.Statfs.Allocated - during.OsdStat.Statfs.Allocated, tolerance: Rounding);
        Assert.Equal(pg.Bytes / 4.0, before.Pools[Replicated].Allocated - during.Pools[Replicated].Allocated, tolerance: Rounding);

        _scene.Pass(4);
        Assert.Equal((int)before.OsdStat.PgCount - 1, _scene.PgCount(from));
        Assert.Equal(pg.Bytes, before.OsdStat.Statfs.Allocated - _scene.Used(from), tolerance: Rounding);
    }

    [Fact]
    public void A_PG_that_returns_during_its_deletion_needs_backfill()
    {
        var (pg, from, _) = _scene.MoveOneCopy();
        _scene.Finish();
        _scene.Model.DeletionSpeed = pg.Bytes / 2.0;
        _scene.Pass(1);

        _scene.RemoveUpmaps();

        Assert.Equal(PgState.Active | PgState.Remapped | PgState.BackfillWait, pg.Stat.State);
        Assert.Equal((int)Generated.PgMap.Osds[from].PgCount, _scene.PgCount(from));
        _scene.Finish();
        Assert.Equal(Generated.PgMap.Osds[from].Statfs.Allocated, _scene.Used(from), tolerance: Rounding);
    }

    [Fact]
    public void An_OSD_that_is_down_deletes_nothing()
    {
        var (_, from, _) = _scene.MoveOneCopy();
        _scene.Finish();
        _scene.SetUp(from, false);
        _scene.Model.DeletionSpeed = null;

        _scene.Finish();

        Assert.Equal((int)Generated.PgMap.Osds[from].PgCount, _scene.PgCount(from));
    }

    [Fact]
    public void A_snapshot_that_was_taken_during_deletion_finishes_it()
    {
        _scene.SetWeight(0, 0.5);
        _scene.Finish();
        var replica = new ModelScene(_scene.TakeSnapshot());
        Assert.Equal(_scene.PgCount(0), replica.PgCount(0));
        Assert.Equal(_scene.Used(0), replica.Used(0));

        _scene.Model.DeletionSpeed = null;
        _scene.Finish();
        replica.Finish();

        Assert.True(_scene.PgCount(0) < Generated.PgMap.Osds[0].PgCount);
        Assert.Equal(_scene.PgCount(0), replica.PgCount(0));
        Assert.Equal(_scene.Used(0), replica.Used(0), tolerance: Rounding);
    }
}
