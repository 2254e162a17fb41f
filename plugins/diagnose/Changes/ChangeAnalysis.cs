using System.Text.Json;
using MgrPlatform.Plugins.Diagnose.Pgs;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose.Changes;

/// <summary>Lists what changed before the symptoms began. That is evidence and no proof, so it blames nothing. It runs last.</summary>
internal sealed class ChangeAnalysis : IAnalysis
{
    private const int MaxShown = 3;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(10);

    /// <summary>A command can be logged after the health check that it raises.</summary>
    private static readonly TimeSpan LogDelay = TimeSpan.FromSeconds(2);

    public string Id => "changes";

    public async Task RunAsync(ClusterData cluster, Diagnosis diagnosis)
    {
        var health = await cluster.GetHealthAsync();
        var lastStep = health.Checks.GetValueOrDefault("OSD_UPGRADE_FINISHED")?.Summary.Message;
        if (FindUpgrade(await RunningVersion.ReadAsync(cluster), lastStep) is { } upgrade)
        {
            diagnosis.Findings.Add(upgrade with { Explains = ["DAEMON_OLD_VERSION", "OSD_UPGRADE_FINISHED"] });
        }

        diagnosis.AccountForHealthChecks();
        var causes = diagnosis.Findings.FindAll(static finding => finding.Harm != Harm.None || finding.HasTemporaryHarm);
        if (causes.Count + diagnosis.Unexplained.Count > 0 && await cluster.IsLiveAsync())
        {
            var codes = causes.MinBy(static finding => finding.Harm)?.Explains ?? diagnosis.Unexplained.Select(static entry => entry.Id);
            await ReportChangesAsync(cluster, diagnosis, codes.Where(health.Checks.ContainsKey));
        }
    }

    /// <param name="lastStep">Ceph's message that <c>require_osd_release</c> is behind, if there is one.</param>
    public static Finding? FindUpgrade(List<RunningVersion> running, string? lastStep)
    {
        var evidence = running.GroupBy(static daemons => daemons.Version, static daemons => $"{daemons.Count:N0} {daemons.Type}")
            .Select(static version => $"Version {version.Key} runs on {Wording.List(version)}.")
            .ToList();
        if (evidence.Count < 2 && lastStep is null)
        {
            return null;
        }

        return new Finding("UPGRADE_UNFINISHED", Harm.None, "cluster", "An upgrade has not been finished.")
        {
            Evidence = lastStep is null ? evidence : [.. evidence, $"Ceph reports: {lastStep}."],
            Advice = "If the symptoms began with the upgrade, read the release notes before you continue it.",
        };
    }

    /// <summary>When the first of these checks was last raised, as far as the log shows.</summary>
    public static DateTimeOffset? FindOnset(List<LogLine> log, IEnumerable<string> codes)
    {
        var raised = log.FindAll(static line => line.Message.StartsWith("Health check failed:", StringComparison.Ordinal));
        return codes.Min(code => raised.FindLast(line => line.Message.EndsWith($"({code})", StringComparison.Ordinal))?.Time);
    }

    public static IEnumerable<string> DescribeCommands(List<LogLine> audit, DateTimeOffset onset, DateTimeOffset now)
    {
        var commands = audit.Select(AuditedCommand.Parse).OfType<AuditedCommand>().Reverse();
        return Describe(commands.Select(static one => ($"{one.Client} sent '{one.Text}'", one.Time)), "other command", onset, now);
    }

    /// <summary>Each cause gets the changes that name its subject, and the worst one gets the latest error in the log.</summary>
    public static void Annotate(List<Finding> findings, List<string> changes, LogLine? error, DateTimeOffset now)
    {
        var worst = findings.OrderBy(static finding => finding.Harm).ThenByDescending(static finding => finding.Extent).FirstOrDefault();
        foreach (var (index, finding) in findings.Index().Where(static one => one.Item.Harm != Harm.None).ToList())
        {
            var related = changes.Where(change => change.Split('\'') is [_, var command, _]
                && command.Split(' ').Intersect(finding.Subject.Split(',')).Any());
            var logged = error is not null && finding == worst
                ? related.Append($"The cluster log's latest error is from {Wording.Ago(error.Time, now)}: {error.Message.Split('\n')[0]}")
                : related;
            findings[index] = finding with { Evidence = [.. finding.Evidence, .. logged] };
        }
    }

