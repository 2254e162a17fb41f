using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Placements that stand in a map by exception must keep to its rules; and an epoch says nothing that OSDs would read as something else.
/// </summary>
internal sealed partial class PendingOsdMap
{
    /// <summary>
    /// Removes the upmaps that this epoch would make wrong: those that break their pool's rule, name an OSD that is out or gone, or change
    /// nothing any more. True when there were any.
    /// </summary>
    /// <param name="all">Those, too, that nothing in this epoch concerns: an older release left them.</param>
    public bool DropWrongUpmaps(bool all = false)
    {
        var groups = UpmappedGroups().Where(pg => all || Concerns(pg)).ToList();
        if (groups.Count == 0)
        {
            return false;
        }

        var check = new UpmapCheck(Preview());
        var any = false;
        foreach (var pg in groups)
        {
            if (check.FindFault(pg) is not null)
            {
                Drop(NewPgUpmap, OldPgUpmap, Current.Client.PgUpmap, pg);
                Drop(NewPgUpmapItems, OldPgUpmapItems, Current.Client.PgUpmapItems, pg);
                any = true;
            }
            else if (check.FindUseful(pg) is { } items)
            {
                NewPgUpmapItems[pg] = items;
                any = true;
            }
        }

        return any;
    }

    public void DropPrimary(PgId pg) => Drop(NewPgUpmapPrimaries, OldPgUpmapPrimaries, Current.Client.PgUpmapPrimaries, pg);

    /// <summary>Called for every epoch before it is written.</summary>
    private void KeepRules()
    {
        foreach (var (pg, osds) in Current.Client.PgTemp.Where(pair => !NewPgTemp.ContainsKey(pair.Key)))
        {
            if (!HasGroup(pg) || !osds.Any(IsUp))
            {
                NewPgTemp[pg] = [];
            }
        }

        // Clients would wait for one that is down.
        foreach (var (pg, osd) in Current.Client.PrimaryTemp.Concat(NewPrimaryTemp).ToList())
        {
            if (NewPrimaryTemp.GetValueOrDefault(pg, osd) == osd && osd != -1 && (!HasGroup(pg) || !IsUp(osd)))
            {
                NewPrimaryTemp[pg] = -1;
            }
        }

        // No bits at all mean "down" to whoever reads them: what was flipped twice is no change.
        foreach (var osd in NewState.Where(static pair => pair.Value == 0).Select(static pair => pair.Key).ToList())
        {
            NewState.Remove(osd);
        }

        // OSDs forget the flags of a device class with the class.
        var flagged = Current.Daemons.DeviceClassFlags.Keys.Union(NewDeviceClassFlags.Keys).ToList();
        foreach (var id in flagged.Where(id => NewCrush?.ClassNames.ContainsKey(id) == false))
        {
            NewDeviceClassFlags[id] = 0;
        }

        // The next bucket gets the number of one that is gone, and must not get its flags.
        foreach (var id in Current.Daemons.CrushNodeFlags.Keys.Where(id => !Crush.ItemNames.ContainsKey(id)))
        {
            NewCrushNodeFlags[id] = 0;
        }

        if (OldPools.Overlaps(Crush.ChooseArgs.Keys))
        {
            NewCrush = OldPools.Aggregate(Crush, WeightSets.Without);
        }

        ShareWithTiers();
        DropWrongUpmaps();
        DropWrongPrimaries();
    }

    // A cache takes the writes, so it is the one that must know when to keep a clone.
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

    private void DropWrongPrimaries()
    {
        var groups = Current.Client.PgUpmapPrimaries.Keys.Except(OldPgUpmapPrimaries)
            .Where(pg => Concerns(pg) || OldPgUpmap.Contains(pg) || OldPgUpmapItems.Contains(pg)).Union(NewPgUpmapPrimaries.Keys).ToList();
        if (groups.Count == 0)
        {
            return;
        }

        var next = Preview();
        var mapper = new PgMapper(next);
        foreach (var pg in groups.Where(pg => !HasGroup(pg) || !mapper.MapRaw(pg).Upmapped.Contains(next.Client.PgUpmapPrimaries[pg])))
        {
            DropPrimary(pg);
        }
    }

    private bool HasGroup(PgId pg) => FindPool(pg.Pool) is { } pool && pg.Seed < pool.PgCount;

    private IEnumerable<PgId> UpmappedGroups() => Current.Client.PgUpmap.Keys.Except(OldPgUpmap)
        .Concat(Current.Client.PgUpmapItems.Keys.Except(OldPgUpmapItems))
        .Concat(NewPgUpmap.Keys)
        .Concat(NewPgUpmapItems.Keys)
        .Distinct();

    // To place every group anew in every epoch would cost large clusters seconds.
    private bool Concerns(PgId pg) =>
        NewCrush is not null || NewWeight.Count > 0 || NewPools.ContainsKey(pg.Pool) || OldPools.Contains(pg.Pool)
        || NewPgUpmap.ContainsKey(pg) || NewPgUpmapItems.ContainsKey(pg)
        || NewState.Values.Any(static bits => ((OsdState)bits).HasFlag(OsdState.Exists));

    private static void Drop<T>(
        SortedDictionary<PgId, T> added, SortedSet<PgId> removed, IReadOnlyDictionary<PgId, T> current, PgId pg)
    {
        added.Remove(pg);
        if (current.ContainsKey(pg))
        {
            removed.Add(pg);
        }
    }
}
