using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd.ErasureCode;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Stores the orders to create PGs, and sends the committed ones to the primaries.</summary>
internal sealed class PgCreationOrders(OsdMapService service)
{
    private const string CreatingPrefix = "osd_pg_creating";
    private const string CreatingKey = "creating";

    // This many orders occur only if mon_osd_max_creating_pgs was raised, or if an older release ordered a whole pool at once.
    private const int ManyOrders = 4096;

    private static readonly Comparer<ShardedPgId> ByPg = Comparer<ShardedPgId>.Create(
        static (left, right) => left.Pg != right.Pg ? left.Pg.CompareTo(right.Pg) : left.Shard.CompareTo(right.Shard));

    private CreationHistories? _histories;
    private PgCreations _creations = new();
    private ILookup<int, KeyValuePair<PgId, CreatingPg>>? _byPrimary;

    public bool IsCreating => _creations.Pgs.Count > 0;

    /// <summary>
    /// Whether queued PGs could be ordered now, which needs a new epoch. This happens after the limit was raised, or after an
    /// older release was the leader.
    /// </summary>
    public bool IsQueueStalled => _creations.HasQueued && _creations.Pgs.Count < Options.MaxCreatingPgs;

    private MonitorContext Monitor => service.Context;

    private OsdMap Map => service.Map;

    private OsdMapOptions Options => service.Options;

    // Brings the histories up to the committed map. A create message must describe its PGs as of exactly the epoch that it
    // carries.
    public void UpdateCreationHistories()
    {
        _histories ??= new CreationHistories(
            epoch => service.FindMap(epoch),
            epoch => epoch >= service.FirstCommitted && epoch <= service.LastCommitted && service.GetVersion(epoch) is { } bytes
                ? StoreReading.Decode(service.Name, $"{epoch}", bytes, static (ref reader) => reader.Read<OsdMapIncremental>())
                : null);
        foreach (var pool in Map.Client.Pools.Keys.Where(pool => _creations.CountOrders(pool) >= ManyOrders))
        {
            service.Mapper.Compute(pool); // Later epochs then run CRUSH only for the PGs whose mapping can change.
        }

        _histories.Follow(service.Mapper, Map, _creations);
        _byPrimary = null;
        _creations.SetHistories(Map.Epoch, _histories.Pgs);
        _creations.MaxPerOsd = () => Options.MaxPgPerOsd;
    }

    public void UpdateCreations(MonitorSession session, SessionSubscription subscription)
    {
        if (session.Type != EntityType.Osd || session.Osd is not { } osd || !Map.IsUp(osd) || _histories is null)
        {
            return;
        }

        _byPrimary ??= _histories.Pgs.ToLookup(static pair => pair.Value.Placement.ActingPrimary);
        if (!_byPrimary.Contains(osd))
        {
            return;
        }

        // An OSD asks only for what is newer than its last update. That update may have come from an older monitor that omitted what 18.2
        // OSDs need, so a new subscriber is sent all its PGs again. An OSD ignores those it has already created.
        var isNew = subscription.Sent is null;
        var orders = new SortedDictionary<ShardedPgId, PgCreation>(ByPg);
        var histories = new SortedDictionary<ShardedPgId, (PgHistory History, PastIntervals PastIntervals)>(ByPg);
        foreach (var (pg, state) in _byPrimary[osd])
        {
            // When a PG's primary changes, the new primary is asked to create it. Pools whose PGs would crash the OSD are
            // skipped; older releases allowed such pools.
            if ((isNew || state.History.SamePrimarySince >= subscription.Next) && !ErasureCodeHealth.CrashesOsds(Map, pg.Pool))
            {
                var shard = new ShardedPgId(pg, ShardOf(pg, state.Placement));
                orders[shard] = state.Order;
                histories[shard] = (state.History, state.PastIntervals);
            }
        }

        if (orders.Count > 0)
        {
            subscription.Sent = Map.Epoch;
            Monitor.Deliver(session, subscription, new MOSDPGCreate2(Map.Epoch, orders, histories), service.LastCommitted);
        }
    }

    public void Load() =>
        _creations = Monitor.Store.Get(CreatingPrefix, CreatingKey) is { } bytes
            ? StoreReading.Decode(CreatingPrefix, CreatingKey, bytes, static (ref reader) => PgCreations.Decode(ref reader))
            : new PgCreations();

    public PgCreations CreatePending() => _creations.Copy();

    public void Encode(MonitorTransaction transaction, PgCreations pending)
    {
        var creating = pending.Encode();
        if (!creating.AsSpan().SequenceEqual(Monitor.Store.Get(CreatingPrefix, CreatingKey)))
        {
            transaction.Put(CreatingPrefix, CreatingKey, creating);
        }
    }

    private sbyte ShardOf(PgId pg, PgPlacement placement) =>
        Map.Client.Pools.TryGetValue(pg.Pool, out var pool) && pool.Type == PoolType.Erasure
            ? (sbyte)placement.Acting.ToList().IndexOf(placement.ActingPrimary)
            : PgShard.NoShard;
}