    /// <summary>Later changes count too, because a restart or an older fault can have raised the same health check first.</summary>
    /// <param name="changes">The newest comes first.</param>
    private static IEnumerable<string> Describe(
        IEnumerable<(string Text, DateTimeOffset Time)> changes, string noun, DateTimeOffset onset, DateTimeOffset now)
    {
        var groups = changes.Where(change => change.Time > onset - Window)
            .GroupBy(change => change.Time > onset, static (_, group) => group.DistinctBy(static change => change.Text).ToList())
            .ToList();
        var shown = groups.SelectMany(static group => group.Take(MaxShown)).Select(one => $"{one.Text} {Wording.Ago(one.Time, now)}.");
        var hidden = groups.Sum(static group => group.Skip(MaxShown).Count());
        return hidden > 0 ? shown.Append($"This list omits {Wording.Count(hidden, noun)} of that time.") : shown;
    }

    private static async Task ReportChangesAsync(ClusterData cluster, Diagnosis diagnosis, IEnumerable<string> codes)
    {
        var now = await cluster.GetNowAsync();
        var log = await LogLines.ReadAsync(cluster);
        var onset = FindOnset(log, codes);
        var end = (onset ?? now) + LogDelay;
        var audit = await LogLines.ReadAuditAsync(cluster);
        var history = await cluster.TryQueryAsync(CephTarget.Mon, new() { ["prefix"] = "config log", ["num"] = OptionChanges.MaxVersions });
        var options = Describe(OptionChanges.Read(history), "other option", end, now);
        List<string> evidence = [.. options, .. DescribeCommands(audit, end, now), .. await DescribeMapsAsync(cluster, end, now)];
        var errors = await LogLines.ReadErrorsAsync(cluster);
        Annotate(diagnosis.Findings, evidence, errors.FindLast(line => line.Time > end - Window), now);
        if (evidence.Count == 0)
        {
            return;
        }

        string?[] gaps =
        [
            history.ValueKind == JsonValueKind.Array ? null : "options ('config log' was refused)",
            audit is [var oldest, ..] ? oldest.Time > end - Window ? $"commands from more than {Wording.Ago(oldest.Time, now)}" : null
                : "commands (the audit log is empty or was refused)",
            "older changes", "changes made with 'ceph tell' or on the hosts",
        ];
        evidence.Add($"The list is incomplete. It lacks {Wording.List(gaps.OfType<string>())}.");
        var reach = log is [var first, ..] ? $", which starts {Wording.Ago(first.Time, now)}," : "";
        var status = onset is { } time
            ? $"The cluster was changed around the time at which the health check was raised, {Wording.Ago(time, now)}."
            : $"The cluster was changed recently. The log{reach} does not show when the symptoms began.";
        diagnosis.Findings.Add(new Finding("RECENT_CHANGE", Harm.None, "cluster", status) { Evidence = evidence });
    }

    /// <summary>The steps double, because peering adds many epochs that change no setting.</summary>
    private static async Task<List<string>> DescribeMapsAsync(ClusterData cluster, DateTimeOffset end, DateTimeOffset now)
    {
        var after = await cluster.GetAsync("osd_map");
        var maps = new OlderMaps(cluster, after.Items("osds").Count());
        List<string> evidence = [];
        for (var step = 1; evidence.Count < MaxShown; step *= 2)
        {
            var epoch = (long)after.Number("epoch");
            if (CephTime.Parse(after.Text("modified")) is not { } time || time < end - Window
                || await maps.FindAsync(epoch - step) is not { } before)
            {
                break;
            }

            if (CephTime.Parse(before.Text("modified")) is { } start && (step == 1 ? time : start) <= end
                && MapChanges.Between(before, after) is { Count: > 0 } changes)
            {
                evidence.Add($"Between the OSD maps {epoch - step} ({Wording.Ago(start, now)}) and {epoch} ({Wording.Ago(time, now)}), "
                    + $"{Wording.List(changes)}.");
            }

            after = before;
        }

        return evidence;
    }
}
