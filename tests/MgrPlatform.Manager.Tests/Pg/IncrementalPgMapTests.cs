using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.Pg.Digest;
using MgrPlatform.Manager.Pg.Health;
using MgrPlatform.Manager.State;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Pg;

/// <summary>Compares everything that is kept incrementally or cached with a recomputation from a plain list of the PGs.</summary>
public sealed class IncrementalPgMapTests
{
    private const int Osds = 5;
    private const int MaxPgs = 300;
    private const int ScrubSeconds = 200;

    private static readonly PgHealthOptions Options = new()
    {
        Release = Release.Tentacle, ScrubMaxInterval = TimeSpan.FromSeconds(ScrubSeconds / 2), NotScrubbedRatio = 1, SnapTrimQueueLimit = 2,
    };

    private static readonly string[] ComparedDocuments = ["pg_status", "io_rate", "osd_pool_stats", "stats_status", "pg_ready", "df"];

    private readonly BusyCluster _cluster = new(Osds, pgs: 0);
    private readonly List<PgStat> _expected = [];
    private readonly Dictionary<int, StoreStatfs> _usage = [];
    private int _down = -1;

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Incremental_results_equal_recomputed_ones(int seed)
    {
        var random = new Random(seed);
        List<(PgMapSnapshot Map, PgStat[] Pgs)> kept = [];
        PgEvaluation? evaluation = null;
        for (var step = 0; step < 120; step++)
        {
            var isBusy = step % 30 < 15;
            if (step == 0 || (isBusy && random.Next(6) == 0))
            {
                ChangeMap(random);
            }

            for (var reports = isBusy ? random.Next(4) : 0; reports > 0; reports--)
            {
                Report(random, isRecovery: false);
            }

            if (step % 60 == 14)
            {
                Report(random, isRecovery: true);
            }

            var map = _cluster.Tick(seconds: random.Next(-3, 30));
            evaluation = PgEvaluation.Of(map, Release.Tentacle, Options, _cluster.Now, evaluation);
            CheckPgs(_expected, map);
            CheckSums(map);
            CheckEvaluation(map, evaluation);
            CheckDocuments(map);
            if (random.Next(8) == 0)
            {
                kept.Add((_cluster.Documents.Map, [.. _expected]));
            }
        }

        Assert.All(kept, static snapshot => CheckPgs(snapshot.Pgs, snapshot.Map));
    }

    private void ChangeMap(Random random)
    {
        var count = random.Next(1, MaxPgs);
        _down = random.Next(-Osds, Osds);
        var map = BusyCluster.Map(Osds, count, _down);
        _cluster.Collector.Follow(map, _cluster.Now);

        var unknown = PgMap.Restore(map, new PgMapImage()).Pools[0].Pgs[0];
        var resized = _expected.Concat(Enumerable.Repeat(unknown, count)).Take(count).ToArray();
        _expected.Clear();
        foreach (var pg in resized)
        {
            var becomesStale = _down >= 0 && pg.ActingPrimary == _down && !pg.State.HasFlag(PgState.Stale);
            _expected.Add(becomesStale ? pg with { State = pg.State | PgState.Stale, LastUnstale = _cluster.Now } : pg);
        }
    }

    /// <param name="isRecovery">All PGs become healthy.</param>
    private void Report(Random random, bool isRecovery)
    {
        var osd = isRecovery ? (_down + Osds + 1) % Osds : random.Next(Osds);
        var pgs = new Dictionary<PgId, PgStat>();
        foreach (var seed in Enumerable.Range(0, _expected.Count).Where(_ => isRecovery || random.Next(30) == 0))
        {
            var known = _expected[seed];
            var pg = isRecovery ? _cluster.Healthy(osd) with { ReportedEpoch = known.ReportedEpoch + 1 } : Change(random, known, osd);
            pgs[new PgId(BusyCluster.Pool, (uint)seed)] = pg;
            var isOlder = (pg.ReportedEpoch, pg.ReportedSequence).CompareTo((known.ReportedEpoch, known.ReportedSequence)) < 0;
            _expected[seed] = osd == _down || pg.ActingPrimary != osd || isOlder ? known : pg;
        }

        var usage = StoreStatfs.Zero with { Total = (ulong)random.Next(3), Allocated = random.Next(3) };
        if (osd != _down)
        {
            _usage[osd] = usage;
        }

        var report = new MPGStats { PgStats = pgs, Pools = new Dictionary<long, StoreStatfs> { [BusyCluster.Pool] = usage } };
        _cluster.Send(osd, MessageCodec.EncodeFront(report));
    }

