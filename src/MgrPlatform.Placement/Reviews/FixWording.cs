using MgrPlatform.Placement.Assessments;
using MgrPlatform.Wire.Text;
using static MgrPlatform.Placement.Assessments.Wording;

namespace MgrPlatform.Placement.Reviews;

/// <summary>Words the effect of an accepted fix, and the remedy for a withheld one.</summary>
internal static class FixWording
{
    public const string UnknownMovement = "The data that it moves cannot be simulated.";

    public static string? EffectOf(Assessment assessment, List<Reason> reasons, bool movesData)
    {
        List<string> sentences = movesData ? [.. DescribeMovement(assessment)] : [];
        sentences.AddRange(DescribeAdmittedData(assessment));
        if (assessment.DroppedUpmaps > 0)
        {
            sentences.Add($"It drops {Count(assessment.DroppedUpmaps, "upmap")}, which reverting it does not restore.");
        }

        var shown = movesData ? reasons : reasons.Except(assessment.Present.FindGaps());
        sentences.AddRange(shown.Select(static reason => reason.Text));
        return sentences.Count > 0 ? string.Join(' ', sentences.Distinct()) : null;
    }

    public static string? RemedyFor(Reason reason, Outlook present) => reason.Remedy ?? reason.Code switch
    {
        "degraded" or "failure_stops_io" or "inactive" or "unplaced" when present.States.FindDown() is [_, ..] down =>
            $"First start or replace {NameOsds(down, present.Map)}, and then check again.",
        "degraded" or "unplaced" => "First add failure domains, until CRUSH finds an OSD for every shard.",
        "failure_stops_io" => "First add failure domains, and use a rule that puts fewer shards of a PG in each.",
        "inactive" => "First let degraded PGs recover, and make sure that CRUSH finds an OSD for every shard.",
        "full" or "backfillfull" => "First even out the OSDs' usage, add capacity, or delete data.",
        QuotaGrowth.Code => "First add capacity, or find a smaller quota that fits with 'mgrp preview'.",
        "pg_limit" => "First add OSDs, or lower the pg_num of other pools.",
        _ => null,
    };

    /// <summary>A higher limit or a removed flag maps no PG, but it lets more data reach the OSDs.</summary>
    private static IEnumerable<string> DescribeAdmittedData(Assessment assessment)
    {
        var (before, after) = (assessment.Before, assessment.After);
        if (QuotaGrowth.Of(assessment.Baseline, before, after) is { } growth)
        {
            yield return growth.Text;
        }

        var ratios = FullRatios.Effective(after.Map);
        var isRaised = ratios.Full > FullRatios.Effective(before.Map).Full;
        var isResumed = (before.Map.Client.Flags & ~after.Map.Client.Flags & Judge.Holding) != 0;
        if ((isRaised || isResumed) && after.Osds.Any() && after.Osds.All(osd => after.LevelOf(osd) is not null))
        {
            var fullest = after.Osds.MaxBy(after.LevelOf);
            yield return $"Writes stop when an OSD reaches {Percent(ratios.Full)}, and osd.{fullest} is at "
                + $"{Percent(after.LevelOf(fullest))}, including any pending backfill.";
        }
    }

    private static IEnumerable<string> DescribeMovement(Assessment assessment)
    {
        var (movement, after) = (assessment.Movement, assessment.After);
        if (movement.ShardCount == 0)
        {
            yield return after != assessment.Before && assessment.Steps.TrueForAll(static step => step.Gap is null)
                ? "It remaps no PG by itself. Data that moves as a consequence is not simulated."
                : UnknownMovement;
            yield break;
        }

        var amount = movement.Bytes is { } bytes ? $"about {Sizes.Bytes(bytes)} in " : "";
        yield return $"It moves {amount}{Count(movement.ShardCount, "shard")}.";
        if (after.Osds.All(osd => after.LevelOf(osd) is not null))
        {
            var fullest = after.Osds.MaxBy(after.LevelOf);
            yield return FormattableString.Invariant($"The fullest OSD is then osd.{fullest} at about {after.LevelOf(fullest):0%}.");
        }

        // A new rule has done its work once the placement obeys it. Other fixes are meant to move data, which a hold would prevent.
        var setsRule = assessment.Steps.SelectMany(static step => step.Operations)
            .Any(static operation => operation.Words is ["osd", "pool", "set", _, "crush_rule", ..]);
        if (setsRule && movement.BytesIfHeld is { } held && held < movement.Bytes / 2)
        {
            yield return $"With 'rebalance hold', about {Sizes.Bytes(held)} would move.";
        }
    }
}
