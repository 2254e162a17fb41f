using MgrPlatform.DevCluster.Recording;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>Builds what the simulated OSDs report: a real OSD's counters, and every PG from its primary, clean and being written.</summary>
/// <remarks>As in a busy cluster, PGs differ from each other, and their versions, sizes and I/O counts change in every report.</remarks>
internal sealed class OsdReports
{
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private const int SlicesPerRound = 50;
    private const int HeartbeatPeers = 10;
    private const long PgBytes = 4L << 30;
    private const long ObjectBytes = 4L << 20;
    private const ulong Capacity = 8UL << 40;

    private readonly OsdMap _map;
    private readonly ILookup<int, (PgId Id, PgStat Stat)> _byPrimary;
    private readonly int[] _copies;

    public OsdReports(OsdMap map)
    {
        _map = map;
        var mapper = new PgMapper(map);
        List<(PgId Id, PgPlacement Placement)> pgs = [];
        foreach (var (poolId, pool) in map.Client.Pools)
        {
            var ids = Enumerable.Range(0, (int)pool.PgCount).Select(seed => new PgId(poolId, (uint)seed));
            pgs.AddRange(ids.Select(id => (id, mapper.Map(id))));
        }

        Pgs = pgs;
        _byPrimary = pgs.ToLookup(static pg => pg.Placement.ActingPrimary, pg => (pg.Id, InitialStat(pg.Id, pg.Placement)));
        _copies = new int[map.Client.MaxOsd];
        foreach (var osd in pgs.SelectMany(static pg => pg.Placement.Acting))
        {
            _copies[osd]++;
        }
    }

    public IReadOnlyList<(PgId Id, PgPlacement Placement)> Pgs { get; }

    /// <summary>Sends each OSD's counters and PGs once. Real OSDs are not in step, so the reports are spread over the period.</summary>
    /// <param name="threshold">The lowest priority of a counter that the manager wants.</param>
    public async Task SendRoundAsync(uint threshold, int round, Action<int, Message> send, int minCounters = 0)
    {
        var counters = Counters(threshold, round, minCounters);
        using var timer = new PeriodicTimer(Period / SlicesPerRound);
        foreach (var slice in Enumerable.Range(0, _copies.Length).Chunk(_copies.Length / SlicesPerRound))
        {
            foreach (var osd in slice)
            {
                send(osd, counters with { DaemonName = $"{osd}" });
                send(osd, Statistics(osd, round));
            }

            await timer.WaitForNextTickAsync();
        }
    }

    /// <summary>The first round declares the counters.</summary>
    /// <param name="minCounters">Renamed copies of the recorded counters fill the report up to this number.</param>
    public static MMgrReport Counters(uint threshold, int round, int minCounters)
    {
        var recorded = CounterRecording.Of("osd", "0").Where(counter => counter.Type.Priority >= threshold).ToList();
        var copies = Enumerable.Range(0, Math.Max(0, minCounters - recorded.Count))
            .Select(index => recorded[index % recorded.Count])
            .Select(static (counter, index) => counter with { Type = counter.Type with { Path = $"osd.counter_{index:000}" } });
        var counters = recorded.Concat(copies)
            .OrderBy(static counter => counter.Type.Path, StringComparer.Ordinal)
            .Select(counter => counter.After(Period * round))
            .ToList();
        PerfCounterType[] types = [.. counters.Select(static counter => counter.Type)];
        var values = counters.Select(static now => new PerfCounterValue((ulong)now.Value, (ulong)now.Count, (ulong)now.Count));
        return new MMgrReport { Declared = round == 0 ? types : [], Packed = PerfCounterSession.Pack(types, [.. values]) };
    }

