using MgrPlatform.PluginSdk.Documents;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>A symptom whose cause is not known.</summary>
/// <param name="Id">The code of its health check.</param>
internal sealed record Symptom(string Id, string Message);

/// <summary>An analysis, or a part of one, that lacked data.</summary>
internal sealed record SkippedAnalysis(string Id, string Reason);

/// <summary>The results of one run, to which the analyses add.</summary>
internal sealed class Diagnosis
{
    public List<Finding> Findings { get; } = [];

    public List<Symptom> Unexplained { get; } = [];

    public List<SkippedAnalysis> Skipped { get; } = [];

    /// <summary>The health checks that need no finding, such as <c>PG_AVAILABILITY</c> for PGs that have become active since.</summary>
    public HashSet<string> Dismissed { get; } = [];

    /// <summary>Ceph's own health report, or null if it is unknown.</summary>
    public HealthReport? Health { get; set; }

    /// <summary>Lists those of the health checks that are raised and that no analysis has accounted for.</summary>
    public void AddUnexplained(IEnumerable<string> codes)
    {
        var covered = Findings.SelectMany(static finding => finding.Explains)
            .Concat(Unexplained.Select(static symptom => symptom.Id))
            .Concat(Dismissed);
        foreach (var code in codes.Except(covered).ToList())
        {
            if (Health?.Checks.GetValueOrDefault(code) is { Muted: false } check)
            {
                Unexplained.Add(new Symptom(code, check.Summary.Message));
            }
        }
    }

    public void SortByHarm()
    {
        var sorted = Findings.OrderBy(static finding => finding.Harm).ThenByDescending(static finding => finding.Extent).ToList();
        Findings.Clear();
        Findings.AddRange(sorted);
    }
}
