using MgrPlatform.Placement.Assessments;
using MgrPlatform.Placement.Copies;
using MgrPlatform.Wire.Maps.Pg;
using static MgrPlatform.Placement.Assessments.Wording;
using static MgrPlatform.Placement.Copies.PgStateChecks;

namespace MgrPlatform.Placement.Guards;

/// <summary>The PGs that Ceph is still working on. One that only lacks an OSD, and has no other to recover to, is not among them.</summary>
internal sealed class PendingRecovery
{
    private readonly Baseline _baseline;
    private readonly List<(PgState State, int[] Osds)> _pending = [];
    private readonly HashSet<int> _mapped = [];
    private readonly PgState _allStates;

    public PendingRecovery(Baseline baseline)
    {
        _baseline = baseline;
        foreach (var pool in baseline.Map.Client.Pools.Keys)
        {
            var cursor = baseline.Usage.Mapper.OpenPool(pool);
            for (var seed = 0u; seed < cursor.Count; seed++)
            {
                cursor.MoveTo(seed);
                _mapped.UnionWith(cursor.Upmapped.ToArray());
                var pg = baseline.Usage.ReportsOf(pool).FindInfo(seed);
                _allStates |= pg?.State ?? PgState.Unknown;
                if (pg is not null && IsPending(pg))
                {
                    _pending.Add((pg.State, [.. baseline.Usage.CopiesOf(pool, seed).Osds.Union(pg.Up)]));
                }
            }
        }
    }

    public bool IsIdle => _pending.Count == 0 && !_allStates.HasAny(Transient);

    public bool LacksSpace => _allStates.HasFlag(PgState.BackfillTooFull);

    public bool IsRepairing => _allStates.HasFlag(PgState.Repair);

    /// <summary>Whether CRUSH places any PG on the OSD, even if it is down.</summary>
    public bool IsMapped(int osd) => _mapped.Contains(osd);

    /// <summary>Each of these methods returns what to wait for, or null.</summary>
    public string? FindAny() => Describe(static _ => true);

    public string? FindDegraded() => Describe(static pg => MayLackCopies(pg.State));

    public string? FindDegraded(IReadOnlySet<int> osds) => Describe(pg => MayLackCopies(pg.State) && osds.Overlaps(pg.Osds));

    /// <summary>The backfill that empties those of the OSDs that are being drained.</summary>
    public string? FindLeaving(IReadOnlySet<int> osds) => Describe(pg => pg.Osds.Any(osd => osds.Contains(osd) && !IsMapped(osd)));

    // A PG is just "active" between its activation and the start of its recovery.
    private static bool IsPending(PgInfo pg) =>
        pg.State.HasAny(PgState.Active | PgState.Peered)
        && !pg.State.HasAny(PgState.Clean | PgState.Stale)
        && (pg.State.NeedsRecovery() || pg.State.HasAny(Backfill) || !pg.State.HasFlag(PgState.Undersized)
            || pg.Up.Except(pg.Acting).Any(static osd => osd != Shards.NoOsd));

    private static bool MayLackCopies(PgState state) => state.LacksCopies() || state.HasFlag(PgState.Undersized) || !state.HasAny(Backfill);

    private string? Describe(Predicate<(PgState State, int[] Osds)> matches)
    {
        var pgs = _pending.FindAll(matches);
        if (pgs.Count == 0)
        {
            return null;
        }

        var states = pgs.Aggregate(PgState.Unknown, static (all, pg) => all | pg.State);
        var obstacle = PresentState.NameRecoveryFlags(_baseline.Map)
            ?? (states.HasAny(PgState.BackfillTooFull | PgState.RecoveryTooFull) ? "full OSDs" : null)
            ?? (states.HasAny(PgState.BackfillUnfound | PgState.RecoveryUnfound) ? "unfound objects" : null);
        var work = pgs.Exists(static pg => MayLackCopies(pg.State)) ? "recovery" : "backfill";
        return $"the {work} of {Count(pgs.Count, "PG")}{(obstacle is null ? "" : $", which is restricted by {obstacle}")}";
    }
}
