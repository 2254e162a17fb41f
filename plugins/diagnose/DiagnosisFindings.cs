using MgrPlatform.PluginSdk;
using MgrPlatform.Plugins.Diagnose.Monitors;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>A diagnosis as findings, which the host renders.</summary>
internal static class DiagnosisFindings
{
    private const int MaxShownOfKind = 5;
    private const int MaxDetailLines = 20;
    private const string BlindSpots = "Not examined: the clients' hosts, keys and caps, RBD locks, gateways, and most options.";

    /// <param name="showsAll">Whether to print every finding of a kind that has many.</param>
    public static ResultFindings Of(Diagnosis diagnosis, bool showsAll, string? failOn = null)
    {
        var limit = showsAll ? int.MaxValue : MaxShownOfKind;
        var hidden = diagnosis.Findings.GroupBy(static finding => finding.Id).SelectMany(kind => kind.Skip(limit)).ToList();
        var checks = diagnosis.Health is { } health ? DiagnosisJson.Checks(health) : [];
        return new ResultFindings
        {
            Headline = $"Ceph health: {diagnosis.Health?.Status ?? "unknown"}",
            Severity = diagnosis.Health?.Status switch { "HEALTH_OK" => "ok", "HEALTH_ERR" => "critical", _ => "warning" },
            Context = [.. checks.Select(static check => $"  {check.Key}: {check.Value.Summary.Message}")],
            Items = ToItems([.. diagnosis.Findings.Except<Finding>(hidden, ReferenceEqualityComparer.Instance)], separator: " &&\n"),
            Sections = [new() { Title = "Notes", Lines = [.. Notes(diagnosis, hidden).SelectMany(SplitFlags)] }],
            Summary = [Summary(diagnosis), Scope(diagnosis), BlindSpots],
            Incomplete = diagnosis switch
            {
                { Skipped: [var skipped, ..] } => $"Skipped {skipped.Id}: {skipped.Reason}",
                { Unexplained: [_, ..] } => $"The cause of {Wording.List(UnexplainedChecks(diagnosis))} is not known.",
                _ => null,
            },
            FailOn = failOn,
        };
    }

    /// <summary>Each fallback is an item of its own after all findings, so that it is not taken for the next step.</summary>
    /// <param name="separator">What joins the commands of a fallback.</param>
    public static List<ResultFinding> ToItems(List<Finding> findings, string separator) =>
    [
        .. findings.Select(ToItem),
        .. from finding in findings
           where finding.Fallback is not null
           where !findings.Exists(other => other is { Fallback: null, Fix: not null } && other.Fix == finding.Fix)
           group finding by finding.Fallback into same
           select new ResultFinding
           {
               Severity = "info",
               Title = $"Fallback for {Wording.List(same.Select(static finding => finding.Subject))}",
               Text = same.Key,
               Fix = FixOf(same.First())?.Replace(" && ", separator, StringComparison.Ordinal),
               Effect = same.First().Effect,
           },
    ];

    private static string? FixOf(Finding finding) =>
        finding is { Fix: not null, MovesData: true } ? $"{finding.Fix}  # moves data" : finding.Fix;

    private static ResultFinding ToItem(Finding finding) => new()
    {
        Severity = DiagnosisJson.Severity(finding),
        Title = $"{finding.Id} {finding.Subject} ({Title(finding)})",
        Text = finding.Cause,
        Evidence = finding.Evidence,
        Affects = finding.Affects,
        Advice = finding.Advice,
        Link = finding.Link,
        Fix = finding.Fallback is null ? FixOf(finding) : finding.Precaution,
        Effect = finding.Fallback is null ? finding.Effect : null,
    };

    private static string Title(Finding finding) => finding.Harm switch
    {
        Harm.BlockedIo => "blocked I/O",
        Harm.LostRedundancy => "lost redundancy",
        Harm.Slowness => "slowness",
        _ when finding.Id is "RECENT_CHANGE" or "UPGRADE_UNFINISHED" or "CLIENT_LIMIT" or "FS_POOL_TAG" => "possibly related",
        _ => finding.HasTemporaryHarm ? "probably temporary" : "no fault",
    };

