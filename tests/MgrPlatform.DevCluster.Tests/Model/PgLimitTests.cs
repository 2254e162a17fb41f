using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;
using static MgrPlatform.DevCluster.Tests.Model.ModelScene;

namespace MgrPlatform.DevCluster.Tests.Model;

public sealed class PgLimitTests
{
    private const PgState Withheld = PgState.Activating | PgState.Remapped;

    private readonly ModelScene _scene = new();

    [Fact]
    public void A_PG_that_an_OSD_refuses_is_inactive_until_the_mapping_is_taken_back()
    {
        _scene.Model.SetPgLimit(1, _scene.Now);

        var (pg, _, to) = _scene.MoveOneCopy();
        _scene.Finish();

        Assert.Equal(Withheld, pg.Stat.State);
        Assert.Equal((int)Generated.PgMap.Osds[to].PgCount, _scene.PgCount(to));
        _scene.RemoveUpmaps();
        Assert.Equal(Clean, pg.Stat.State);
    }

    [Fact]
    public void An_OSD_creates_a_PG_below_the_limit_and_counts_it_before_the_backfill()
    {
        _scene.Model.SetPgLimit(1, _scene.Now);
        var (pg, _, to) = _scene.MoveOneCopy();
        var count = _scene.PgCount(to);

        _scene.Model.SetPgLimit(count, _scene.Now);
        Assert.Equal(Withheld, pg.Stat.State);

        _scene.Model.SetPgLimit(count + 1, _scene.Now);
        Assert.Equal(PgState.Active | PgState.Remapped | PgState.BackfillWait, pg.Stat.State);
        Assert.Equal(count + 1, _scene.PgCount(to));
    }

    [Fact]
    public void PGs_that_await_deletion_count_until_they_are_gone()
    {
        _scene.Model.DeletionSpeed = 0;
        var (moved, from, to) = _scene.MoveOneCopy();
        _scene.Finish();
        _scene.Model.SetPgLimit((int)Generated.PgMap.Osds[from].PgCount, _scene.Now);
        var pg = _scene.Model.Pgs.First(pg => pg.Pool.Id == Replicated && pg != moved && !pg.Up.Contains(from));

        var upmaps = new Dictionary<PgId, (int, int)[]> { [moved.Id] = [(from, to)], [pg.Id] = [(pg.Up[0], from)] };
        _scene.Edit(map => map with { PgUpmapItems = upmaps });
        _scene.Finish();
        Assert.Equal(Withheld, pg.Stat.State);

        _scene.Model.DeletionSpeed = null;
        _scene.Finish();
        Assert.Equal(Clean, pg.Stat.State);
    }

    [Fact]
    public void A_new_pool_is_not_created_beyond_the_limit()
    {
        var created = Generated.OsdMap.Client.Pools[Replicated] with { Flags = PoolFlags.Creating };
        _scene.Model.SetPgLimit(1, _scene.Now);

        _scene.Edit(map => map with { Pools = new Dictionary<long, PgPool>(map.Pools) { [9] = created } });
        Assert.Empty(Enumerable.Range(0, Osds).SelectMany(_scene.Model.FindCreated));

        _scene.Model.SetPgLimit(1000, _scene.Now);
        Assert.All(_scene.Stats, static pg => Assert.Equal(Clean, pg.State));
    }
}
