using MgrPlatform.Contract;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Builds the result of <c>get_assessment</c>.</summary>
internal static class AssessmentResult
{
    public static PreviewResultData Of(Assessment assessment, bool listsOsds)
    {
        var movement = assessment.Movement;
        var isKnown = movement.ShardCount > 0 || assessment.Steps.TrueForAll(static step => step.Gap is null);
        return new PreviewResultData
        {
            Epoch = assessment.Before.Map.Epoch,
            Verdict = Reason.VerdictOf(assessment.Reasons),
            Complete = assessment.IsComplete,
            Conditions = [.. assessment.Present.DescribeConditions()],
            Reasons = [.. assessment.Reasons.Select(ReasonOf)],
            Steps = [.. assessment.Steps.Select(StepOf)],
            NewOsds = [.. assessment.NewOsds],
            ShardsMoved = movement.ShardCount,
            BytesMoved = isKnown ? movement.Bytes : null,
            BytesMovedIfHeld = isKnown ? movement.BytesIfHeld : null,
            ShardsPending = movement.PendingShards,
            ShardsCancelled = movement.CancelledShards,
            BytesCancelled = movement.CancelledBytes,
            DroppedUpmaps = assessment.DroppedUpmaps,
            Before = StateOf(assessment.Before, assessment.Baseline.Usage),
            After = StateOf(assessment.After, assessment.Baseline.Usage),
            OsdUsage = listsOsds ? [.. UsageOf(assessment.Before, assessment.After)] : null,
        };
    }

    private static PreviewReasonData ReasonOf(Reason reason) =>
        new() { Severity = reason.Severity, Code = reason.Code, Text = reason.Text, Remedy = reason.Remedy };

    private static PreviewStepData StepOf(Step step) => new()
    {
        Line = step.Command.Line,
        Command = step.Command.Text,
        Meaning = string.Join(", then ", step.Meanings),
        Reply = step.Reply,
        IsSimulated = step.Gap is null,
        Verdict = step.Verdict,
    };

    private static IEnumerable<PreviewUsageData> UsageOf(Outlook before, Outlook after) =>
        before.Projection.Osds.Union(after.Projection.Osds).Order().Select(osd => new PreviewUsageData
        {
            Osd = osd,
            Before = Finite(before.LevelOf(osd)),
            After = Finite(after.LevelOf(osd)),
            IsUp = after.States.IsUp(osd),
        });

    private static PreviewStateData StateOf(Outlook outlook, ClusterUsage usage)
    {
        var osds = outlook.Osds.ToList();
        int? fullest = osds.Count > 0 && osds.TrueForAll(osd => outlook.LevelOf(osd) is not null) ? osds.MaxBy(outlook.LevelOf) : null;
        return new PreviewStateData
        {
            InactivePgs = outlook.Pools.Values.Sum(static pool => pool.Inactive),
            DegradedPgs = outlook.Pools.Values.Sum(static pool => pool.Degraded),
            FullestOsd = fullest,
            Fullest = fullest is { } top ? Finite(outlook.LevelOf(top)) : null,
            MostPgsOsd = osds.Count > 0 ? osds.MaxBy(outlook.PgsOn) : null,
            MostPgs = osds.Select(outlook.PgsOn).DefaultIfEmpty().Max(),
            Free = outlook.Pools.Keys.Order().DistinctBy(outlook.NameOf).ToDictionary(outlook.NameOf, outlook.Projection.FreeSpace),
            Space = [.. SpaceOf(outlook, usage)],
            FailuresChecked = outlook.Failures.Domains.CountBy(static domain => domain.Type).ToDictionary(),
            Failures = [.. FailuresOf(outlook)],
        };
    }

    private static IEnumerable<PreviewSpaceData> SpaceOf(Outlook outlook, ClusterUsage usage) =>
        UsableSpace.Of(outlook, usage).Select(space => new PreviewSpaceData
        {
            Pools = [.. space.Pools.Order().Select(outlook.NameOf)],
            Stored = space.Stored,
            Usable = space.Usable,
            UsableBalanced = space.Balanced,
        });

    private static IEnumerable<PreviewFailureData> FailuresOf(Outlook outlook) =>
        outlook.Failures.Found.Select(failure => new PreviewFailureData
        {
            Type = failure.Domain.Type,
            Name = failure.Domain.Name,
            StoppedPgs = failure.StoppedPgs.Values.Sum(),
            Pools = [.. failure.StoppedPgs.Keys.Order().Select(outlook.NameOf)],
            IsExpected = failure.IsExpected,
            FullestOsd = failure.Overflow?.Osd,
            Fullest = Finite(failure.Overflow?.Level),
        });

    private static double? Finite(double? level) => level is { } known && double.IsFinite(known) ? known : null;
}
