using MgrPlatform.PluginSdk.Documents;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>A symptom whose cause is not known.</summary>
/// <param name="Id">The code of its health check.</param>
internal sealed record Symptom(string Id, string Message);

/// <summary>Active PGs whose OSDs do not respond to each other, and the symptom that lists them as unexplained.</summary>
internal sealed record LaggyPgs(Symptom Symptom, IReadOnlyList<int[]> ActingSets);

/// <summary>An analysis, or a part of one, that lacked data.</summary>
internal sealed record SkippedAnalysis(string Id, string Reason);

/// <summary>The results of one run, to which the analyses add.</summary>
internal sealed class Diagnosis
{
    public List<Finding> Findings { get; } = [];

    public List<Symptom> Unexplained { get; } = [];

    /// <summary>The daemons that the unexplained health checks name.</summary>
    public List<(string Code, string Host, string Name)> Daemons { get; } = [];

    public List<SkippedAnalysis> Skipped { get; } = [];

    /// <summary>By code, why a health check needs no finding.</summary>
    public Dictionary<string, string> Dismissed { get; } = [];

    /// <summary>The IDs of the analyses that ran to their end.</summary>
    public List<string> Examined { get; } = [];

    /// <summary>The names of the pools in which the PG analysis found I/O blocked. What waits for them is a victim.</summary>
    public HashSet<string> BlockedPools { get; } = [];

    /// <summary>What the PG analysis leaves for the slow analysis to explain.</summary>
    public LaggyPgs? Laggy { get; set; }

    /// <summary>Whether a check for dead or slow OSDs lacked data. Such an OSD may then be the cause of the laggy PGs.</summary>
    public bool HasUncheckedOsds { get; set; }

    /// <summary>Ceph's own health report, or null if it is unknown.</summary>
    public HealthReport? Health { get; set; }

    /// <summary>It has no effect on a check that is not raised, that a finding explains, or that is listed as unexplained.</summary>
    /// <param name="reason">A full sentence.</param>
    public void Dismiss(string reason, params IEnumerable<string> codes)
    {
        foreach (var code in codes)
        {
            Dismissed.TryAdd(code, reason);
        }
    }

    /// <summary>Afterwards, every unmuted health check is explained, dismissed or unexplained, whatever its code.</summary>
    public void AccountForHealthChecks()
    {
        var covered = Findings.SelectMany(static finding => finding.Explains).Concat(Unexplained.Select(static symptom => symptom.Id));
        var open = (Health is null ? [] : DiagnosisJson.Checks(Health)).ExceptBy(covered, static check => check.Key).ToList();
        var reasons = Dismissed.ToDictionary();
        Dismissed.Clear();
        foreach (var (code, check) in open)
        {
            if ((reasons.GetValueOrDefault(code) ?? AdvisoryChecks.FindReason(code)) is { } reason)
            {
                Dismissed[code] = reason;
            }
            else
            {
                Unexplained.Add(new Symptom(code, check.Summary.Message));
            }
        }
    }

    /// <summary>The host with the most daemons comes first.</summary>
    public IEnumerable<IGrouping<string, string>> HostsOf(string code) => Daemons.Where(daemon => daemon.Code == code)
        .GroupBy(static daemon => daemon.Host, static daemon => daemon.Name)
        .OrderByDescending(static host => host.Count());

    public void SortByHarm()
    {
        var sorted = Findings.OrderBy(static finding => finding.Harm)
            .ThenByDescending(static finding => finding.HasTemporaryHarm)
            .ThenByDescending(static finding => finding.Extent)
            .ToList();
        Findings.Clear();
        Findings.AddRange(sorted);
    }
}
