using MgrPlatform.DevCluster.Recording;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>Builds what the simulated OSDs report: a real OSD's counters, and every PG from its primary, clean and being written.</summary>
internal sealed class OsdReports
{
    private const int HeartbeatPeers = 10;
    private const long PgBytes = 4L << 30;
    private const ulong Capacity = 8UL << 40;
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);
    private static readonly PingTimes Ping = new([900, 900, 900], [800, 800, 800], [1000, 1000, 1000], 900);

    private readonly OsdMap _map;
    private readonly ILookup<int, (PgId Id, PgPlacement Placement)> _byPrimary;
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
        _byPrimary = pgs.ToLookup(static pg => pg.Placement.ActingPrimary);
        _copies = new int[map.Client.MaxOsd];
        foreach (var osd in pgs.SelectMany(static pg => pg.Placement.Acting))
        {
            _copies[osd]++;
        }
    }

    public IReadOnlyList<(PgId Id, PgPlacement Placement)> Pgs { get; }

    /// <summary>The first round declares the counters.</summary>
    public static MMgrReport Counters(uint threshold, int round)
    {
        var counters = CounterRecording.Of("osd", "0")
            .Where(counter => counter.Type.Priority >= threshold)
            .OrderBy(static counter => counter.Type.Path, StringComparer.Ordinal)
            .Select(counter => counter.After(Period * round))
            .ToList();
        PerfCounterType[] types = [.. counters.Select(static counter => counter.Type)];
        var values = counters.Select(static now => new PerfCounterValue((ulong)now.Value, (ulong)now.Count, (ulong)now.Count));
        return new MMgrReport { Declared = round == 0 ? types : [], Packed = PerfCounterSession.Pack(types, [.. values]) };
    }

    public MPGStats Statistics(int osd, int round)
    {
        var template = Pg(round);
        var pgs = new Dictionary<PgId, PgStat>();
        foreach (var (id, placement) in _byPrimary[osd])
        {
            pgs[id] = template with { Up = placement.Up, UpPrimary = osd, Acting = placement.Acting, ActingPrimary = osd };
        }

        var stored = _copies[osd] * PgBytes;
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

    private OsdStat Osd(int osd, int round, long stored)
    {
        int[] peers = [.. Enumerable.Range(osd + 1, HeartbeatPeers).Select(peer => peer % _copies.Length).Order()];
        var upFrom = _map.Daemons.Infos[osd].UpFrom;
        var available = Capacity - (ulong)stored;
        return new OsdStat
        {
            OsdCount = 1,
            PerPoolOsdCount = 1,
            UpFrom = upFrom,
            Sequence = ((ulong)upFrom << 32) + (ulong)round,
            PgCount = (uint)_copies[osd],
            HeartbeatPeers = peers,
            Pings = [.. peers.Select(static peer => new OsdPing(peer, 1, Ping, Ping))],
            Statfs = StoreStatfs.Zero with { Total = Capacity, Available = available, Allocated = stored, DataStored = stored },
        };
    }

    private PgStat Pg(int round)
    {
        var now = UTime.From(DateTimeOffset.UtcNow);
        var scrubbed = _map.Client.Modified;
        return new PgStat
        {
            State = PgState.Active | PgState.Clean,
            ReportedEpoch = _map.Epoch,
            ReportedSequence = (ulong)round + 1,
            LastEpochClean = _map.Epoch,
            LastFresh = now,
            LastUnstale = now,
            LastActive = now,
            LastPeered = now,
            LastClean = now,
            LastFullsized = now,
            LastUndegraded = now,
            LastScrubStamp = scrubbed,
            LastDeepScrubStamp = scrubbed,
            LogSize = 3000,
            Stats = ObjectStatSum.Of(
                (ObjectStat.Objects, 1024),
                (ObjectStat.ObjectCopies, 3072),
                (ObjectStat.Bytes, PgBytes),
                (ObjectStat.Writes, 50 * round),
                (ObjectStat.WriteKb, 3200 * round)),
        };
    }
}
