using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement.Copies;

/// <summary>Decides whether a change harms one PG. Previews and <c>osd ok-to-stop</c> both use it, so that they cannot disagree.</summary>
internal readonly record struct PgHarm(PgStatus Old, PgStatus New, PeeringRule Rule, bool IsEmpty = false)
{
    public int LostCopies => IsEmpty ? 0 : Math.Max(0, Math.Min(Old.Copies, Rule.Size) - New.Copies);

    public bool LosesData => New.LostWith is not null;

    public bool StopsIo => Old.ServesIo && !New.ServesIo;

    public bool BecomesUnavailable => New.Obstacle == PgObstacle.DataUnavailable && Old.Obstacle != New.Obstacle;

    public bool FallsBelowMinSize => (LostCopies > 0 && New.Copies < Rule.MinSize)
        || (!IsEmpty && New.Complete < Math.Min(Old.Complete, Rule.MinSize));

    public bool IsHarmed => LosesData || StopsIo || BecomesUnavailable || FallsBelowMinSize;

    /// <summary>For an inconsistent PG. In the worst case, the damaged copy is among those that remain.</summary>
    public bool LeavesTooFewIntact => Math.Min(New.Copies, Rule.Size) - 1 < Rule.MinSize;

    /// <summary>For an inconsistent PG. A replicated PG is read from its primary alone. Only a clean PG can be repaired first.</summary>
    public bool CanServeDamage(PgState state, bool primaryChanges) => primaryChanges && !Rule.IsErasure && state.IsKnownClean();

    public static string Repair(PgId pg) => $"First find the damaged copy with 'rados list-inconsistent-obj {pg}', and repair the PG.";
}
