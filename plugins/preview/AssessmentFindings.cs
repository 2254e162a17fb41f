using System.Globalization;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Preview;

/// <summary>An assessment as findings. A pool is listed only if its free space changes.</summary>
/// <param name="isPlain">Whether they are for plain text, which has little room and may have no color.</param>
internal sealed class AssessmentFindings(PreviewResult assessment, bool isPlain)
{
    /// <summary>Pinning is worth a mention if it leaves at most this share of the bytes.</summary>
    private const double MuchLess = 0.5;

    /// <summary>Pools with less of the data are too small to extrapolate.</summary>
    private const double MinShareOfData = 0.01;

    private const int MaxSteps = 80;
    private const int MaxCommandLength = 48;

    private readonly PreviewState _before = assessment.Before;
    private readonly PreviewState _after = assessment.After;
    private readonly bool _isComplete = assessment.Complete;

    public ResultFindings ToFindings(string failOn) => new()
    {
        Headline = $"Verdict: {assessment.Verdict}{(_isComplete ? "" : " (incomplete)")}",
        Context = [.. assessment.Conditions.Select(static condition => $"Now: {condition}")],
        Items = [.. assessment.Reasons.Select(ToFinding)],
        Sections = [.. Sections()],
        Incomplete = _isComplete ? null : assessment.Reasons.First(static one => one.Code is "not_simulated" or "unknown_sizes").Text,
        FailOn = failOn,
        Failure = assessment.Verdict == "unsafe" ? "the change is unsafe" : "the change has a warning",
    };

    /// <summary>Both states are those after all backfill. While Ceph has data to copy, the first is not the present one.</summary>
    private bool IsCopying => assessment.Conditions.Count > 0 && assessment.ShardsPending + assessment.ShardsCancelled > 0;

    private string BeforeTitle => IsCopying ? "Without the change" : "Before";

    private string AfterTitle => IsCopying ? "With the change" : "After";

    private string Later => IsCopying ? " after backfill" : "";

    /// <summary>The remedies of these reasons all amount to letting the PGs recover first.</summary>
    private static bool AdvisesRecovery(PreviewReason reason) =>
        reason is { Remedy: not null, Code: "data_lost" or "inactive" or "not_recovered" or "degraded" or "unknown_sizes" };

    private ResultTable<PreviewUsage> UsageTable(IEnumerable<PreviewUsage> osds) => ResultTable.Of(osds)
        .Text("osd", static osd => $"osd.{osd.Osd}")
        .Percent("before", static osd => osd.Before, BeforeTitle)
        .Percent("after", static osd => osd.After, AfterTitle)
        .Text("state", static osd => osd.IsUp ? "up" : "down", "State");