    public static string Summary(Diagnosis diagnosis)
    {
        var found = diagnosis.Findings.Where(static finding => finding.Harm != Harm.None && finding.Id != Pgs.RemainingPgs.InactiveId)
            .CountBy(IsOnlyPlace).OrderBy(static kind => kind.Key)
            .Select(static one => one.Key ? $"only the place of {Wording.Count(one.Value, "fault")}" : Wording.Count(one.Value, "cause"));
        var summary = $"Found {string.Join(", and ", found.DefaultIfEmpty("no cause"))}.";
        if (diagnosis.Unexplained.Count > 0)
        {
            summary += $" The cause of {Wording.Count(UnexplainedChecks(diagnosis).Count(), "symptom")} is not known.";
        }

        if (diagnosis.Skipped.Count > 0)
        {
            summary += " The diagnosis is incomplete.";
        }

        return summary == "Found no cause." && diagnosis.Findings.Count == 0 ? "Found no fault." : summary;
    }

    public static string Scope(Diagnosis diagnosis) => $"Examined: {string.Join(", ", diagnosis.Examined.DefaultIfEmpty("nothing"))}.";

    public static IEnumerable<string> Details(Diagnosis diagnosis, string code) =>
    [
        .. Limit(diagnosis.HostsOf(code).Select(static host => $"On host {host.Key}: {string.Join(", ", host)}")),
        .. Limit(diagnosis.DetailsOf(code)),
    ];

    private static List<string> Limit(IEnumerable<string> lines) => lines.ToList() is var all && all.Count > MaxDetailLines
        ? [.. all[..(MaxDetailLines - 1)], $"... and {all.Count - MaxDetailLines + 1:N0} more; '-f json' lists all"]
        : all;

    /// <summary>Whether it names the daemon or host that has failed, and not why.</summary>
    private static bool IsOnlyPlace(Finding finding) => finding.Id is "MON_NO_QUORUM" or "MON_DOWN" or "MON_ELECTIONS" or "MGR_DOWN"
        or "MGR_UNRESPONSIVE" or "MGR_RESTART_LOOP" or "OSD_DOWN" or "OSD_SILENT" or "OSD_CRASH_LOOP" or "OSD_FLAPPING" or "PEERING_BLOCKED"
        or "FS_NO_MDS" or "MDS_UNRESPONSIVE" or "MDS_RANK_DAMAGED" or "MDS_RECOVERY_STUCK" or "MDS_RESTART_LOOP" or "SLOW_OSD"
        or "SLOW_HOST" or "SCRUB_COMMON_OSD" or "DAEMON_CRASH_LOOP" or "CRASH_COMMON_HOST" or "MGR_MODULE_HUNG";

    private static IEnumerable<string> UnexplainedChecks(Diagnosis diagnosis) =>
        diagnosis.Unexplained.Select(static symptom => symptom.Id).Distinct();

    private static string Line(string label, bool isExamined, IEnumerable<string> codes, string text) =>
        $"{(isExamined ? label : "NOT EXAMINED")} {string.Join(", ", codes)}: {text}";

    /// <summary>Notes are not wrapped, so the test of each flag gets its own line.</summary>
    private static string[] SplitFlags(string note) => note.Replace(". For ", ".\n  For ", StringComparison.Ordinal).Split('\n');

    private static IEnumerable<string> Indent(IEnumerable<string> lines) =>
        lines.Select(static line => $"  {line.ReplaceLineEndings(" ")}");

    private static string[] Notes(Diagnosis diagnosis, List<Finding> hidden) =>
    [
        .. hidden.CountBy(static finding => finding.Id)
            .Select(static kind => $"... and {kind.Value:N0} more of {kind.Key}; '-f json' lists all"),
        .. diagnosis.Dismissed.GroupBy(static check => check.Value, static check => check.Key)
            .SelectMany(same => Indent(Limit(diagnosis.DetailsOf(same)))
                .Prepend(Line("DISMISSED", same.Key.IsExamined, same, same.Key.Reason))),
        .. diagnosis.Unexplained.GroupBy(static one => one.Id, static one => Line("UNEXPLAINED", one.IsExamined, [one.Id], one.Message))
            .SelectMany(group => group.Concat(Indent(Details(diagnosis, group.Key)))),
        .. diagnosis.Health?.Checks.Where(static check => check.Value.Muted)
            .Select(static check => $"MUTED {check.Key}: {check.Value.Summary.Message}") ?? [],
        .. diagnosis.Skipped.GroupBy(static skipped => skipped.Reason, static skipped => skipped.Id)
            .Select(static group => $"SKIPPED {string.Join(", ", group)}: {group.Key}"),
    ];
}
