using MgrPlatform.DevCluster.Model;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;
using static MgrPlatform.DevCluster.Tests.Model.ModelScene;

namespace MgrPlatform.DevCluster.Tests.Model;

public sealed class MergeAndScrubTests
{
    private readonly ModelScene _scene = new();

    [Fact]
    public void Two_PGs_are_ready_to_merge_only_while_both_are_clean()
    {
        var last = Generated.OsdMap.Client.Pools[Replicated].PgCount - 1;
        var source = _scene.Model.Pgs.Single(pg => pg.Id == new PgId(Replicated, last));
        _scene.SetPool(Replicated, pool => pool with { PgpCount = last, PgCountPending = last });
        Assert.Equal(PgState.Premerge | PgState.Peered | PgState.Remapped | PgState.BackfillWait, source.Stat.State);
        Assert.Empty(_scene.Model.FindMergeReports());

        _scene.Finish();
        Assert.Equal([(source.Id, true)], _scene.Model.FindMergeReports());

        _scene.SetUp(source.Up[0], false);
        Assert.Equal([(source.Id, false)], _scene.Model.FindMergeReports());

        _scene.SetPool(Replicated, static pool => pool with { PgCountPending = pool.PgCount });
        Assert.All(_scene.Stats, static pg => Assert.True(pg.State.HasFlag(PgState.Active)));
    }

    [Fact]
    public void A_requested_scrub_waits_for_a_clean_PG_and_updates_its_own_stamps()
    {
        var (pg, _, _) = _scene.MoveOneCopy();
        _scene.Model.RequestScrub(pg.Id, ScrubKind.Shallow, _scene.Now);
        Assert.Equal(UTime.From(Start), pg.Stat.LastScrubStamp);

        _scene.Finish();
        Assert.Equal(_scene.Now, pg.Stat.LastScrubStamp);
        Assert.Equal(UTime.From(Start), pg.Stat.LastDeepScrubStamp);

        _scene.Pass(60);
        _scene.Model.RequestScrub(pg.Id, ScrubKind.Deep, _scene.Now);
        Assert.Equal(_scene.Now, pg.Stat.LastScrubStamp);
        Assert.Equal(_scene.Now, pg.Stat.LastDeepScrubStamp);
    }

    [Fact]
    public void Shifted_stamps_keep_their_age_and_are_never_in_the_future()
    {
        var stat = new PgStat { LastScrubStamp = new UTime(900, 0), LastFresh = new UTime(1001, 0) };

        var shifted = PgStamps.Shift(stat, then: new UTime(1000, 0), now: new UTime(500, 0));

        Assert.Equal(new UTime(400, 0), shifted.LastScrubStamp);
        Assert.Equal(new UTime(500, 0), shifted.LastFresh);
        Assert.True(shifted.LastClean.IsZero);
    }
}
