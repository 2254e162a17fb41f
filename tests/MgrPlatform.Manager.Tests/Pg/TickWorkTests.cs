using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Digest;
using MgrPlatform.Manager.Pg.Health;
using MgrPlatform.Manager.Pg.Storage;
using MgrPlatform.Manager.State;
using MgrPlatform.Tests;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Pg;

/// <summary>Counts the work of the manager's tick, which must not grow with the number of healthy PGs.</summary>
public sealed class TickWorkTests
{
    private readonly PgScene _scene = PgScene.Load("healthy");

    [Fact]
    public void Health_checks_and_the_digest_read_no_PG_of_a_healthy_cluster()
    {
        var map = WithUnreadablePages(_scene.PlayAtRest().Current, except: -1);

        var evaluation = PgEvaluation.Of(map, Release.Tentacle, new PgHealthOptions(), _scene.Now);

        Assert.Null(evaluation.Problem);
        Assert.DoesNotContain("PG_AVAILABILITY", evaluation.Checks.Keys);
    }

    [Fact]
    public void The_state_checks_read_only_the_pages_with_unhealthy_PGs()
    {
        var cluster = new BusyCluster(osds: 4, pgs: 4 * PgPage.Size);
        cluster.Run(rounds: 1);
        SetFirstPg(cluster, PgState.Down);
        var map = WithUnreadablePages(cluster.Tick(), except: 0);

        Assert.Equal(1, PgHealth.Check(map, new(cluster.Now), new PgHealthOptions())["PG_AVAILABILITY"].Count);
    }

    [Theory]
    [InlineData(4, 4)]
    [InlineData(500, 4000)]
    public void An_idle_tick_encodes_nothing_and_its_allocations_do_not_grow_with_the_cluster(int osds, int pgs)
    {
        var cluster = new BusyCluster(osds, pgs);
        var options = new PgHealthOptions();
        cluster.Run(rounds: 2);
        for (var tick = 0; tick < new PgMapOptions().SmoothIntervals; tick++)
        {
            cluster.Tick(); // The rates decay.
        }

        var evaluation = PgEvaluation.Of(cluster.Tick(), Release.Tentacle, options, cluster.Now);
        var document = cluster.Documents.Find("osd_stats");

        var before = Allocations.OfThisThread();
        var nextEvaluation = PgEvaluation.Of(cluster.Tick(), Release.Tentacle, options, cluster.Now, evaluation);
        var nextDocument = cluster.Documents.Find("osd_stats");

        Assert.InRange(Allocations.OfThisThread() - before, 0, 6 * 1024);
        Assert.Same(evaluation, nextEvaluation);
        Assert.Same(document, nextDocument);
    }

    [Fact]
    public void A_PG_becomes_stuck_and_its_age_grows_without_any_report()
    {
        var cluster = new BusyCluster(osds: 4, pgs: 4);
        cluster.Run(rounds: 1);
        SetFirstPg(cluster, PgState.Activating);
        PgEvaluation? evaluation = null;

        Assert.Null(DetailAfter(seconds: 2));
        Assert.Null(DetailAfter(seconds: 58));
        Assert.Contains("stuck inactive for 61s", DetailAfter(seconds: 1), StringComparison.Ordinal);
        Assert.Contains("stuck inactive for 63s", DetailAfter(seconds: 2), StringComparison.Ordinal);

        string? DetailAfter(int seconds)
        {
            evaluation = PgEvaluation.Of(cluster.Tick(seconds), Release.Pacific, new PgHealthOptions(), cluster.Now, evaluation);
            return evaluation.Checks.GetValueOrDefault("PG_AVAILABILITY")?.Detail[0];
        }
    }

    [Fact]
    public void A_tick_without_reports_reuses_the_sums_over_the_OSDs()
    {
        var map = _scene.PlayAtRest();
        var before = map.Current;

        var after = map.Advance(_scene.Now);

        Assert.Same(before.OsdSum, after.OsdSum);
        Assert.Same(before.AvailableByRule, after.AvailableByRule);
        Assert.Same(before.PgsByOsd, after.PgsByOsd);
    }

    [Fact]
    public void A_changed_scrub_stamp_reaches_the_next_snapshot_and_leaves_the_earlier_one()
    {
        var map = _scene.PlayAtRest();
        var before = map.Current;
        var (id, stat) = before.Pgs.First();

        map.Ingest(stat.ActingPrimary, _scene.ReportOf(stat.ActingPrimary, [new(id, stat with { LastScrubStamp = new UTime(1, 0) })]));
        var after = map.Advance(_scene.Now);

        Assert.DoesNotContain("PG_NOT_SCRUBBED", PgHealth.Check(before, new(_scene.Now), new PgHealthOptions()).Keys);
        Assert.Equal(1, PgHealth.Check(after, new(_scene.Now), new PgHealthOptions())["PG_NOT_SCRUBBED"].Count);
    }

    [Fact]
    public void A_large_document_is_released_without_readers_and_its_version_keeps_increasing()
    {
        var time = new Clock();
        var map = PgMap.Restore(BusyCluster.Map(osds: 1, pgs: PgDocumentSource.Large / 1500), new PgMapImage());
        var source = new PgDocumentSource(static () => Release.Pacific, time) { Map = map };
        var (large, small) = (source.Find("pg_stats")!, source.Find("pg_ready"));
        Assert.False(source.DropUnused());

        time.Seconds += 11;

        Assert.True(source.DropUnused());
        Assert.Same(small, source.Find("pg_ready"));
        Assert.Equal(large.Version + 1, source.Find("pg_stats")!.Version);
    }

    [Fact]
    public void A_streamed_pg_stats_keeps_its_version_until_a_PG_changes()
    {
        var cluster = new BusyCluster(osds: 4, pgs: PgDocumentSource.MinPgsToStream);
        var reports = cluster.NextReports();
        cluster.Send(reports);
        cluster.Tick();
        var version = cluster.Documents.Find("pg_stats")!.Version;

        cluster.Send(reports);
        cluster.Tick();
        Assert.Equal(version, cluster.Documents.Find("pg_stats")!.Version);

        SetFirstPg(cluster, PgState.Down);
        cluster.Tick();
        Assert.Equal(version + 1, cluster.Documents.Find("pg_stats")!.Version);
    }

    private static void SetFirstPg(BusyCluster cluster, PgState state)
    {
        var pgs = new Dictionary<PgId, PgStat> { [new PgId(BusyCluster.Pool, 0)] = cluster.Healthy(0) with { State = state } };
        cluster.Send(0, MessageCodec.EncodeFront(new MPGStats { PgStats = pgs }));
    }

    /// <summary>Keeps only the summaries of the pages, so that reading one of their PGs throws.</summary>
    private static PgMapSnapshot WithUnreadablePages(PgMapSnapshot map, int except)
    {
        PgPage Strip(PgPage page, int number) => number == except ? page : new(null!, new CounterRows(1, []), page.Summary);
        var pools = map.Pools.Select(pool => pool with { Pgs = new PgList([.. pool.Pgs.Pages.Select(Strip)], pool.Pgs.Count) });
        return new PgMapSnapshot(map.OsdMap, [.. pools], map.Osds) { PgsByState = map.PgsByState };
    }

    private sealed class Clock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long GetTimestamp() => Seconds * TimestampFrequency;
    }
}
