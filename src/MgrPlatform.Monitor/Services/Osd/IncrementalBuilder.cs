using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Turns the pending changes into an incremental.</summary>
internal sealed class IncrementalBuilder(PendingOsdMap pending, OsdMap current)
{
    /// <summary>Adds the changes that follow from the others. Called once for every epoch, before it is written.</summary>
    public void AddConsequences(UTime now)
    {
        if (pending.OldPools.Overlaps(pending.Crush.ChooseArgs.Keys))
        {
            pending.NewCrush = pending.OldPools.Aggregate(pending.Crush, WeightSets.Without);
        }

        // Ceph applies new_xinfo last, which would erase the time at which the same epoch marks the OSD down.
        foreach (var osd in pending.NewExtraInfo.Keys.Where(pending.GoesDown).ToList())
        {
            pending.NewExtraInfo[osd] = pending.NewExtraInfo[osd] with { DownStamp = now };
        }

        ShareWithTiers();
        pending.Upmaps.DropWrongUpmaps();
        pending.Upmaps.DropWrongPrimaries();
        pending.Temporary.DropUnusable();
    }

    /// <summary>Returns the incremental without its checksums.</summary>
    public OsdMapIncremental Build(UTime now, Features features) => new(BuildClient(now), BuildDaemons(features), 0, 0);

    // A cache tier receives the writes, so it needs the base pool's snapshots to know when to clone an object.
    private void ShareWithTiers()
    {
        foreach (var (id, pool) in pending.NewPools.ToList())
        {
            foreach (var tier in pool.Tiers.Select(static tier => (long)tier).Where(tier => pending.FindPool(tier)?.TierOf == id))
            {
                var cache = pending.FindPool(tier)!;
                pending.NewPools[tier] = cache with
                {
                    SnapSequence = pool.SnapSequence, SnapEpoch = pool.SnapEpoch, Snaps = pool.Snaps, Applications = pool.Applications,
                    Flags = (cache.Flags & ~PoolFlags.SnapModes) | (pool.Flags & PoolFlags.SnapModes),
                };
                if (pending.NewRemovedSnaps.TryGetValue(id, out var removed))
                {
                    pending.NewRemovedSnaps[tier] = removed;
                }
            }
        }
    }

    private OsdIncrementalClientPart BuildClient(UTime now) => new()
    {
        StructVersion = pending.OsdRelease >= Release.Reef
            ? OsdIncrementalClientPart.ReefVersion
            : OsdIncrementalClientPart.PacificVersion,
        Fsid = current.Client.Fsid,
        Epoch = pending.Epoch,
        Modified = now,
        NewPoolMax = pending.NewPoolMax ?? OsdIncrementalClientPart.Unchanged,
        NewFlags = pending.NewFlags is { } flags && flags != current.Client.Flags ? (int)flags : OsdIncrementalClientPart.Unchanged,
        Crush = pending.NewCrush,
        NewMaxOsd = pending.NewMaxOsd ?? OsdIncrementalClientPart.Unchanged,
        NewPools = BuildPools(),
        NewPoolNames = pending.NewPoolNames,
        OldPools = [.. pending.OldPools],
        NewUpClient = pending.NewUpClient,
        NewState = pending.NewState,
        NewWeight = pending.NewWeight,
        NewPgTemp = pending.NewPgTemp,
        NewPrimaryTemp = pending.NewPrimaryTemp,
        NewPrimaryAffinity = pending.NewPrimaryAffinity,
        NewErasureCodeProfiles = pending.NewProfiles,
        OldErasureCodeProfiles = [.. pending.OldProfiles],
        NewPgUpmap = pending.NewPgUpmap,
        OldPgUpmap = [.. pending.OldPgUpmap],
        NewPgUpmapItems = pending.NewPgUpmapItems,
        OldPgUpmapItems = [.. pending.OldPgUpmapItems],
        NewPgUpmapPrimaries = pending.NewPgUpmapPrimaries,
        OldPgUpmapPrimaries = [.. pending.OldPgUpmapPrimaries],
        NewRemovedSnaps = pending.NewRemovedSnaps,
        NewPurgedSnaps = pending.NewPurgedSnaps,
        NewLastUpChange = pending.NewUpClient.Count > 0 || pending.NewState.Keys.Any(pending.GoesDown) ? now : UTime.Zero,
        NewLastInChange = pending.NewWeight.Any(pair => (pair.Value > 0) != (current.WeightOf(pair.Key) > 0)) ? now : UTime.Zero,
    };

    private SortedDictionary<long, PgPool> BuildPools()
    {
        var pools = new SortedDictionary<long, PgPool>();
        foreach (var (id, pool) in pending.NewPools)
        {
            pools[id] = pool with { LastChange = pending.Epoch };
        }

        // OSDs encode all pools with the same version when they verify a map's checksum.
        foreach (var id in pending.OsdRelease >= Release.Tentacle ? pending.PoolNames().Keys : [])
        {
            if ((pools.GetValueOrDefault(id) ?? pending.FindPool(id)) is { StructVersion: < PgPool.TentacleVersion } older)
            {
                pools[id] = older with { StructVersion = PgPool.TentacleVersion };
            }
        }

        return pools;
    }

    private OsdIncrementalDaemonPart BuildDaemons(Features features) => new()
    {
        StructVersion = pending.RangeBlocklist.Added.Count > 0 || pending.RangeBlocklist.Removed.Count > 0
            ? OsdIncrementalDaemonPart.RangeBlocklistVersion
            : OsdIncrementalDaemonPart.PacificVersion,
        NewHeartbeatBackUp = pending.NewHeartbeatBackUp,
        NewUpThru = pending.NewUpThru,
        NewLastCleanInterval = pending.NewLastCleanInterval,
        NewLost = pending.NewLost,
        NewBlocklist = pending.Blocklist.Added,
        OldBlocklist = [.. pending.Blocklist.Removed],
        NewRangeBlocklist = pending.RangeBlocklist.Added,
        OldRangeBlocklist = [.. pending.RangeBlocklist.Removed],
        NewUpCluster = pending.NewUpCluster,
        NewUuid = pending.NewUuid,
        NewExtraInfo = pending.NewExtraInfo,
        NewHeartbeatFrontUp = pending.NewHeartbeatFrontUp,
        EncodeFeatures = features,
        NewFullRatio = pending.NewFullRatio ?? -1,
        NewNearFullRatio = pending.NewNearFullRatio ?? -1,
        NewBackfillFullRatio = pending.NewBackfillFullRatio ?? -1,
        NewRequireMinCompatClient = pending.NewRequireMinCompatClient ?? OsdIncrementalDaemonPart.UnchangedRelease,
        NewRequireOsdRelease = pending.NewRequireOsdRelease ?? OsdIncrementalDaemonPart.UnchangedRelease,
        NewCrushNodeFlags = pending.BucketFlags.Changes,
        NewDeviceClassFlags = pending.ClassFlags.Changes,
    };
}
