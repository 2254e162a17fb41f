using System.Collections.ObjectModel;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// The PGs that no OSD has reported as created yet. A PG is first <em>queued</em>, and <em>ordered</em> from its primary when fewer than
/// <c>mon_osd_max_creating_pgs</c> others are. Stored beside the map.
/// </summary>
internal sealed class PgCreations
{
    private const byte HistoryVersion = 2;

    // Who reads version 1 alone leaves out the histories, and can lead a quorum that others have joined already.
    private const byte OldestReader = 1;

    // A pool's queue is stored as an order of its first queued PG for this epoch. Releases without a queue keep such an order but never
    // send it, so the pool stays in the state 'creating' until a newer monitor leads.
    private const uint QueuedEpoch = uint.MaxValue;

    private SortedDictionary<PgId, PgCreation> _pgs = [];
    private Dictionary<long, int> _ordersByPool = [];

    // By pool, its first PG that is not ordered yet. All later ones are queued too, because pg_num is fixed while a pool is created.
    private SortedDictionary<long, uint> _queues = [];

    /// <summary>By group the epoch and time of its order.</summary>
    public IReadOnlyDictionary<PgId, PgCreation> Pgs => _pgs;

    /// <summary>The groups whose OSDs have changed since they were ordered; of all others the order says enough.</summary>
    public IReadOnlyDictionary<PgId, CreatingPg> Histories { get; private set; } = ReadOnlyDictionary<PgId, CreatingPg>.Empty;

    /// <summary>The epoch that <see cref="Histories"/> reach to; 0 when a release wrote this that kept none.</summary>
    public uint HistoryEpoch { get; private set; }

    /// <summary>Asked before groups are ordered, by <see cref="PgLimits"/>: how many an OSD may have, as configured now.</summary>
    public Func<uint> MaxPerOsd { get; set; } = static () => MonitorKeys.MaxPgPerOsd.Default;

    public bool HasQueued => _queues.Count > 0;

    public int CountOrders(long pool) => _ordersByPool.GetValueOrDefault(pool);

    public bool HasOrders(long pool) => CountOrders(pool) > 0;

    public bool HasAny(long pool) => HasOrders(pool) || _queues.ContainsKey(pool);

    /// <summary>Whether the PG is ordered or queued.</summary>
    public bool Contains(PgId group) =>
        _pgs.ContainsKey(group) || (_queues.TryGetValue(group.Pool, out var first) && group.Seed >= first);

    /// <summary>Queues all PGs of a new pool.</summary>
    public void Enqueue(long pool) => _queues[pool] = 0;

    /// <summary>Orders queued PGs in the next epoch until <paramref name="max"/> are ordered, those of older pools first.</summary>
    public void OrderQueued(PendingOsdMap map, int max)
    {
        foreach (var (id, first) in _queues.ToList())
        {
            _queues.Remove(id);
            if (map.FindPool(id) is not { } pool)
            {
                continue;
            }

            var end = (uint)Math.Min(pool.PgCount, first + (long)Math.Max(0, max - _pgs.Count));
            Order(id, first, end, new PgCreation(map.Epoch, pool.CreateTime));
            if (end < pool.PgCount)
            {
                _queues[id] = end;
            }
        }
    }

    public void Order(long pool, uint first, uint end, PgCreation creation)
    {
        var before = _pgs.Count;
        for (var seed = first; seed < end; seed++)
        {
            _pgs[new PgId(pool, seed)] = creation;
        }

        _ordersByPool[pool] = CountOrders(pool) + _pgs.Count - before;
    }

    /// <summary>False when it was not waited for.</summary>
    public bool Created(PgId group)
    {
        if (!_pgs.Remove(group))
        {
            return false;
        }

        _ordersByPool[group.Pool]--;
        return true;
    }

    public void Forget(long pool)
    {
        _queues.Remove(pool);
        _ordersByPool.Remove(pool);
        foreach (var group in _pgs.Keys.Where(group => group.Pool == pool).ToList())
        {
            _pgs.Remove(group);
        }
    }

    /// <summary>What is known of the groups by now, for the next time that this is stored.</summary>
    public void Note(uint epoch, IReadOnlyDictionary<PgId, CreatingPg> groups)
    {
        HistoryEpoch = epoch;
        Histories = groups.Where(static pair => !pair.Value.PastIntervals.IsEmpty).ToDictionary();
    }

    public PgCreations Copy() => new()
    {
        Histories = Histories,
        HistoryEpoch = HistoryEpoch,
        MaxPerOsd = MaxPerOsd,
        _pgs = new(_pgs),
        _ordersByPool = new(_ordersByPool),
        _queues = new(_queues),
    };

    public static PgCreations Decode(ref WireReader reader)
    {
        var creations = new PgCreations();
        var scope = reader.BeginStruct(HistoryVersion);
        foreach (var (group, creation) in reader.ReadMap(Codecs.Of<PgId>(), Codecs.Of<PgCreation>()))
        {
            if (creation.Epoch == QueuedEpoch)
            {
                creations._queues[group.Pool] = group.Seed;
            }
            else
            {
                creations.Order(group.Pool, group.Seed, group.Seed + 1, creation);
            }
        }

        if (scope.Version >= HistoryVersion)
        {
            creations.HistoryEpoch = reader.ReadUInt32();
            creations.Histories = reader.ReadMap(Codecs.Of<PgId>(), Codecs.Of<CreatingPg>());
        }

        reader.EndStruct(scope);
        return creations;
    }

    public byte[] Encode()
    {
        var writer = new WireWriter();
        var scope = writer.BeginStruct(HistoryVersion, OldestReader);
        var orders = new OrderedDictionary<PgId, PgCreation>(_pgs);
        foreach (var (pool, first) in _queues)
        {
            orders[new PgId(pool, first)] = new PgCreation(QueuedEpoch, UTime.Zero);
        }

        writer.WriteMap(orders, Codecs.Of<PgId>(), Codecs.Of<PgCreation>());

        // Without groups the same bytes each time: nothing is to be stored then.
        writer.WriteUInt32(_pgs.Count > 0 ? HistoryEpoch : 0);
        var histories = _pgs.Keys.Where(Histories.ContainsKey).ToDictionary(static group => group, group => Histories[group]);
        writer.WriteMap(histories, Codecs.Of<PgId>(), Codecs.Of<CreatingPg>());
        writer.EndStruct(scope);
        return writer.ToArray();
    }
}