    private PgStat Change(Random random, PgStat known, int osd)
    {
        int[] SomeOsds() => [.. Enumerable.Range(0, random.Next(4)).Select(_ => random.Next(Osds))];
        var pg = known with
        {
            ActingPrimary = random.Next(10) == 0 ? known.ActingPrimary : osd,
            ReportedSequence = (ulong)Math.Max(0, (long)known.ReportedSequence + random.Next(-1, 5)),
            LastFresh = _cluster.Now,
            LogSize = random.Next(3),
            Stats = ObjectStatSum.Of(((ObjectStat)random.Next(random.Next(ObjectStatSum.Count + 1)), random.Next(-5, 1000))),
        };
        return random.Next(10) switch
        {
            0 => pg with { State = (PgState)random.Next(1, 1 << 20), LastActive = _cluster.Now },
            1 => pg with { Up = SomeOsds(), Acting = SomeOsds(), BlockedBy = SomeOsds() },
            2 => pg with { LastScrubStamp = _cluster.Now, SnapTrimQueueLength = (uint)random.Next(4) },
            3 => pg with { PurgedSnaps = [new SnapInterval((ulong)random.Next(4), 6)] },
            4 => pg with { ObjectLocations = [new PgLocation([new PgShard(random.Next(2), 0)], random.Next(2))] },
            5 => pg with { StructVersion = (byte)random.Next(PgStat.PacificVersion, PgStat.TentacleVersion + 1) },
            _ => pg,
        };
    }

    private static void CheckPgs(IReadOnlyList<PgStat> expected, PgMapSnapshot map)
    {
        WireWriter wanted = new(), found = new();
        wanted.WriteList(expected);
        found.WriteList(map.Pools[0].Pgs);
        Assert.True(wanted.Written.SequenceEqual(found.Written), $"the PGs of version {map.Version} differ");
        for (var osd = 0; osd < Osds; osd++)
        {
            var held = Enumerable.Range(0, expected.Count).Where(i => expected[i].Up.Contains(osd) || expected[i].Acting.Contains(osd));
            Assert.True(held.SequenceEqual(map.PgsOf(osd).Select(static id => (int)id.Seed)), $"version {map.Version}, osd.{osd}");
        }
    }

    private void CheckSums(PgMapSnapshot map)
    {
        Assert.Equal(_expected.Aggregate(ObjectStatSum.Zero, static (sum, pg) => sum.Add(pg.Stats)), map.Sum.Stats);
        Assert.Equal(_expected.Sum(static pg => pg.LogSize), map.Sum.LogSize);
        Assert.Equal(_expected.Sum(static pg => pg.Acting.Count), map.Sum.Acting);
        Assert.Equal(_expected.CountBy(static pg => pg.State).OrderBy(static pair => pair.Key).ToArray(), map.Pools[0].ByState.ToArray());
        Assert.Equal(_usage.Values.Aggregate(StoreStatfs.Zero, static (sum, used) => sum.Add(used)), map.Pools[0].Sum.StoreStats);

        var purged = _expected.Select(static pg => SnapsIn(pg.PurgedSnaps)).Aggregate(static (all, next) => [.. all.Intersect(next)]);
        Assert.Equal(map.UnknownPgCount > 0 ? [] : purged, SnapsIn(map.PurgedSnaps.GetValueOrDefault(BusyCluster.Pool, [])));

        static int[] SnapsIn(IEnumerable<SnapInterval> intervals) =>
            [.. intervals.SelectMany(static interval => Enumerable.Range((int)interval.Start, (int)interval.Length))];
    }

    private void CheckEvaluation(PgMapSnapshot map, PgEvaluation cached)
    {
        var fresh = PgEvaluation.Of(map, Release.Tentacle, Options, _cluster.Now);
        Assert.Equal(Texts(fresh.Checks), Texts(cached.Checks));
        Assert.Equal(WithoutStamps(fresh), WithoutStamps(cached));

        var overdue = _expected.Count(pg => pg.LastScrubStamp.Seconds + ScrubSeconds < _cluster.Now.Seconds);
        var stuckSince = _cluster.Now.Seconds - Options.StuckThreshold.TotalSeconds;
        var undersized = _expected.Count(pg => pg.State.HasFlag(PgState.Undersized) && pg.LastFullsized.Seconds < stuckSince);
        Assert.Equal(overdue, CountOf("PG_NOT_SCRUBBED"));
        Assert.Equal(_expected.Count(static pg => pg.State.HasFlag(PgState.Degraded)) + undersized, CountOf("PG_DEGRADED"));
        Assert.Equal(_expected.Count(static pg => pg.SnapTrimQueueLength >= Options.SnapTrimQueueLimit), CountOf("PG_SLOW_SNAP_TRIMMING"));

        long CountOf(string code) => cached.Checks.GetValueOrDefault(code)?.Count ?? 0;

        static string Texts(IReadOnlyDictionary<string, HealthCheck> checks) =>
            string.Join('\n', checks.Values.SelectMany(static check => check.Detail.Prepend(check.Summary)));
    }

    private static string WithoutStamps(PgEvaluation evaluation)
    {
        var digest = new WireReader(evaluation.Digest).Read<PgMapDigest>();
        if (digest.PoolSumDelta.Stats == ObjectStatSum.Zero)
        {
            var none = new PgMapDigest();
            digest = digest with { PoolDeltas = none.PoolDeltas, PoolDeltaDurations = none.PoolDeltaDurations, DeltaDuration = UTime.Zero };
        }

        return Convert.ToHexString(WireWriter.Encode(digest));
    }

    private void CheckDocuments(PgMapSnapshot map)
    {
        var fresh = new PgDocumentSource(static () => Release.Pacific, TimeProvider.System) { Map = map };
        foreach (var name in ComparedDocuments)
        {
            Assert.True(fresh.Find(name)!.Json.Span.SequenceEqual(_cluster.Documents.Find(name)!.Json.Span), $"{name} of {map.Version}");
        }
    }
}
