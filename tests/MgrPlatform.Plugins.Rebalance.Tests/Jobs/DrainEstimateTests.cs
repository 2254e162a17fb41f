using MgrPlatform.Plugins.Rebalance.Jobs;
using MgrPlatform.Plugins.Rebalance.Planning;

namespace MgrPlatform.Plugins.Rebalance.Tests.Jobs;

public sealed class DrainEstimateTests
{
    private readonly FakeCluster _cluster = FakeCluster.Uniform(3).AddPool("data", 64, new FakeRule());

    [Theory]
    [InlineData(0.3, true, null)]
    [InlineData(0.8, true, "its backfill target osd.1 would exceed backfillfull")]
    [InlineData(0.3, false, "the usage of its backfill target osd.1 is not reported")]
    public void The_pending_backfill_of_an_out_osd_is_counted_and_must_fit(double fullest, bool hasReported, string? reason)
    {
        var pgs = _cluster.Fill(fullest).Pgs.FindAll(static pg => pg.Acting.Contains(0));
        pgs.ForEach(static pg => pg.Crush = pg.Mapped = [.. pg.Acting.Select(static osd => osd == 0 ? 1 : osd)]);
        (_cluster.Osds[0].IsIn, _cluster.Osds[1].HasReported) = (false, hasReported);

        var estimate = Estimate(0);

        Assert.Equal((_cluster.Used(0), pgs.Count), (estimate.Bytes, estimate.Pgs));
        Assert.Equal(reason, estimate.Stuck.Select(static pg => pg.Reason).Distinct().SingleOrDefault());
    }

    [Fact]
    public void A_shard_on_its_way_between_two_drained_osds_is_counted_once()
    {
        _cluster.Fill(0.2).Pgs.ForEach(static pg => pg.Crush = pg.Mapped = [.. pg.Acting.Select(static osd => osd == 0 ? 1 : osd)]);

        Assert.Equal(_cluster.Used(0) + _cluster.Used(1), Estimate(0, 1).Bytes);
    }

    [Fact]
    public void A_shard_for_which_crush_finds_no_osd_does_not_fit()
    {
        var pg = _cluster.Pgs[0];
        pg.Crush = pg.Mapped = pg.Acting[1..];

        Assert.Equal(StuckCause.NoLegalTarget, Assert.Single(Estimate(pg.Acting[0]).Stuck).Cause);
    }

    private DrainEstimate Estimate(params int[] osds) =>
        DrainEstimate.Of(_cluster.ToModel(), osds.ToHashSet(), new PlanOptions(), TestContext.Current.CancellationToken);
}
