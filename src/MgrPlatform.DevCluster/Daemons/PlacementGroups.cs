using MgrPlatform.DevCluster.Model;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Daemons;

/// <summary>The data of this process's recorded OSDs, by PG. A PG keeps its state when its primary changes. Thread-safe.</summary>
public sealed class PlacementGroups(RecordedStorage recorded, TimeProvider time)
{
    private const ulong Capacity = 1UL << 30; // What the recorded OSDs had.
    private const ulong Overhead = 4UL << 20;

    private readonly Lock _gate = new();
    private readonly Dictionary<PgId, PlacementGroup> _pgs = [];
    private Dictionary<PgId, PgPlacement> _places = [];
    private OsdMap? _map;

    /// <inheritdoc cref="RecordedDaemonOptions.TestClock"/>
    public Func<DateTimeOffset>? TestClock { get; init; }

    /// <inheritdoc cref="PlacementGroup.RequestScrub"/>
    internal void RequestScrub(PgId id, ScrubKind kind)
    {
        lock (_gate)
        {
            _pgs.GetValueOrDefault(id)?.RequestScrub(kind);
        }
    }

    /// <summary>The PGs of pools that are being created and whose primary is this OSD.</summary>
    internal IReadOnlyList<PgId> Creating(int osd, OsdMap map)
    {
        lock (_gate)
        {
            Place(map);
            return [.. _places.Where(place => place.Value.ActingPrimary == osd
                && (_map!.Client.Pools[place.Key.Pool].Flags & PoolFlags.Creating) != 0).Select(static place => place.Key)];
        }
    }

    /// <summary>An OSD's report of its own statistics and of the PGs whose primary it is.</summary>
    internal MPGStats Report(int osd, OsdMap map, bool isHeld)
    {
        lock (_gate)
        {
            Place(map);
            var now = time.GetUtcNow();
            Dictionary<PgId, PgStat> stats = [];
            var held = 0u;
            SortedDictionary<long, ulong> stored = [];
            foreach (var (id, place) in _places)
            {
                var pool = _map!.Client.Pools[id.Pool];
                if (place.ActingPrimary == osd)
                {
                    stats[id] = Find(id, pool, now).Report(place, pool, _map, now, isHeld);
                }

                stored.TryAdd(id.Pool, 0UL); // Otherwise the manager would keep counting data that has moved away.
                if (place.Acting.Contains(osd))
                {
                    held++;
                    var bytes = Find(id, pool, now).Bytes / PgEstimates.DataShardsOf(_map, pool);
                    stored[id.Pool] = stored.GetValueOrDefault(id.Pool) + (ulong)bytes;
                }
            }

            return new MPGStats
            {
                Fsid = _map!.Client.Fsid,
                Epoch = _map.Epoch,
                PgStats = stats,
                OsdStat = Describe(osd, _map, held, stored.Values.Aggregate(0UL, static (sum, each) => sum + each)),
                Pools = stored.ToDictionary(static pool => pool.Key, static pool => Filled(pool.Value)),
            };
        }
    }

    private static OsdStat Describe(int osd, OsdMap map, uint held, ulong stored)
    {
        var used = Math.Min(Capacity, stored + Overhead);
        return new OsdStat
        {
            Kb = (long)(Capacity / 1024),
            KbUsed = (long)(used / 1024),
            KbAvailable = (long)((Capacity - used) / 1024),
            KbUsedData = (long)(stored / 1024),
            KbUsedMeta = (long)(Overhead / 1024),
            HeartbeatPeers = [.. Enumerable.Range(0, map.Client.MaxOsd).Where(other => other != osd && map.IsUp(other))],
            Performance = new ObjectStorePerformance(ObjectStorePerformance.MillisecondsVersion, 0, 0),
            PgCount = held,
            OsdCount = 1,
            PerPoolOsdCount = 1,
            Statfs = Filled(stored) with { Total = Capacity, Available = Capacity - used, InternalMetadata = (long)Overhead },
        };
    }

    private static StoreStatfs Filled(ulong stored) => StoreStatfs.Zero with { Allocated = (long)stored, DataStored = (long)stored };

    /// <summary>Places all PGs by the newest map that any OSD has.</summary>
    private void Place(OsdMap map)
    {
        if (_map is not null && map.Epoch <= _map.Epoch)
        {
            return;
        }

        var mapper = new PgMapper(map);
        _map = map;
        _places = map.Client.Pools
            .SelectMany(static pool => Enumerable.Range(0, (int)pool.Value.PgCount).Select(seed => new PgId(pool.Key, (uint)seed)))
            .ToDictionary(static id => id, mapper.Map);
        foreach (var gone in _pgs.Keys.Where(id => !_places.ContainsKey(id)).ToList())
        {
            _pgs.Remove(gone);
        }
    }

    private PlacementGroup Find(PgId id, PgPool pool, DateTimeOffset now)
    {
        if (!_pgs.TryGetValue(id, out var pg))
        {
            var name = _map!.Client.PoolNames.GetValueOrDefault(id.Pool, "");
            var rate = recorded.RateOf(name);
            var share = 1.0 / Math.Max(1, pool.PgCount);
            pg = new PlacementGroup(
                recorded.Pg(name, id.Seed),
                new ClientRate(rate.Reads * share, rate.ReadKb * share, rate.Writes * share, rate.WriteKb * share),
                _map.Epoch,
                now,
                TestClock);
            _pgs[id] = pg;
        }

        return pg;
    }
}
