using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Digest;
using MgrPlatform.Manager.Pg.Health;
using MgrPlatform.Manager.State;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Pg;

/// <summary>Counts the work of the manager's tick, which must not grow with the number of healthy PGs.</summary>
public sealed class TickWorkTests
{
    private readonly PgScene _scene = PgScene.Load("healthy");

    [Fact]
    public void Health_checks_and_the_digest_read_one_PG_per_pool_of_a_healthy_cluster()
    {
        var map = _scene.PlayAtRest().Current;
        var lists = map.Pools.Select(static pool => new CountingList(pool.Pgs)).ToArray();
        var counted = new PgMapSnapshot(map.OsdMap, [.. map.Pools.Select((pool, i) => pool with { Pgs = lists[i] })], map.Osds)
        {
            PgsByState = map.PgsByState,
        };

        PgHealth.Check(counted, _scene.Now, new PgHealthOptions());
        DigestBuilder.Build(counted, Release.Tentacle, _scene.Now, TimeSpan.FromMinutes(1));

        Assert.All(lists, static list => Assert.InRange(list.Reads, 0, 1));
    }

    [Fact]
    public void The_state_checks_read_only_the_unhealthy_PGs()
    {
        var pgMap = _scene.PlayAtRest();
        var (id, stat) = pgMap.Current.Pgs.Last();
        pgMap.Ingest(stat.ActingPrimary, _scene.ReportOf(stat.ActingPrimary, [new(id, stat with { State = PgState.Down })]));
        var map = pgMap.Advance(_scene.Now);
        var lists = map.Pools.Select(static pool => new CountingList(pool.Pgs)).ToArray();
        var counted = new PgMapSnapshot(map.OsdMap, [.. map.Pools.Select((pool, i) => pool with { Pgs = lists[i] })], map.Osds)
        {
            PgsByState = map.PgsByState,
        };

        Assert.Contains("PG_AVAILABILITY", PgHealth.Check(counted, _scene.Now, new PgHealthOptions()).Keys);
        Assert.Equal(1, lists.Sum(static list => list.Reads));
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

        Assert.DoesNotContain("PG_NOT_SCRUBBED", PgHealth.Check(before, _scene.Now, new PgHealthOptions()).Keys);
        Assert.Equal(1, PgHealth.Check(after, _scene.Now, new PgHealthOptions())["PG_NOT_SCRUBBED"].Count);
    }

    [Fact]
    public void A_large_document_is_released_when_its_readers_stop_and_its_versions_go_on()
    {
        var time = new Clock();
        var map = _scene.PlayAtRest().Current;
        var pool = map.Pools[0] with { Pgs = [.. Enumerable.Repeat(map.Pools[0].Pgs[0], PgDocumentSource.Large / 1500)] };
        var source = new PgDocumentSource(static () => Release.Pacific, time) { Map = new(map.OsdMap, [pool], map.Osds) };
        var (large, small) = (source.Find("pg_stats")!, source.Find("pg_ready"));
        Assert.False(source.DropUnused());

        time.Seconds += 11;

        Assert.True(source.DropUnused());
        Assert.Same(small, source.Find("pg_ready"));
        Assert.Equal(large.Version + 1, source.Find("pg_stats")!.Version);
    }

    private sealed class Clock : TimeProvider
    {
        public long Seconds { get; set; }

        public override long GetTimestamp() => Seconds * TimestampFrequency;
    }

    private sealed class CountingList(IReadOnlyList<PgStat> groups) : IReadOnlyList<PgStat>
    {
        public int Reads { get; private set; }

        public int Count => groups.Count;

        public PgStat this[int index]
        {
            get
            {
                Reads++;
                return groups[index];
            }
        }

        public IEnumerator<PgStat> GetEnumerator() => Enumerable.Range(0, Count).Select(index => this[index]).GetEnumerator();

        System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() => GetEnumerator();
    }
}
