using MgrPlatform.PluginSdk.Documents;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>A symptom whose cause is not known.</summary>
/// <param name="Id">The code of its health check.</param>
/// <param name="IsExamined">False if no analysis has looked for its cause.</param>
internal sealed record Symptom(string Id, string Message, bool IsExamined = true);

/// <summary>Why a health check needs no finding.</summary>
/// <param name="IsExamined">False for one of the <see cref="AdvisoryChecks"/>, which no test has ruled out.</param>
internal sealed record Dismissal(string Reason, bool IsExamined = true);

/// <summary>Active PGs whose OSDs do not respond to each other, and the symptom that lists them as unexplained.</summary>
internal sealed record LaggyPgs(Symptom Symptom, IReadOnlyList<int[]> ActingSets);

/// <summary>An analysis, or a part of one, that lacked data.</summary>
internal sealed record SkippedAnalysis(string Id, string Reason);

/// <summary>The results of one run, to which the analyses add.</summary>
internal sealed class Diagnosis
{
    /// <summary>By health check or OSD flag, the test that has ruled it out.</summary>
    private readonly Dictionary<string, string> _tests = [];

    public List<Finding> Findings { get; } = [];

    public List<Symptom> Unexplained { get; } = [];

    /// <summary>The daemons that the unexplained health checks name.</summary>
    public List<(string Code, string Host, string Name)> Daemons { get; } = [];

    public List<SkippedAnalysis> Skipped { get; } = [];

    /// <summary>By the code of the health check. <see cref="AccountForHealthChecks"/> fills it.</summary>
    public Dictionary<string, Dismissal> Dismissed { get; } = [];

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
    /// <param name="test">What was tested, and the result, as a full sentence.</param>
    /// <param name="names">The codes of health checks, or the names of OSD flags.</param>
    public void RuleOut(string test, params IEnumerable<string> names)
    {
        foreach (var name in names)
        {
            _tests.TryAdd(name, test);
        }
    }

    /// <summary>An unmuted health check or OSD flag that is neither explained nor ruled out is listed as not examined.</summary>
    public void AccountForHealthChecks()
    {
        var checks = Health is null ? [] : DiagnosisJson.Checks(Health);
        foreach (var (code, check) in checks.ExceptBy(Unexplained.Select(static symptom => symptom.Id), static check => check.Key))
        {
            if (Pgs.FlagTests.FlagsOf(code, check) is [_, ..] flags)
            {
                AccountForFlags(code, flags);
            }
            else if (Findings.Exists(finding => finding.Explains.Contains(code)))
            {
                continue;
            }
            else if ((_tests.GetValueOrDefault(code) ?? AdvisoryChecks.FindReason(code)) is { } reason)
            {
                Dismissed[code] = new Dismissal(reason, _tests.ContainsKey(code));
            }
            else
            {
                Unexplained.Add(new Symptom(code, check.Summary.Message, IsExamined: false));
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

    /// <summary>One health check lists all flags, so a finding that names one of them does not explain the others.</summary>
    private void AccountForFlags(string code, List<string> flags)
    {
        foreach (var (index, finding) in Findings.Index().Where(entry => entry.Item.Flags.Any(flags.Contains)).ToList())
        {
            Findings[index] = finding with { Explains = [.. finding.Explains.Union([code])] };
        }

        var ruledOut = flags.Except(Findings.SelectMany(static finding => finding.Flags)).ToLookup(_tests.ContainsKey);
        var tests = string.Join(' ', ruledOut[true].Select(flag => $"For {flag}: {_tests[flag]}"));
        if (ruledOut.Contains(false))
        {
            var message = $"No test has ruled out the {Wording.Named("flag", ruledOut[false])}. {tests}";
            Unexplained.Add(new Symptom(code, message.TrimEnd(), IsExamined: false));
        }
        else if (tests.Length > 0)
        {
            Dismissed[code] = new Dismissal(tests);
        }
    }
}
