using System.Collections.ObjectModel;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// The PGs that no OSD has reported as created yet, stored outside the OSD map. A new PG is first <em>queued</em>. It becomes
/// <em>ordered</em>, which means that its primary is asked to create it, when fewer than <c>mon_osd_max_creating_pgs</c> PGs are
/// ordered.
/// </summary>
internal sealed class PgCreations
{
    private const byte HistoryVersion = 2;

    // A monitor that knows only version 1 skips the histories, so it can still lead a quorum with newer monitors.
    private const byte OldestReader = 1;

    // A pool's queue is stored as an order for its first queued PG, with this value as the epoch. Releases without queues keep
    // such an order but never send it, so the pool stays in the state 'creating' until a newer monitor leads.
    private const uint QueuedEpoch = uint.MaxValue;

    private SortedDictionary<PgId, PgCreation> _pgs = [];
    private Dictionary<long, int> _ordersByPool = [];

    // The first queued PG of each pool. All later PGs are queued too, because pg_num cannot change while a pool is being created.
    private SortedDictionary<long, uint> _queues = [];

    /// <summary>The ordered PGs, each with the epoch and time of its order.</summary>
    public IReadOnlyDictionary<PgId, PgCreation> Pgs => _pgs;

    /// <summary>The histories of the PGs that have past intervals. Any other PG's history can be derived from its order.</summary>
    public IReadOnlyDictionary<PgId, CreatingPg> Histories { get; private set; } = ReadOnlyDictionary<PgId, CreatingPg>.Empty;

    /// <summary>The epoch up to which <see cref="Histories"/> is complete; 0 if the store has no histories.</summary>
    public uint HistoryEpoch { get; private set; }

    /// <summary>Returns the current <c>mon_max_pg_per_osd</c>, for <see cref="PgLimits"/>.</summary>
    public Func<uint> MaxPerOsd { get; set; } = static () => MonitorKeys.MaxPgPerOsd.Default;

    public bool HasQueued => _queues.Count > 0;

    public int CountOrders(long pool) => _ordersByPool.GetValueOrDefault(pool);

    public bool HasOrders(long pool) => CountOrders(pool) > 0;

    public bool HasAny(long pool) => HasOrders(pool) || _queues.ContainsKey(pool);

    /// <summary>Whether the PG is ordered or queued.</summary>
    public bool Contains(PgId pg) =>
        _pgs.ContainsKey(pg) || (_queues.TryGetValue(pg.Pool, out var first) && pg.Seed >= first);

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

    /// <summary>Removes the order of a PG that an OSD has created. Returns false if the PG had no order.</summary>
    public bool MarkCreated(PgId pg)
    {
        if (!_pgs.Remove(pg))
        {
            return false;
        }

        _ordersByPool[pg.Pool]--;
        return true;
    }

    public void Forget(long pool)
    {
        _queues.Remove(pool);
        _ordersByPool.Remove(pool);
        foreach (var pg in _pgs.Keys.Where(pg => pg.Pool == pool).ToList())
        {
            _pgs.Remove(pg);
        }
    }

    /// <summary>Records the PGs' histories as of an epoch, so that the next <see cref="Encode"/> includes them.</summary>
    public void SetHistories(uint epoch, IReadOnlyDictionary<PgId, CreatingPg> pgs)
    {
        HistoryEpoch = epoch;
        Histories = pgs.Where(static pair => !pair.Value.PastIntervals.IsEmpty).ToDictionary();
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
        foreach (var (pg, creation) in reader.ReadMap(Codecs.Of<PgId>(), Codecs.Of<PgCreation>()))
        {
            if (creation.Epoch == QueuedEpoch)
            {
                creations._queues[pg.Pool] = pg.Seed;
            }
            else
            {
                creations.Order(pg.Pool, pg.Seed, pg.Seed + 1, creation);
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

        // Without orders, write a constant epoch. The bytes then stay the same, and the key need not be rewritten in every epoch.
        writer.WriteUInt32(_pgs.Count > 0 ? HistoryEpoch : 0);
        var histories = _pgs.Keys.Where(Histories.ContainsKey).ToDictionary(static pg => pg, pg => Histories[pg]);
        writer.WriteMap(histories, Codecs.Of<PgId>(), Codecs.Of<CreatingPg>());
        writer.EndStruct(scope);
        return writer.ToArray();
    }
}
