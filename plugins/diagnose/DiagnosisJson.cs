using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Documents;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>A diagnosis as JSON. It has every member that the output of <c>checkup</c> has.</summary>
internal static class DiagnosisJson
{
    public static JsonObject Format(Diagnosis diagnosis) => new()
    {
        ["findings"] = Array(diagnosis.Findings, finding => Format(finding, diagnosis.Health)),
        ["unexplained"] = Array(diagnosis.Unexplained, entry => new JsonObject
        {
            ["id"] = entry.Id,
            ["message"] = entry.Message,
            ["examined"] = entry.IsExamined,
            ["hosts"] = Array(
                diagnosis.HostsOf(entry.Id),
                static host => new JsonObject { ["host"] = host.Key, ["daemons"] = Array(host, static name => name) }),
        }),
        ["dismissed"] = Array(diagnosis.Dismissed, static entry =>
            new JsonObject { ["id"] = entry.Key, ["reason"] = entry.Value.Reason, ["examined"] = entry.Value.IsExamined }),
        ["examined"] = Array(diagnosis.Examined, static id => id),
        ["skipped"] = Array(diagnosis.Skipped, static entry => new JsonObject { ["id"] = entry.Id, ["reason"] = entry.Reason }),
        ["health"] = diagnosis.Health is { } health ? Format(health) : null,
    };

    public static string Severity(Finding finding) => finding.Harm switch
    {
        Harm.BlockedIo => "critical",
        Harm.None when !finding.HasTemporaryHarm => "info",
        _ => "warning",
    };

    /// <summary>The checks that are not muted, errors first.</summary>
    public static IEnumerable<KeyValuePair<string, HealthReportCheck>> Checks(HealthReport health) => health.Checks
        .Where(static check => !check.Value.Muted)
        .OrderBy(static check => check.Value.Severity != "HEALTH_ERR")
        .ThenBy(static check => check.Key, StringComparer.Ordinal);

    private static JsonObject Format(Finding finding, HealthReport? health) => new()
    {
        ["id"] = finding.Id,
        ["severity"] = Severity(finding),
        ["harm"] = finding.Harm switch
        {
            Harm.BlockedIo => "blocked_io",
            Harm.LostRedundancy => "lost_redundancy",
            Harm.Slowness => "slowness",
            _ => "none",
        },
        ["subject"] = finding.Subject,
        ["reason"] = finding.Cause,
        ["evidence"] = Array(finding.Evidence, static line => line),
        ["affects"] = finding.Affects,
        ["explains"] = Array(finding.Explains.Where(code => health?.Checks.ContainsKey(code) == true), static code => code),
        ["fix"] = finding.Fix,
        ["moves_data"] = finding.MovesData,
        ["is_fallback"] = finding.Fallback is not null,
        ["advice"] = finding.Fallback is null ? finding.Advice : $"{finding.Advice} {finding.Fallback}",
        ["link"] = finding.Link,
        ["effect"] = finding.Effect,
        ["bytes_moved"] = finding.BytesMoved,
    };

    private static JsonObject Format(HealthReport health) => new()
    {
        ["status"] = health.Status,
        ["checks"] = Array(Checks(health), static check => new JsonObject
        {
            ["id"] = check.Key,
            ["severity"] = check.Value.Severity,
            ["message"] = check.Value.Summary.Message,
            ["detail"] = Array(check.Value.Detail, static detail => detail.Message),
        }),
    };

    private static JsonArray Array<T>(IEnumerable<T> items, Func<T, JsonNode?> format) => new([.. items.Select(format)]);
}
