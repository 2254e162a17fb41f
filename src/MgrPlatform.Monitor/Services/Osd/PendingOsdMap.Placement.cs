using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Removes invalid upmaps and temporary mappings from an epoch, and changes that OSDs would misinterpret.</summary>
internal sealed partial class PendingOsdMap
{
    /// <summary>Where PGs are mapped in the next epoch, without building that epoch.</summary>
    public PendingPlacement Placement => field ??= new PendingPlacement(this);

    /// <summary>Called for every epoch before it is written.</summary>
    private void EnforceInvariants()
    {
        foreach (var (pg, osds) in Current.Client.PgTemp.Where(pair => !NewPgTemp.ContainsKey(pair.Key)))
        {
            if (!HasPg(pg) || !osds.Any(IsUp))
            {
                NewPgTemp[pg] = [];
            }
        }

        // Clients would wait for a temporary primary that is down.
        foreach (var (pg, osd) in Current.Client.PrimaryTemp.Concat(NewPrimaryTemp).ToList())
        {
            if (NewPrimaryTemp.GetValueOrDefault(pg, osd) == osd && osd != -1 && (!HasPg(pg) || !IsUp(osd)))
            {
                NewPrimaryTemp[pg] = -1;
            }
        }

        // OSDs drop the flags of a device class when the class is removed.
        var flagged = Current.Daemons.DeviceClassFlags.Keys.Union(NewDeviceClassFlags.Keys).ToList();
        foreach (var id in flagged.Where(id => NewCrush?.ClassNames.ContainsKey(id) == false))
        {
            NewDeviceClassFlags[id] = 0;
        }

        // A new bucket can reuse the ID of a removed one, and must not inherit its flags.
        foreach (var id in Current.Daemons.CrushNodeFlags.Keys.Where(id => !Crush.ItemNames.ContainsKey(id)))
        {
            NewCrushNodeFlags[id] = 0;
        }

        if (OldPools.Overlaps(Crush.ChooseArgs.Keys))
        {
            NewCrush = OldPools.Aggregate(Crush, WeightSets.Without);
        }

        ShareWithTiers();
        this.DropWrongUpmaps();
        this.DropWrongPrimaries();
    }

    // A cache tier receives the writes, so it needs the base pool's snapshots to know when to clone an object.
    private void ShareWithTiers()
    {
        foreach (var (id, pool) in NewPools.ToList())
        {
            foreach (var tier in pool.Tiers.Select(static tier => (long)tier).Where(tier => FindPool(tier)?.TierOf == id))
            {
                var cache = FindPool(tier)!;
                NewPools[tier] = cache with
                {
                    SnapSequence = pool.SnapSequence, SnapEpoch = pool.SnapEpoch, Snaps = pool.Snaps, Applications = pool.Applications,
                    Flags = (cache.Flags & ~PoolFlags.SnapModes) | (pool.Flags & PoolFlags.SnapModes),
                };
                if (NewRemovedSnaps.TryGetValue(id, out var removed))
                {
                    NewRemovedSnaps[tier] = removed;
                }
            }
        }
    }

    private bool HasPg(PgId pg) => FindPool(pg.Pool) is { } pool && pg.Seed < pool.PgCount;
}
