using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Finds the oldest OSD map that must be kept, from the OSDs' beacons. Peering needs every epoch since a PG was last clean. Without
/// them, an OSD that returns cannot know that others accepted writes meanwhile, and it serves its old data.
/// <para>A PG or an OSD without a report counts as epoch 0. Reports are lower bounds, so they stay valid after an election.</para>
/// </summary>
internal sealed class TrimFloor
{
    private readonly Dictionary<long, uint[]> _lastCleanByPool = [];
    private readonly Dictionary<int, ulong> _epochByOsd = [];

    public void Record(OsdMap map, int osd, MOSDBeacon beacon)
    {
        _epochByOsd[osd] = Math.Min(beacon.PaxosVersion, map.Epoch);
        var lastClean = Math.Min(beacon.MinLastEpochClean, map.Epoch);
        foreach (var pg in beacon.Pgs)
        {
            if (!map.Client.Pools.TryGetValue(pg.Pool, out var pool) || pg.Seed >= pool.PgCount)
            {
                continue;
            }

            if (!_lastCleanByPool.TryGetValue(pg.Pool, out var epochs))
            {
                _lastCleanByPool[pg.Pool] = epochs = new uint[pool.PgCount];
            }

            epochs[pg.Seed] = Math.Max(epochs[pg.Seed], lastClean);
        }
    }

    /// <summary>Follows splits, merges and removed pools. Must be called with each map before it is passed to another method.</summary>
    public void OnNewMap(OsdMap map)
    {
        foreach (var id in _lastCleanByPool.Keys.ToList())
        {
            if (map.Client.Pools.TryGetValue(id, out var pool))
            {
                var epochs = _lastCleanByPool[id];
                Array.Resize(ref epochs, (int)pool.PgCount);
                _lastCleanByPool[id] = epochs;
            }
            else
            {
                _lastCleanByPool.Remove(id);
            }
        }
    }

    public ulong OldestNeeded(OsdMap map)
    {
        ulong oldest = map.Epoch;
        foreach (var pool in map.Client.Pools.Keys)
        {
            oldest = Math.Min(oldest, LastCleanOf(pool));
        }

        for (var osd = 0; osd < map.Client.MaxOsd; osd++)
        {
            if (NeedsMaps(map, osd))
            {
                oldest = Math.Min(oldest, _epochByOsd.GetValueOrDefault(osd));
            }
        }

        return oldest;
    }

    public CleanEpochs Describe(OsdMap map)
    {
        var osds = Enumerable.Range(0, map.Client.MaxOsd).Where(osd => NeedsMaps(map, osd));
        return new CleanEpochs(
            OldestNeeded(map),
            map.Client.Pools.Keys.ToDictionary(static pool => pool, LastCleanOf),
            osds.ToDictionary(static osd => osd, osd => _epochByOsd.GetValueOrDefault(osd)));
    }

    // An OSD that is down but in is expected back, unless it has no disk with an old map.
    private static bool NeedsMaps(OsdMap map, int osd) =>
        map.IsUp(osd) || (map.IsIn(osd) && map.Daemons.Infos[osd].UpFrom > 0 && !map.StateOf(osd).HasFlag(OsdState.Destroyed));

    private uint LastCleanOf(long pool) => _lastCleanByPool.TryGetValue(pool, out var epochs) ? epochs.Min() : 0;
}
