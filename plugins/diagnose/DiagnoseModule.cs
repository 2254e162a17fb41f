using System.Collections.Concurrent;
using System.Text.Encodings.Web;
using System.Text.Json;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>Names the causes of an incident. It sends only commands that read.</summary>
public sealed partial class DiagnoseModule : MgrModule
{
    private const string AnalysisHelp = "Only this analysis: monitors, managers, pgs, cephfs, clients, slow, scrubs, crashes or changes";
    private const string FailHelp = "Exit with 125 if a finding has this severity or worse, or if the diagnosis is incomplete";

    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    /// <summary>By the ID of the analysis, which is empty for all.</summary>
    private readonly ConcurrentDictionary<string, SharedRun<Diagnosis>> _runs = new(StringComparer.Ordinal);

    private IReadOnlyList<IAnalysis> Analyses => field ??=
    [
        new Monitors.MonitorAnalysis(),
        new Monitors.ManagerAnalysis(),
        new Pgs.PgAnalysis(),
        new Slow.SlowAnalysis(History),
        new FileSystems.FileSystemAnalysis(),
        new ClientAnalysis(),
        new Scrubs.ScrubAnalysis(),
        new Crashes.CrashAnalysis(),
        new Changes.ChangeAnalysis(), // It needs the results of all others.
    ];

    [ModuleCommand("diagnose", Permission = "r", Description = "Name the cause of blocked I/O, stuck PGs, slow OSDs and late scrubs")]
    public async Task<CommandReply> DiagnoseAsync(
        CommandContext context,
        [Argument(Description = AnalysisHelp, Example = "pgs")] string? analysis = null,
        [Argument(Name = "fail_on", Choices = "critical|warning|info", Description = FailHelp, Example = "warning")] string? failOn = null,
        CancellationToken cancellationToken = default)
    {
        var diagnosis = await RunAsync(analysis, cancellationToken);
        var json = context.WantsData ? DiagnosisJson.Format(diagnosis).ToJsonString(Unescaped) + "\n" : "";
        return CommandReply.Success(json) with { Findings = DiagnosisFindings.Of(diagnosis, showsAll: analysis is not null, failOn) };
    }

    /// <param name="id">Null for all analyses.</param>
    /// <returns>Concurrent callers share the result, so it must not be changed.</returns>
    private Task<Diagnosis> RunAsync(string? id, CancellationToken cancellationToken)
    {
        var selected = Analyses.Where(analysis => id is null || analysis.Id == id).ToList();
        if (id is not null && selected.Count == 0)
        {
            var ids = string.Join(", ", Analyses.Select(static analysis => analysis.Id));
            throw new CommandException(ErrorCode.Invalid, $"there is no analysis '{id}'; the analyses are {ids}");
        }

        return _runs.GetOrAdd(id ?? "", _ => new(token => AnalyzeAsync(selected, token))).RunAsync(cancellationToken);
    }

    private async Task<Diagnosis> AnalyzeAsync(List<IAnalysis> selected, CancellationToken cancellationToken)
    {
        var cluster = new ClusterData(Host, cancellationToken);
        return await Monitors.QuorumLoss.FindAsync(selected, cluster) ?? await AnalysisRunner.RunAsync(selected, cluster, Log);
    }
}
