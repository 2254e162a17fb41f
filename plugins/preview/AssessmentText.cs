using System.Globalization;
using System.Text.Json;
using MgrPlatform.Plugins.Rebalance;

namespace MgrPlatform.Plugins.Preview;

/// <summary>Formats an assessment for a terminal. The verdict comes first, and a pool is listed only if its free space changes.</summary>
internal sealed class AssessmentText(JsonElement assessment)
{
    /// <summary>Pinning is worth a mention if it leaves at most this share of the bytes.</summary>
    private const double MuchLess = 0.5;

    /// <summary>Pools with less of the data are too small to extrapolate.</summary>
    private const double MinShareOfData = 0.01;

    private const int MaxSteps = 40;

    private readonly JsonElement _before = assessment.GetProperty("before");
    private readonly JsonElement _after = assessment.GetProperty("after");
    private readonly bool _isComplete = assessment.GetProperty("complete").GetBoolean();

    public string Format()
    {
        var reasons = ListOf(assessment, "reasons");
        string[] verdict =
        [
            $"Verdict: {assessment.GetProperty("verdict")}{(_isComplete ? "" : " (incomplete)")}",
            .. ListOf(assessment, "conditions").Select(static condition => $"Now: {condition}"),
            .. reasons.Select(static reason => $"- {reason.GetProperty("text")}"),
            .. reasons.Select(static reason => reason.GetProperty("remedy").GetString()).OfType<string>().Distinct(),
        ];

        // Any figure of an incomplete assessment could be wrong.
        var comparison = _isComplete
            ? TextLayout.Table(["", "BEFORE", "AFTER"], [.. StateRows(), .. FailureRows(), .. SpaceRows(), .. PoolRows()])
            : "";
        return TextLayout.Paragraphs(string.Join('\n', verdict), string.Join('\n', DescribeMovement()), comparison, StepTable()) + "\n";
    }

    private static List<JsonElement> ListOf(JsonElement json, string name) => [.. json.GetProperty(name).EnumerateArray()];

    private static long? NumberOf(JsonElement json, string name) =>
        json.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.Number ? value.GetInt64() : null;

    private static string Count(long? count, string noun) => count == 1 ? $"1 {noun}" : $"{count} {noun}s";

    private static string Fullest(JsonElement state) => NumberOf(state, "fullest_osd") is { } osd
        ? $"{state.GetProperty("fullest").GetDouble().ToString("0.0%", CultureInfo.InvariantCulture)} (osd.{osd})"
        : "unknown";

    private static string Survived(JsonElement state, string type)
    {
        if (NumberOf(state, "inactive_pgs") > 0)
        {
            return "none (PGs are inactive)";
        }

        var all = NumberOf(state.GetProperty("failures_checked"), type) ?? 0;
        var failures = ListOf(state, "failures").FindAll(failure => failure.GetProperty("type").ValueEquals(type));
        var stopping = failures.Count(static failure => NumberOf(failure, "stopped_pgs") > 0);
        var overflowing = failures.Count - stopping;
        string[] causes = [stopping > 0 ? $"{stopping} stop I/O" : "", overflowing > 0 ? $"{overflowing} overfill" : ""];
        var detail = string.Join(", ", causes.Where(static cause => cause.Length > 0));

        // Without sizes, only the failures that stop I/O are known.
        var isKnown = NumberOf(state, "fullest_osd") is not null;
        return $"{(isKnown ? "" : "at most ")}{all - failures.Count} of {all}{(detail.Length > 0 ? $" ({detail})" : "")}";
    }

    private static string PoolsOf(JsonElement space) => string.Join(", ", ListOf(space, "pools"));

