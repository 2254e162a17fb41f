using System.Collections.ObjectModel;
using System.Globalization;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd.ErasureCode;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Drives the creation and merging of PGs: asks primaries to create new PGs, and commits a merge when its PGs are ready.
/// </summary>
internal sealed class PgLifecycle(OsdMapService service, MapDistributor maps)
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

    public PgCreations PendingCreations { get; private set; } = new();

    public bool IsCreating => _creations.Pgs.Count > 0;

    /// <summary>
    /// Whether queued PGs could be ordered now, which needs a new epoch. This happens after the limit was raised, or after an
    /// older release was the leader.
    /// </summary>
    public bool IsQueueStalled => _creations.HasQueued && _creations.Pgs.Count < Options.MaxCreatingPgs;

    private MonitorContext Monitor => service.Context;

    private OsdMap Map => service.Map;

    private PendingOsdMap Pending => service.Pending;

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

    // Runs before each proposal. Orders queued PGs, and clears the 'creating' flag of each pool whose PGs have all been created.
    public void FinishCreations()
    {
        foreach (var id in Pending.OldPools)
        {
            PendingCreations.Forget(id);
        }

        PendingCreations.OrderQueued(Pending, Options.MaxCreatingPgs);
        foreach (var id in Map.Client.Pools.Keys.Concat(Pending.NewPools.Keys).Distinct().ToList())
        {
            if (Pending.FindPool(id) is { } pool && (pool.Flags & PoolFlags.Creating) != 0 && !PendingCreations.HasAny(id))
            {
                Pending.NewPools[id] = pool with { Flags = pool.Flags & ~PoolFlags.Creating };
            }
        }
    }

    public void Load() =>
        _creations = Monitor.Store.Get(CreatingPrefix, CreatingKey) is { } bytes
            ? StoreReading.Decode(CreatingPrefix, CreatingKey, bytes, static (ref reader) => PgCreations.Decode(ref reader))
            : new PgCreations();

    public void CreatePending() => PendingCreations = _creations.Copy();

    public void Encode(MonitorTransaction transaction)
    {
        var creating = PendingCreations.Encode();
        if (!creating.AsSpan().SequenceEqual(Monitor.Store.Get(CreatingPrefix, CreatingKey)))
        {
            transaction.Put(CreatingPrefix, CreatingKey, creating);
        }
    }

    public UpdateOutcome PrepareCreated(MonitorOperation operation, MOSDPGCreated created)
    {
        if (operation.Session.Type != EntityType.Osd || !PendingCreations.MarkCreated(created.Pg))
        {
            return Monitor.Ignore(operation);
        }

        // An OSD does not resend this message after an election, so the monitors keep it until the change is committed.
        return UpdateOutcome.AfterCommit(() => Monitor.NoReply(operation));
    }

    // Completes or cancels a pending merge, depending on whether the primary reports both PGs as ready. The PGs accept no writes
    // while the merge is pending, so a merge that is not ready is cancelled instead of left waiting.
    public UpdateOutcome PrepareReadyToMerge(MonitorOperation operation, MOSDPGReadyToMerge merge)
    {
        var (id, seed) = (merge.Pg.Pool, merge.Pg.Seed);
        if (operation.Session.Osd is not { } osd || !Map.IsUp(osd)
            || !Map.Client.Pools.TryGetValue(id, out var committed)
            || committed.PgCount != seed + 1
            || committed.PgCountPending > seed)
        {
            return Monitor.Ignore(operation); // The merge has already been completed or cancelled.
        }

        if (Pending.FindPool(id) is not { } pool)
        {
            return Monitor.Ignore(operation);
        }

        if (pool.PgCount != committed.PgCount || pool.PgCountPending != committed.PgCountPending)
        {
            return UpdateOutcome.NotNow; // The pending epoch already changes pg_num or pg_num_pending.
        }

        // Both PGs must be on the same OSDs, so pgp_num must already be lower. One mgrp release let pg_num fall below pgp_num.
        if (merge.Ready && pool.PgpCount < pool.PgCount)
        {
            Pending.NewPools[id] = pool with
            {
                PgCount = seed,
                LastPgMerge = new PgMergeMeta(
                    merge.Pg, Pending.Epoch, merge.LastEpochStarted, merge.LastEpochClean, merge.SourceVersion, merge.TargetVersion),
                LastForceOpResendPrenautilus = Pending.Epoch,
            };
            Pending.RemoveMappingOverrides(merge.Pg);
        }
        else
        {
            Monitor.Log(LogLevel.Debug, $"PG {merge.Pg} cannot be merged yet: pg_num stays at {pool.PgCount} for now");
            Pending.NewPools[id] = pool with { PgCountPending = pool.PgCount, LastForceOpResendPrenautilus = Pending.Epoch };
        }

        return UpdateOutcome.AfterCommit(() => maps.ReplyMaps(operation, merge.PaxosVersion + 1));
    }

    private sbyte ShardOf(PgId pg, PgPlacement placement) =>
        Map.Client.Pools.TryGetValue(pg.Pool, out var pool) && pool.Type == PoolType.Erasure
            ? (sbyte)placement.Acting.ToList().IndexOf(placement.ActingPrimary)
            : PgShard.NoShard;
}
