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

/// <summary>Placement groups that come and go: which OSD is to create which, and when two become one.</summary>
internal sealed class PgLifecycle(OsdMapService service, MapDistributor maps)
{
    private const string CreatingPrefix = "osd_pg_creating";
    private const string CreatingKey = "creating";

    // Reached only with a raised mon_osd_max_creating_pgs, or in the store of a release that ordered a whole pool at once.
    private const int ManyOrders = 4096;

    private static readonly Comparer<ShardedPgId> ByPg = Comparer<ShardedPgId>.Create(
        static (left, right) => left.Pg != right.Pg ? left.Pg.CompareTo(right.Pg) : left.Shard.CompareTo(right.Shard));

    private CreationHistories? _histories;
    private PgCreations _creations = new();
    private ILookup<int, KeyValuePair<PgId, CreatingPg>>? _byPrimary;

    public PgCreations PendingCreations { get; private set; } = new();

    public bool IsCreating => _creations.Pgs.Count > 0;

    /// <summary>Queued PGs could be ordered, but no epoch is coming: the limit was raised, or an older release was leading.</summary>
    public bool IsQueueStalled => _creations.HasQueued && _creations.Pgs.Count < Options.MaxCreatingPgs;

    private MonitorContext Monitor => service.Context;

    private OsdMap Map => service.Map;

    private PendingOsdMap Pending => service.Pending;

    private OsdMapOptions Options => service.Options;

    // What OSDs are told of the groups that they are to make must be as of the very map that it is told with.
    public void RememberCreationTargets()
    {
        _histories ??= new CreationHistories(
            epoch => service.FindMap(epoch),
            epoch => epoch >= service.FirstCommitted && epoch <= service.LastCommitted && service.GetVersion(epoch) is { } bytes
                ? StoreReading.Decode(service.Name, $"{epoch}", bytes, static (ref reader) => reader.Read<OsdMapIncremental>())
                : null);
        foreach (var pool in Map.Client.Pools.Keys.Where(pool => _creations.CountOrders(pool) >= ManyOrders))
        {
            service.Mapper.Compute(pool); // Later epochs then run CRUSH only for the PGs that they can move.
        }

        _histories.Follow(service.Mapper, Map, _creations);
        _byPrimary = null;
        _creations.Note(Map.Epoch, _histories.Pgs);
        _creations.MaxPerOsd = () => Options.MaxPgPerOsd;
    }

    public void UpdateCreations(MonitorSession session, SessionSubscription subscription)
    {
        if (session.Type != EntityType.Osd || session.Osd is not { } osd || !Map.IsUp(osd) || _histories is null)
        {
            return;
        }

        _byPrimary ??= _histories.Pgs.ToLookup(static group => group.Value.Placement.ActingPrimary);
        if (!_byPrimary.Contains(osd))
        {
            return;
        }

        // An OSD asks only for what is newer than its last update. That update may have come from an older monitor that omitted what 18.2
        // OSDs need, so a new subscriber is sent all its PGs again. An OSD ignores those it has already created.
        var isNew = subscription.Sent is null;
        var groups = new SortedDictionary<ShardedPgId, PgCreation>(ByPg);
        var histories = new SortedDictionary<ShardedPgId, (PgHistory History, PastIntervals PastIntervals)>(ByPg);
        foreach (var (group, state) in _byPrimary[osd])
        {
            // When a PG's primary changes, the new primary is asked to create it. Older releases made pools whose PGs crash OSDs.
            if ((isNew || state.History.SamePrimarySince >= subscription.Next) && !ErasureCodeHealth.EndsOsds(Map, group.Pool))
            {
                var shard = new ShardedPgId(group, ShardOf(group, state.Placement));
                groups[shard] = state.Order;
                histories[shard] = (state.History, state.PastIntervals);
            }
        }

        if (groups.Count > 0)
        {
            subscription.Sent = Map.Epoch;
            Monitor.Deliver(session, subscription, new MOSDPGCreate2(Map.Epoch, groups, histories), service.LastCommitted);
        }
    }

    // Pools are whole when their last group was reported.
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
        if (operation.Session.Type != EntityType.Osd || !PendingCreations.Created(created.Pg))
        {
            return Monitor.Ignore(operation);
        }

        // An OSD does not repeat this after an election, so the monitors keep the message until it is committed.
        return UpdateOutcome.AfterCommit(() => Monitor.NoReply(operation));
    }

    // Two groups become one when both are at rest, which their primaries say: until then, and no longer, they take no writes.
    public UpdateOutcome PrepareReadyToMerge(MonitorOperation operation, MOSDPGReadyToMerge group)
    {
        var (id, seed) = (group.Pg.Pool, group.Pg.Seed);
        if (operation.Session.Osd is not { } osd || !Map.IsUp(osd)
            || !Map.Client.Pools.TryGetValue(id, out var committed)
            || committed.PgCount != seed + 1
            || committed.PgCountPending > seed)
        {
            return Monitor.Ignore(operation); // Of a merge that is done, or was given up.
        }

        if (Pending.FindPool(id) is not { } pool)
        {
            return Monitor.Ignore(operation);
        }

        if (pool.PgCount != committed.PgCount || pool.PgCountPending != committed.PgCountPending)
        {
            return UpdateOutcome.NotNow; // The next epoch changes the number already.
        }

        // PGs on different OSDs must not merge. Only one mgrp release allowed pg_num to fall below pgp_num.
        if (group.Ready && pool.PgpCount < pool.PgCount)
        {
            Pending.NewPools[id] = pool with
            {
                PgCount = seed,
                LastPgMerge = new PgMergeMeta(
                    group.Pg, Pending.Epoch, group.LastEpochStarted, group.LastEpochClean, group.SourceVersion, group.TargetVersion),
                LastForceOpResendPrenautilus = Pending.Epoch,
            };
            Pending.ForgetExceptions(group.Pg);
        }
        else
        {
            Monitor.Log(LogLevel.Debug, $"PG {group.Pg} cannot be merged yet: pg_num stays at {pool.PgCount} for now");
            Pending.NewPools[id] = pool with { PgCountPending = pool.PgCount, LastForceOpResendPrenautilus = Pending.Epoch };
        }

        return UpdateOutcome.AfterCommit(() => maps.ReplyMaps(operation, group.PaxosVersion + 1));
    }

    private sbyte ShardOf(PgId group, PgPlacement placement) =>
        Map.Client.Pools.TryGetValue(group.Pool, out var pool) && pool.Type == PoolType.Erasure
            ? (sbyte)placement.Acting.ToList().IndexOf(placement.ActingPrimary)
            : PgShard.NoShard;
}
