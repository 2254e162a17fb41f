using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>Removes the upmaps that the next epoch makes invalid. It checks only the PGs that the epoch's changes can affect.</summary>
internal sealed class UpmapCleanup(PendingOsdMap pending, OsdMapClientPart current)
{
    // One batch takes a few milliseconds. Several batches run in parallel, so that the monitor's loop does not stall.
    private const int BatchSize = 2048;

    private readonly Dictionary<long, PgPool> _checkedPools = [];
    private CrushMap? _checkedCrush;
    private bool _hasOsdChanged;

    public void OnOsdChanged() => _hasOsdChanged = true;

    /// <summary>
    /// Removes the upmaps that the changes so far have made invalid, as their own epoch would. The next command could hide the fault:
    /// an upmap to an OSD outside the CRUSH tree is no longer checked once that OSD is out. A batch of upmaps causes no work here.
    /// </summary>
    public void BeforeCommand()
    {
        var hasChanged = _hasOsdChanged || !ReferenceEquals(_checkedCrush, pending.NewCrush);
        _hasOsdChanged = false;
        _checkedCrush = pending.NewCrush;
        foreach (var (id, pool) in pending.NewPools)
        {
            var old = _checkedPools.GetValueOrDefault(id) ?? current.Pools.GetValueOrDefault(id, pool);
            hasChanged |= !HaveSamePlacement(old, pool);
            _checkedPools[id] = pool;
        }

        if (hasChanged)
        {
            DropWrongUpmaps();
            DropWrongPrimaries();
        }
    }

    /// <summary>Removes upmaps that break their pool's rule, name an OSD that is out or gone, or have no effect.</summary>
    /// <param name="all">
    /// Also checks the upmaps that this epoch does not affect, because an older release may have left invalid ones.
    /// </param>
    /// <returns>Whether anything changed.</returns>
    public bool DropWrongUpmaps(bool all = false)
    {
        var pgs = Affected(current.PgUpmap.Keys.Concat(current.PgUpmapItems.Keys), all);
        pgs.UnionWith(pending.NewPgUpmap.Keys);
        pgs.UnionWith(pending.NewPgUpmapItems.Keys);
        var changed = false;
        foreach (var (pg, verdict) in Judge([.. pgs]))
        {
            if (verdict.Fault is not null || NamesRemovedOsd(pg))
            {
                DropUpmaps(pg);
                changed = true;
            }
            else if (verdict.UsefulItems is { } items)
            {
                pending.NewPgUpmapItems[pg] = items;
                changed = true;
            }
        }

        return changed;
    }

    /// <summary>Removes each <c>pg_upmap_primary</c> whose OSD no longer holds the PG.</summary>
    public void DropWrongPrimaries()
    {
        var pgs = MayMove(current.PgUpmapPrimaries);
        pgs.UnionWith(pending.NewPgUpmapPrimaries.Keys);
        if (pgs.Count == 0)
        {
            return;
        }

        var next = pending.Placement.View();
        var check = new UpmapCheck(next);
        foreach (var pg in pgs)
        {
            if (next.Client.PgUpmapPrimaries.TryGetValue(pg, out var primary) && !check.IsMappedTo(pg, primary))
            {
                DropPrimary(pg);
            }
        }
    }

    public void DropPrimary(PgId pg) =>
        Drop(pending.NewPgUpmapPrimaries, pending.OldPgUpmapPrimaries, current.PgUpmapPrimaries, pg);

    public void DropAllPrimaries()
    {
        pending.NewPgUpmapPrimaries.Clear();
        pending.OldPgUpmapPrimaries.UnionWith(current.PgUpmapPrimaries.Keys);
    }

    /// <summary>Selects the PGs whose mapping by CRUSH or by an upmap the pending epoch may change.</summary>
    public HashSet<PgId> MayMove<T>(IReadOnlyDictionary<PgId, T> entries)
    {
        var pgs = Affected(entries.Keys, all: false);
        var remapped = pending.NewPgUpmap.Keys.Concat(pending.OldPgUpmap)
            .Concat(pending.NewPgUpmapItems.Keys).Concat(pending.OldPgUpmapItems);
        pgs.UnionWith(remapped.Where(entries.ContainsKey));
        return pgs;
    }

    // UpmapCheck ignores a pg_upmap while one of its OSDs is out. It would take effect again when a new OSD reuses the ID.
    private bool NamesRemovedOsd(PgId pg)
    {
        var osds = pending.NewPgUpmap.GetValueOrDefault(pg) ?? current.PgUpmap.GetValueOrDefault(pg);
        return osds is not null && !pending.OldPgUpmap.Contains(pg) && osds.Any(osd => osd != CrushMapper.NoDevice && !pending.Exists(osd));
    }

    private void DropUpmaps(PgId pg)
    {
        Drop(pending.NewPgUpmap, pending.OldPgUpmap, current.PgUpmap, pg);
        Drop(pending.NewPgUpmapItems, pending.OldPgUpmapItems, current.PgUpmapItems, pg);
    }

    private IEnumerable<(PgId Pg, UpmapVerdict Verdict)> Judge(PgId[] pgs)
    {
        if (pgs.Length == 0)
        {
            return [];
        }

        var next = pending.Placement.View();
        var verdicts = new UpmapVerdict[pgs.Length];
        var options = new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount };
        Parallel.For(0, (pgs.Length + BatchSize - 1) / BatchSize, options, batch =>
        {
            var check = new UpmapCheck(next);
            for (var at = batch * BatchSize; at < Math.Min(pgs.Length, (batch + 1) * BatchSize); at++)
            {
                var isUpmapped = next.Client.PgUpmapItems.ContainsKey(pgs[at]) || next.Client.PgUpmap.ContainsKey(pgs[at]);
                verdicts[at] = isUpmapped ? check.Judge(pgs[at]) : default;
            }
        });
        return pgs.Zip(verdicts);
    }

    /// <summary>Selects the PGs whose CRUSH mapping, or whose OSDs' weights, the pending epoch may change.</summary>
    private HashSet<PgId> Affected(IEnumerable<PgId> pgs, bool all)
    {
        if (all || pending.NewCrush is not null || pending.NewWeight.Count > 0
            || pending.NewState.Values.Any(static bits => ((OsdState)bits).HasFlag(OsdState.Exists)))
        {
            return [.. pgs];
        }

        HashSet<long> pools = [.. pending.OldPools];
        foreach (var (id, pool) in pending.NewPools)
        {
            if (!current.Pools.TryGetValue(id, out var old) || !HaveSamePlacement(old, pool))
            {
                pools.Add(id);
            }
        }

        return pools.Count == 0 ? [] : [.. pgs.Where(pg => pools.Contains(pg.Pool))];
    }

    // Most changes to a pool are snapshots, which do not affect its placement.
    private static bool HaveSamePlacement(PgPool old, PgPool next) =>
        (old.Type, old.Size, old.CrushRule, old.Flags) == (next.Type, next.Size, next.CrushRule, next.Flags)
        && (old.PgCount, old.PgpCount, old.PgCountPending) == (next.PgCount, next.PgpCount, next.PgCountPending);

    private static void Drop<T>(SortedDictionary<PgId, T> added, SortedSet<PgId> removed, IReadOnlyDictionary<PgId, T> current, PgId pg)
    {
        added.Remove(pg);
        if (current.ContainsKey(pg))
        {
            removed.Add(pg);
        }
    }
}