    private IEnumerable<string> DescribeMovement()
    {
        if (ListOf(assessment, "new_osds") is [_, ..] osds)
        {
            var isRange = osds.Count > 2 && osds[^1].GetInt32() - osds[0].GetInt32() == osds.Count - 1;
            var ids = isRange ? $"{osds[0]} to {osds[^1]}" : string.Join(' ', osds);
            yield return $"The new OSDs get the IDs {ids}. With other IDs, the placement differs.";
        }

        if (ListOf(assessment, "steps") is [var only] && $"{only.GetProperty("reply")}".Trim() is { Length: > 0 } reply)
        {
            yield return $"Ceph would reply: {reply}";
        }

        var shards = NumberOf(assessment, "shards_moved");
        var bytes = NumberOf(assessment, "bytes_moved");
        var amount = $"{ByteSize.Format(bytes)} in {Count(shards, "shard")}";
        if (!_isComplete)
        {
            yield return shards == 0 ? "It is unknown whether data moves." : $"Data to move, as far as known: {amount}.";
            yield break;
        }

        yield return shards == 0 ? DescribeNoMovement() : $"Data to move: {amount}.";
        if (NumberOf(assessment, "shards_cancelled") is > 0 and var cancelled)
        {
            var size = ByteSize.Format(NumberOf(assessment, "bytes_cancelled"));
            yield return $"It cancels the backfill or recovery of {Count(cancelled, "shard")} ({size}).";
        }

        if (NumberOf(assessment, "bytes_moved_if_held") is { } held && held < MuchLess * bytes)
        {
            yield return held == 0
                ? "'rebalance hold' can keep all of it in place, and 'rebalance start' then moves data gradually."
                : $"With 'rebalance hold', only about {ByteSize.Format(held)} would move.";
        }

        if (NumberOf(assessment, "dropped_upmaps") is > 0 and var upmaps)
        {
            yield return $"The monitors drop the upmaps of {Count(upmaps, "PG")}. Reverting the change does not restore them.";
        }
    }

    private string DescribeNoMovement()
    {
        if (NumberOf(assessment, "shards_pending") is > 0 and var pending)
        {
            return $"The change adds nothing to the {Count(pending, "shard")} that Ceph still has to copy.";
        }

        var movesLater = ListOf(assessment, "reasons").Exists(static reason => reason.GetProperty("code").ValueEquals("marked_out"));
        return movesLater ? "The commands themselves move no data." : "No data moves.";
    }

    private string[] Row(string title, Func<JsonElement, string> describe) => [title, describe(_before), describe(_after)];

    private string[][] StateRows() =>
    [
        Row("Inactive PGs", static state => $"{NumberOf(state, "inactive_pgs")}"),
        Row("Degraded PGs", static state => $"{NumberOf(state, "degraded_pgs")}"),
        Row("Fullest OSD", Fullest),
        Row("Most PGs on an OSD", static state => $"{NumberOf(state, "most_pgs")}"),
    ];

    private IEnumerable<string[]> FailureRows() =>
        KeysOf("failures_checked").Select(type => Row($"Failures survived: {type}", state => Survived(state, type)));

    /// <summary>They answer the purchase question, so they appear only with new OSDs.</summary>
    private IEnumerable<string[]> SpaceRows()
    {
        var spaces = ListOf(assessment, "new_osds").Count > 0 ? ListOf(_after, "space") : [];
        var total = spaces.Sum(static space => NumberOf(space, "stored"));
        foreach (var space in spaces.Where(space => NumberOf(space, "stored") > MinShareOfData * total))
        {
            var pools = ListOf(space, "pools");
            var name = pools.Count > 2 ? $"{pools[0]} and {pools.Count - 1} more" : PoolsOf(space);
            yield return Row($"Usable: {name}", state => Size(state, space, "usable"));
            yield return Row("  after balancing, at best", state => Size(state, space, "usable_balanced"));
        }

        static string Size(JsonElement state, JsonElement wanted, string member)
        {
            var same = ListOf(state, "space").Where(space => PoolsOf(space) == PoolsOf(wanted));
            return ByteSize.Format(same.Select(space => NumberOf(space, member)).FirstOrDefault());
        }
    }

    private IEnumerable<string[]> PoolRows()
    {
        return KeysOf("free").Select(pool => Row($"Free: {pool}", state => Free(state, pool))).Where(static row => row[1] != row[2]);

        static string Free(JsonElement state, string pool) =>
            state.GetProperty("free").TryGetProperty(pool, out _) ? ByteSize.Format(NumberOf(state.GetProperty("free"), pool)) : "-";
    }

    private IEnumerable<string> KeysOf(string name) => new[] { _before, _after }
        .SelectMany(state => state.GetProperty(name).EnumerateObject())
        .Select(static member => member.Name)
        .Distinct();

    /// <summary>Of a long script, it lists only the steps that change the verdict.</summary>
    private string StepTable()
    {
        var steps = ListOf(assessment, "steps").ConvertAll(static step => new[]
        {
            $"{step.GetProperty("line")}",
            step.GetProperty("is_simulated").GetBoolean() ? $"{step.GetProperty("verdict")}" : "not simulated",
            $"{step.GetProperty("command")}".ReplaceLineEndings(" "),
            $"{step.GetProperty("reply")}".ReplaceLineEndings(" ").Trim(),
        });
        var shown = steps.Where((step, index) => steps.Count <= MaxSteps || index == 0 || step[1] != steps[index - 1][1]);
        return steps.Count > 1 ? TextLayout.Table(["LINE", "SO FAR", "COMMAND", "REPLY"], shown) : "";
    }
}
