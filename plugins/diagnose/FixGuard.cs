using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rebalance;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>Has the host assess the commands of the findings, as <c>preview</c> does, and withholds those that are unsafe.</summary>
internal static class FixGuard
{
    /// <summary>An assessment maps every PG, so their number must not grow with the cluster.</summary>
    public const int MaxAssessments = 5;

    /// <param name="findings">The most harmful first.</param>
    /// <param name="assess">Returns the assessment of a script.</param>
    public static async Task ReviewAsync(List<Finding> findings, Func<string, Task<JsonElement>> assess)
    {
        var assessments = new Dictionary<string, Task<JsonElement>>();
        for (var index = 0; index < findings.Count; index++)
        {
            // The assessment simulates only changes of the OSD map, and has no objection to any other command.
            if (findings[index].Fix is not { } fix || !fix.Contains("ceph osd ", StringComparison.Ordinal))
            {
                continue;
            }

            if (!assessments.ContainsKey(fix) && assessments.Count < MaxAssessments)
            {
                assessments[fix] = assess(fix);
            }

            findings[index] = assessments.TryGetValue(fix, out var assessment)
                ? await ApplyAsync(findings[index], assessment)
                : Withhold(findings[index], "Resolve the findings above, and then run diagnose again.");
        }
    }

    public static async Task<JsonElement> AssessAsync(ClusterData cluster, string script)
    {
        var model = await cluster.GetPlacementAsync();
        return await model.AssessAsync(new JsonObject { ["script"] = script }, rebuilds: false, cluster.CancellationToken);
    }

    private static async Task<Finding> ApplyAsync(Finding finding, Task<JsonElement> pending)
    {
        JsonElement assessment;
        try
        {
            assessment = await pending;
        }
        catch (Exception error) when (error is ModuleCallException or MissingDataException)
        {
            return Withhold(finding, $"Its assessment failed: {error.Message}");
        }

        var reasons = assessment.Items("reasons").Where(static reason => reason.Text("code") != "not_simulated").ToList();
        if (assessment.Text("verdict") == "unsafe")
        {
            return Withhold(finding, reasons[0].Text("text"));
        }

        var effect = string.Join(' ', reasons.Select(static reason => reason.Text("text")));
        if (assessment.Items("steps").Any(IsUnsimulatedCrushChange))
        {
            return finding with { Effect = $"The data that it moves cannot be simulated. {effect}".TrimEnd(), MovesData = true };
        }

        long? bytes = assessment.At("bytes_moved") is { ValueKind: JsonValueKind.Number } number ? number.GetInt64() : null;
        if (bytes > 0 && !reasons.Any(static reason => reason.Text("code") == "much_data"))
        {
            effect = $"It moves {ByteSize.Format(bytes)}. {effect}".TrimEnd();
        }

        var movesData = assessment.Number("shards_moved") > 0;
        return finding with { Effect = effect.Length > 0 ? effect : null, MovesData = movesData, BytesMoved = bytes };
    }

    /// <summary>For example, a change to a straw bucket.</summary>
    private static bool IsUnsimulatedCrushChange(JsonElement step) =>
        step.At("is_simulated") is { ValueKind: JsonValueKind.False }
        && step.Text("command").Contains("osd crush ", StringComparison.Ordinal);

    private static Finding Withhold(Finding finding, string reason) =>
        finding with { Fix = null, Effect = $"The command is withheld. {reason}" };
}
