using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>A diagnosis as one table, so that the console's page needs only one run.</summary>
internal static class DiagnosisTable
{
    /// <param name="healthCheck">The code of the health check whose causes are shown, or null for all.</param>
    public static ResultTable Format(Diagnosis diagnosis, string? healthCheck) => ResultTable.Of(Rows(diagnosis, healthCheck))
        .Text("finding", static row => row.Heading, "Finding")
        .Text("severity", static row => row.Severity, "Severity")
        .Text("reason", static row => row.Reason, "Reason")
        .Text("evidence", static row => row.Details ?? string.Join(' ', row.Finding?.Evidence ?? []), "Evidence")
        .Text("affects", static row => row.Finding?.Affects ?? "", "Affects")
        .Text("advice", static row => $"{row.Finding?.Advice} {row.Finding?.Link}".Trim(), "Next step")
        .Text("fix", static row => row.Finding?.Fix ?? "", "Run")
        .Text("effect", static row => row.Finding?.Effect ?? "", "Effect");

    internal static List<Row> Rows(Diagnosis diagnosis, string? healthCheck)
    {
        var findings = diagnosis.Findings.Where(finding => healthCheck is null || finding.Explains.Contains(healthCheck)).ToList();
        var symptoms = diagnosis.Unexplained.Where(symptom => healthCheck is null || symptom.Id == healthCheck).ToList();
        List<Row> rows =
        [
            .. DiagnosisFindings.ToItems(findings, " && ").Select(static item => new Row(item.Title!, item.Severity, item.Text, item)),
            .. symptoms.Select(symptom =>
                OfCheck(symptom.Id, symptom.IsExamined ? $"The cause of {symptom.Id} is not known" : null, "warning", symptom.Message)),
            .. diagnosis.Skipped.GroupBy(static skipped => skipped.Reason, static skipped => skipped.Id)
                .Select(static group => new Row($"Skipped: {string.Join(", ", group)}", "info", group.Key)),
        ];
        if (diagnosis.Findings.Count + diagnosis.Unexplained.Count > findings.Count + symptoms.Count)
        {
            rows.Add(new Row($"There are results that do not concern {healthCheck}", "info", "Clear the health check to see them."));
        }

        if (rows.Count == 0)
        {
            rows.Add(new Row(DiagnosisFindings.Summary(diagnosis), "ok", DiagnosisFindings.Scope(diagnosis)));
        }

        var dismissed = diagnosis.Dismissed.Where(check => healthCheck is null || check.Key == healthCheck)
            .Select(check => OfCheck(check.Key, check.Value.IsExamined ? $"Dismissed: {check.Key}" : null, "info", check.Value.Reason));
        return [.. rows, .. dismissed];

        Row OfCheck(string code, string? heading, string severity, string reason) =>
            new(heading ?? $"Not examined: {code}", severity, reason,
                Details: string.Join("; ", DiagnosisFindings.Details(diagnosis, code)));
    }

    internal sealed record Row(string Heading, string Severity, string Reason, ResultFinding? Finding = null, string? Details = null);
}