    private static string Count(long? count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    private static string Fullest(PreviewState state) => state.FullestOsd is { } osd
        ? $"{state.Fullest?.ToString("0.0%", CultureInfo.InvariantCulture)} (osd.{osd})"
        : "unknown";

    private static string Survived(PreviewState state, string type)
    {
        if (state.InactivePgs > 0)
        {
            return "none (PGs are inactive)";
        }

        var all = state.FailuresChecked.GetValueOrDefault(type);
        var failures = state.Failures.Where(failure => failure.Type == type).ToList();
        var stopping = failures.Count(static failure => failure.StoppedPgs > 0);
        var overflowing = failures.Count - stopping;
        string[] causes = [stopping > 0 ? $"{stopping} stop I/O" : "", overflowing > 0 ? $"{overflowing} overfill" : ""];
        var detail = string.Join(", ", causes.Where(static cause => cause.Length > 0));

        // Without sizes, only the failures that stop I/O are known.
        var isKnown = state.FullestOsd is not null;
        return $"{(isKnown ? "" : "at most ")}{all - failures.Count} of {all}{(detail.Length > 0 ? $" ({detail})" : "")}";
    }

    private static string PoolsOf(PreviewSpace space) => string.Join(", ", space.Pools);

    /// <summary>Unsafe reasons come first. Each keeps its remedy, because waiting may cure one step and not another.</summary>
    private bool RepeatsRemedy(PreviewReason reason, int index) =>
        reason.Severity != "unsafe" && AdvisesRecovery(reason) && assessment.Reasons.Take(index).Any(AdvisesRecovery);

    private ResultFinding ToFinding(PreviewReason reason, int index) => new()
    {
        Severity = reason.Severity == "unsafe" ? "critical" : "warning",
        Text = reason.Text,
        Advice = RepeatsRemedy(reason, index) ? null : reason.Remedy,
    };

    private IEnumerable<FindingsSection> Sections()
    {
        if (assessment.Steps.Count > 1)
        {
            yield return new() { Title = "Steps", Table = StepTable() };
        }

        yield return new() { Title = "Effects", Lines = [.. DescribeMovement()] };
        if (!_isComplete)
        {
            yield break; // Any figure could be wrong.
        }

        var comparison = ResultTable.Of<string[]>([.. StateRows(), .. FailureRows(), .. SpaceRows(), .. PoolRows()])
            .Text("metric", static row => row[0], title: "")
            .Text("before", static row => row[1], BeforeTitle.ToUpperInvariant())
            .Text("after", static row => row[2], AfterTitle.ToUpperInvariant());
        yield return new() { Title = "Before and after", Table = comparison };
        if (assessment.OsdUsage is { } osds)
        {
            yield return new() { Title = "OSD usage after all backfill", Table = UsageTable(osds), Chart = "usage" };
        }
    }

    private IEnumerable<string> DescribeMovement()
    {
        if (assessment.NewOsds is [_, ..] osds)
        {
            var isRange = osds.Count > 2 && osds[^1] - osds[0] == osds.Count - 1;
            var ids = isRange ? $"{osds[0]} to {osds[^1]}" : string.Join(' ', osds);
            yield return $"The new OSDs get the IDs {ids}. With other IDs, the placement differs.";
        }

        if (assessment.Steps is [var step] && IsTranslated(step))
        {
            yield return $"Understood as: {step.Meaning}.";
        }

        if (assessment.Steps is [var only] && only.Reply.Trim() is { Length: > 0 } reply)
        {
            yield return $"Ceph would reply: {reply.ReplaceLineEndings(" ")}";
        }

        var shards = assessment.ShardsMoved;
        var bytes = assessment.BytesMoved;
        var amount = $"{ByteSize.Format(bytes)} in {Count(shards, "shard")}";
        if (!_isComplete)
        {
            yield return shards == 0 ? "It is unknown whether data moves." : $"Data to move, as far as known: {amount}.";
            yield break;
        }

        yield return shards == 0 ? DescribeNoMovement() : $"Data to move: {amount}.";
        if (assessment.ShardsCancelled is > 0 and var cancelled)
        {
            var size = ByteSize.Format(assessment.BytesCancelled);
            yield return $"It cancels the backfill or recovery of {Count(cancelled, "shard")} ({size}).";
        }

        if (assessment.BytesMovedIfHeld is { } held && held < MuchLess * bytes)
        {
            yield return held == 0
                ? "'rebalance hold' can keep all of it in place, and 'rebalance start' then moves data gradually."
                : $"With 'rebalance hold', only about {ByteSize.Format(held)} would move.";
        }

        if (assessment.DroppedUpmaps is > 0 and var upmaps)
        {
            yield return $"The monitors drop the upmaps of {Count(upmaps, "PG")}. Reverting the change does not restore them.";
        }
    }

    private string DescribeNoMovement()
    {
        if (assessment.ShardsPending is > 0 and var pending)
        {
            return assessment.Conditions.Count == 0
                ? $"Afterwards, Ceph must check or recover up to {Count(pending, "shard")}."
                : $"The change adds nothing to the {Count(pending, "shard")} that Ceph still has to copy.";
        }

        var movesLater = assessment.Reasons.Any(static reason => reason.Code == "marked_out");
        return movesLater ? "The commands themselves move no data." : "No data moves.";
    }

    private string[] Row(string title, Func<PreviewState, string> describe) => [title, describe(_before), describe(_after)];

    private string[][] StateRows() =>
    [
        Row("Inactive PGs", static state => $"{state.InactivePgs}"),
        Row($"Degraded PGs{Later}", static state => $"{state.DegradedPgs}"),
        Row($"Fullest OSD{Later}", Fullest),
        Row($"Most PGs on an OSD{Later}", static state => $"{state.MostPgs}"),
    ];

    private IEnumerable<string[]> FailureRows() =>
        _before.FailuresChecked.Keys.Union(_after.FailuresChecked.Keys)
            .Select(type => Row($"Failures survived: {type}", state => Survived(state, type)));

    /// <summary>They answer the purchase question, so they appear only with new OSDs.</summary>
    private IEnumerable<string[]> SpaceRows()
    {
        var spaces = assessment.NewOsds.Count > 0 ? _after.Space : [];
        var total = spaces.Sum(static space => space.Stored);
        foreach (var space in spaces.Where(space => space.Stored > MinShareOfData * total))
        {
            var pools = space.Pools;
            var name = pools.Count > 2 ? $"{pools[0]} and {pools.Count - 1} more" : PoolsOf(space);
            yield return Row($"Usable: {name}", state => Size(state, space, static same => same.Usable));
            yield return Row("  after balancing, at best", state => Size(state, space, static same => same.UsableBalanced));
        }

        static string Size(PreviewState state, PreviewSpace wanted, Func<PreviewSpace, long?> member)
        {
            var same = state.Space.Where(space => PoolsOf(space) == PoolsOf(wanted));
            return ByteSize.Format(same.Select(member).FirstOrDefault());
        }
    }

    private IEnumerable<string[]> PoolRows()
    {
        var pools = _before.Free.Keys.Union(_after.Free.Keys);
        return pools.Select(pool => Row($"Free: {pool}", state => Free(state, pool))).Where(static row => row[1] != row[2]);

        static string Free(PreviewState state, string pool) =>
            state.Free.TryGetValue(pool, out var bytes) ? ByteSize.Format(bytes) : "-";
    }

    /// <summary>Of a long script, it lists only the steps that change the verdict.</summary>
    private ResultTable<PreviewStep> StepTable()
    {
        var steps = assessment.Steps;
        var firstUnsafe = steps.FirstOrDefault(static step => step.Verdict == "unsafe");
        var shown = steps.Where((step, index) => steps.Count <= MaxSteps || index == 0 || StateOf(step) != StateOf(steps[index - 1]));
        return ResultTable.Of(shown)
            .Text("line", static step => $"{step.Line}")
            .Text("severity", step => isPlain && step == firstUnsafe ? "UNSAFE <--" : StateOf(step), "SO FAR")
            .Text("command", step => isPlain ? Shorten(step.Command) : step.Command)
            .Text("meaning", Explain, "UNDERSTOOD AS");

        static string StateOf(PreviewStep step) => step.IsSimulated || step.Verdict == "unsafe" ? step.Verdict : "not simulated";
    }

    /// <summary>A Ceph command needs no translation, but its reply can reveal a typo.</summary>
    private static string Explain(PreviewStep step) => step switch
    {
        { Meaning: "" } => step.IsSimulated ? "no effect" : "",
        { Reply.Length: > 0 } when !IsTranslated(step) => step.Reply.ReplaceLineEndings(" ").Trim(),
        _ => step.Meaning.ReplaceLineEndings(" "),
    };

    private static bool IsTranslated(PreviewStep step) => !step.Command.Contains(step.Meaning, StringComparison.Ordinal);

    private static string Shorten(string command)
    {
        var line = string.Join(' ', command.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        return line.Length > MaxCommandLength ? $"{line[..(MaxCommandLength - 3)]}..." : line;
    }
}
