using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Placement.Assessments;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Placement.Reviews;

/// <summary>
/// Decides which fixes may be recommended. Operators run one fix or paste them all, so each must pass alone, and on top of the accepted
/// ones before it.
/// </summary>
/// <param name="loadBaseline">Called for the first fix.</param>
internal sealed class FixReviewer(Func<Baseline> loadBaseline, ReviewBudget budget, CancellationToken cancellationToken)
{
    private const string OneAtATime = "Apply the other fixes first, and then check again.";

    private readonly Dictionary<(string Script, bool RestoresIo, bool IsPaced), FixReviewData> _reviewed = [];
    private Assessment? _accepted;

    private Assessment Unchanged => field ??= Assessment.Of(loadBaseline(), new AssessmentRequest(""), cancellationToken);

    public FixReviewData Next(FixRequest fix)
    {
        if (fix.Change.UpmapItems.Count > 0 || fix.Change.Rebuilds)
        {
            return Decide(fix);
        }

        // Several findings can have the same fix.
        var key = (fix.Change.Script, fix.RestoresIo, fix.IsPaced);
        return _reviewed.TryGetValue(key, out var known) ? known : _reviewed[key] = Decide(fix);
    }

    private static FixReviewData Decision(bool isAccepted, string? effect) => new()
    {
        IsAccepted = isAccepted,
        Effect = effect,
        Remedy = null,
        ShouldRetry = false,
        MovesData = false,
        BytesMoved = null,
        Risks = [],
    };

    private static FixReviewData Withheld(string reason, string? remedy) =>
        Decision(isAccepted: false, $"The fix is withheld. {reason}") with { Remedy = remedy };

    private static List<Reason> ReasonsOf(FixRequest fix, Assessment assessment) =>
        assessment.Reasons.FindAll(reason => !(fix.IsPaced && reason.IsAvoidedByPacing));

    /// <summary>Blocked I/O is worse than less redundancy.</summary>
    private static bool IsObjection(FixRequest fix, Reason reason) => reason.BlocksFix || (reason.ReducesRedundancy && !fix.RestoresIo);

    private static FixReviewData? FindObjection(FixRequest fix, Assessment alone, List<Reason> reasons)
    {
        if (reasons.Find(reason => IsObjection(fix, reason)) is { } objection)
        {
            return Withheld($"Its simulation shows: {objection.Text}", FixWording.RemedyFor(objection, alone.Before));
        }

        // Ceph hides the size of an OSD until it is in, so waiting would not help. The fix's effect says that it is unknown.
        var receivers = alone.After.Osds.Where(osd => alone.Movement.Receives(osd) && alone.Before.Map.IsIn(osd));
        var isUnknown = alone.Movement.Bytes is null || alone.Baseline.IsStale || receivers.Any(osd => alone.After.LevelOf(osd) is null);
        if (fix.RestoresIo || alone.Movement.ShardCount == 0 || !isUnknown)
        {
            return null;
        }

        var review = Withheld(
            "It moves data, and without current statistics it is unknown whether that fits.",
            "Check again when the manager has the statistics of all PGs and OSDs.");
        return review with { ShouldRetry = true };
    }

    private FixReviewData Decide(FixRequest fix)
    {
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            return budget.Take(fix.Kind) is { } limit ? Unassessed(limit, OneAtATime) : Simulate(fix);
        }
        catch (ModuleCallException error)
        {
            var review = Unassessed($"The monitors would refuse it: {error.Message.TrimEnd('.')}.", null);
            return review with { ShouldRetry = error.Errno == -Errno.TryAgain };
        }

        FixReviewData Unassessed(string reason, string? remedy) =>
            Withheld(reason, remedy) with { MovesData = fix.MovesData, Risks = [reason] };
    }

    private FixReviewData Simulate(FixRequest fix)
    {
        var alone = Unchanged.Then(fix.Change, cancellationToken);
        var reasons = ReasonsOf(fix, alone);
        var changesMap = alone.After != alone.Before;
        if (!changesMap && !fix.Change.Rebuilds)
        {
            budget.Refund(fix.Kind);
        }

        // For example, a change to a straw bucket.
        var hasUnknownMoves = alone.Steps.Exists(static step => step.Gap is not null && step.Command.Words.Contains("crush"));
        var movesData = fix.MovesData || hasUnknownMoves || alone.Movement.ShardCount > 0;
        var bytes = hasUnknownMoves || !changesMap ? null : alone.Movement.Bytes;
        var review = FindObjection(fix, alone, reasons)
            ?? AddToAccepted(fix, alone, reasons)
            ?? Decision(isAccepted: true, FixWording.EffectOf(alone, reasons, movesData)) with { BytesMoved = bytes };
        var risks = reasons.Where(static reason => reason.IsRisk);
        return review with { MovesData = movesData, Risks = [.. risks.Select(static reason => reason.Text)] };
    }

    /// <param name="reasons">Those of the fix alone. It gains a warning if this fix takes the last pool off a device class.</param>
    /// <returns>The objection; null if the fix was added.</returns>
    private FixReviewData? AddToAccepted(FixRequest fix, Assessment alone, List<Reason> reasons)
    {
        if (_accepted is not { } earlier)
        {
            _accepted = alone;
            return null;
        }

        // A warning that was tolerated for an earlier fix does not count against this one.
        var together = earlier.Then(fix.Change, cancellationToken);
        if (ReasonsOf(fix, together).Except(earlier.Reasons).FirstOrDefault(reason => IsObjection(fix, reason)) is { } objection)
        {
            return Withheld($"It passes alone, but not together with the fixes above it: {objection.Text}", OneAtATime);
        }

        if (together.Reasons.Except([.. earlier.Reasons, .. reasons]).FirstOrDefault(static one => one.LeavesOsdsUnused) is { } unused)
        {
            reasons.Add(unused with { Text = $"Together with the fixes above it: {unused.Text}" });
        }

        _accepted = together;
        return null;
    }
}
