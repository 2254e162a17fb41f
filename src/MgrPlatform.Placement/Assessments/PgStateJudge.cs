using MgrPlatform.Placement.Copies;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;
using static MgrPlatform.Placement.Assessments.Wording;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Judges a change to PGs that are damaged, or in a state that is not modelled.</summary>
/// <param name="measured">The real reports, because no simulated wait ends these states.</param>
internal sealed class PgStateJudge(IPgStatistics measured, Outlook before, Outlook after)
{
    public IEnumerable<Reason> FindReasons()
    {
        var damaged = FindAffected(static state => state.HasAny(PgStateChecks.Damaged));
        if (damaged.FindAll(LosesIntactCopy) is [_, ..] harmed)
        {
            yield return Damage(harmed, "Too few of the remaining copies may be intact.");
        }
        else if (damaged.FindAll(CanServeDamage) is [_, ..] exposed)
        {
            yield return Damage(exposed, "The primary changes, so clients may read the damaged copy.");
        }
        else if (damaged.FindAll(CanBlockRebuild) is [_, ..] blocked)
        {
            yield return Damage(blocked, "Too few intact shards may stay in place, so reads can hang while the others move.");
        }
        else if (damaged.Count > 0)
        {
            var text = $"The change affects inconsistent {Name(damaged)}, and it is unknown which copies are damaged.";
            yield return Reason.NotSimulated(text) with { Remedy = PgHarm.Repair(damaged[0]) };
        }

        foreach (var pgs in FindAffected(static state => state.Unmodelled() != 0).GroupBy(pg => StateOf(pg).Unmodelled()))
        {
            var text = $"The change affects {Name([.. pgs])}, whose state '{pgs.Key.ToName()}' is not simulated.";
            yield return (pgs.Key & ~PgStateChecks.Transient) == 0
                ? Reason.NoStatistics(text) with { Remedy = "Wait until the PGs have left that state." }
                : Reason.NotSimulated(text);
        }
    }

    private static string Name(List<PgId> pgs) => $"PG {pgs[0]}{AndMore(pgs.Count, "PG")}";

    private static Reason Damage(List<PgId> pgs, string effect) =>
        Reason.Unsafe("damaged_copy", $"A scrub has found a damaged copy in {Name(pgs)}. {effect}")
            with { Remedy = PgHarm.Repair(pgs[0]) };

    private static PgCursor Locate(Outlook outlook, PgId pg)
    {
        var cursor = outlook.Mapper.OpenPool(pg.Pool);
        cursor.MoveTo(PgMapper.StableModulo(pg.Seed, cursor.Count));
        return cursor;
    }

    private static PgStatus StatusOf(PoolOutlook pool, PgId pg) => pool.Pgs[PgMapper.StableModulo(pg.Seed, (uint)pool.Pgs.Length)].Status;

    private PgHarm HarmOf(PgId pg) =>
        new(StatusOf(before.Pools[pg.Pool], pg), StatusOf(after.Pools[pg.Pool], pg), after.Pools[pg.Pool].Rule);

    private PgState StateOf(PgId pg) => measured.PoolOf(pg.Pool)!.Info((int)pg.Seed).State;

    private List<PgId> FindAffected(Func<PgState, bool> matches) => [.. measured.PgsInState(matches).Where(IsAffected)];

    private bool IsAffected(PgId pg)
    {
        if (!before.Pools.ContainsKey(pg.Pool) || !after.Pools.ContainsKey(pg.Pool))
        {
            return false;
        }

        var (old, next) = (Locate(before, pg), Locate(after, pg));
        return LosesCopy(pg) || old.Count != next.Count || old.UpPrimary != next.UpPrimary || !old.Up.SequenceEqual(next.Up);
    }

    // A PG that is not clean does not report which of the down OSDs have a copy.
    private bool LosesCopy(PgId pg) => HarmOf(pg).LostCopies > 0
        || after.Pools[pg.Pool].Rule.Size < Math.Min(before.Pools[pg.Pool].Rule.Size, HarmOf(pg).Old.Copies)
        || (!StateOf(pg).IsKnownClean() && before.States.FindDown().Any(after.States.IsGivenUp));

    private bool LosesIntactCopy(PgId pg) => LosesCopy(pg) && HarmOf(pg).LeavesTooFewIntact;

    // The OSD that a shard leaves can drop out of the acting set at once. With a trimmed log, it stays until backfill has finished.
    private bool CanBlockRebuild(PgId pg)
    {
        var rule = after.Pools[pg.Pool].Rule;
        var staying = PgCopies.ShardsOf(Locate(before, pg).Up, rule).Intersect(PgCopies.ShardsOf(Locate(after, pg).Up, rule));
        var isLogTrimmed = measured.PoolOf(pg.Pool)!.Counters((int)pg.Seed).LogStart.Version > 0;
        return rule.IsErasure && StateOf(pg).IsKnownClean() && !isLogTrimmed && staying.Count() - 1 < rule.DataShards;
    }

    private bool CanServeDamage(PgId pg) =>
        HarmOf(pg).CanServeDamage(StateOf(pg), primaryChanges: Locate(before, pg).UpPrimary != Locate(after, pg).UpPrimary);
}