    public MPGStats Statistics(int osd, int round)
    {
        var pgs = new Dictionary<PgId, PgStat>();
        foreach (var (id, initial) in _byPrimary[osd])
        {
            pgs[id] = AfterWrites(id, initial, round);
        }

        var stored = _copies[osd] * (PgBytes + (round * ObjectBytes));
        var perPool = stored / _map.Client.Pools.Count;
        var poolUsage = StoreStatfs.Zero with { Allocated = perPool, DataStored = perPool };
        return new MPGStats
        {
            Fsid = _map.Client.Fsid,
            Epoch = _map.Epoch,
            OsdStat = Osd(osd, round, stored),
            PgStats = pgs,
            Pools = _map.Client.Pools.Keys.ToDictionary(static pool => pool, _ => poolUsage),
        };
    }

    private static OsdPing Ping(int peer, uint time)
    {
        var average = 800 + ((time + (uint)peer) % 199);
        var times = new PingTimes([average, 900, 900], [800, 800, 800], [1000, 1000, 1000], average);
        return new OsdPing(peer, time, times, times);
    }

    private static PgStat AfterWrites(PgId id, PgStat initial, int round)
    {
        var now = UTime.From(DateTimeOffset.UtcNow);
        var writes = 100_000 + id.Seed + ((20L + (id.Seed % 61)) * round);
        var objects = (PgBytes / ObjectBytes) - 50 + (id.Seed % 101) + round;
        var logSize = 3000 + (writes % 100);
        var logStart = new EVersion((ulong)(writes - logSize), initial.ReportedEpoch);
        return initial with
        {
            Version = new EVersion((ulong)writes, initial.ReportedEpoch),
            ReportedSequence = 3 * (ulong)writes,
            LastFresh = now,
            LastUnstale = now,
            LastActive = now,
            LastPeered = now,
            LastClean = now,
            LastFullsized = now,
            LastUndegraded = now,
            LogStart = logStart,
            OndiskLogStart = logStart,
            LogSize = logSize,
            OndiskLogSize = logSize,
            Stats = ObjectStatSum.Of(
                (ObjectStat.Objects, objects),
                (ObjectStat.ObjectsDirty, objects),
                (ObjectStat.ObjectCopies, 3 * objects),
                (ObjectStat.Bytes, objects * ObjectBytes),
                (ObjectStat.Reads, 2 * writes),
                (ObjectStat.ReadKb, 128 * writes),
                (ObjectStat.Writes, writes),
                (ObjectStat.WriteKb, 64 * writes)),
        };
    }

    private OsdStat Osd(int osd, int round, long stored)
    {
        int[] peers = [.. Enumerable.Range(osd + 1, HeartbeatPeers).Select(peer => peer % _copies.Length).Order()];
        var upFrom = _map.Daemons.Infos[osd].UpFrom;
        var available = Capacity - (ulong)stored;
        var latency = (ulong)(1 + ((osd + round) % 20)) * 1_000_000;

        // An OSD updates its ping averages once a minute.
        var now = (uint)DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var pinged = now - ((now + (uint)osd) % 60);
        return new OsdStat
        {
            OsdCount = 1,
            PerPoolOsdCount = 1,
            UpFrom = upFrom,
            Sequence = ((ulong)upFrom << 32) + (ulong)round,
            PgCount = (uint)_copies[osd],
            HeartbeatPeers = peers,
            Pings = [.. peers.Select(peer => Ping(peer, pinged))],
            Performance = OsdStat.Zero.Performance with { CommitNanoseconds = latency, ApplyNanoseconds = latency },
            Statfs = StoreStatfs.Zero with { Total = Capacity, Available = available, Allocated = stored, DataStored = stored },
        };
    }

    private PgStat InitialStat(PgId id, PgPlacement placement)
    {
        var scrubbed = new UTime(_map.Client.Created.Seconds - id.Seed, 1000 * id.Seed);
        return new PgStat
        {
            State = PgState.Active | PgState.Clean,
            ReportedEpoch = _map.Epoch,
            LastEpochClean = _map.Epoch,
            Up = placement.Up,
            UpPrimary = placement.UpPrimary,
            Acting = placement.Acting,
            ActingPrimary = placement.ActingPrimary,
            LastChange = scrubbed,
            LastScrubStamp = scrubbed,
            LastDeepScrubStamp = scrubbed,
            LastCleanScrubStamp = scrubbed,
        };
    }
}
