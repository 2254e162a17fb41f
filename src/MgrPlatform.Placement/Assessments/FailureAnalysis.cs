using System.Runtime.InteropServices;
using MgrPlatform.Placement.Copies;
using MgrPlatform.Placement.Rules;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Assessments;

/// <summary>A failure that the cluster does not survive.</summary>
/// <param name="StoppedPgs">By pool, the PGs that stop serving I/O.</param>
/// <param name="IsExpected">Whether the cluster is meant to survive it. Many record their racks, but no rule uses them.</param>
internal sealed record Failure(FailureDomain Domain, IReadOnlyDictionary<long, int> StoppedPgs, bool IsExpected)
{
    /// <summary>The OSD that the recovery would take furthest above backfillfull.</summary>
    public (int Osd, double Level)? Overflow { get; init; }
}

/// <summary>Finds the failures that stop I/O, and on request those whose recovery does not fit. OSDs that are down stay down.</summary>
internal sealed class FailureAnalysis
{
    private readonly Outlook _outlook;
    private readonly Baseline _baseline;
    private readonly Dictionary<long, HashSet<string>> _ruleTypes = [];
    private readonly Failure?[] _failures;
    private readonly HashSet<int>?[] _osdsOf;

    public FailureAnalysis(Outlook outlook, Baseline baseline)
    {
        _outlook = outlook;
        _baseline = baseline;
        Domains = FailureDomain.Of(Map, baseline.Usage.OsdsOfDegradedPgs, baseline.HostnameOf);
        _failures = new Failure?[Domains.Count];
        _osdsOf = new HashSet<int>?[Domains.Count];
        var domainsOf = Domains.SelectMany(static (domain, index) => domain.Osds.Select(osd => (Osd: osd, Domain: index)))
            .ToLookup(static entry => entry.Osd, static entry => entry.Domain);
        DomainsOf = [.. Enumerable.Range(0, Map.Client.OsdStates.Count).Select(osd => domainsOf[osd].ToArray())];
        foreach (var (id, pool) in Map.Client.Pools)
        {
            var steps = StepsOf(pool);
            _ruleTypes[id] = [.. steps.Where(RuleAnalysis.IsChoice).Select(step => Tree.Map.TypeNames.GetValueOrDefault(step.Second, ""))];
            AddStops(id, CountStoppedPgs(id), steps);
        }
    }

    public List<FailureDomain> Domains { get; }

    /// <summary>By OSD, the positions of its domains in <see cref="Domains"/>.</summary>
    public int[][] DomainsOf { get; }

    public IEnumerable<Failure> Found => _failures.OfType<Failure>();

    private OsdMap Map => _outlook.Map;

    private CrushIndex Tree => CrushIndex.Of(Map.Client.Crush);

    public bool IsExpected(string type, long pool) =>
        type is FailureDomain.Osd or FailureDomain.Machine or "host" || _ruleTypes.GetValueOrDefault(pool, []).Contains(type);

    public void AddOverflows(RecoveryTotals recovery)
    {
        var limit = FullRatios.Effective(Map).BackfillFull;
        foreach (var (index, domain) in Domains.Index())
        {
            if (recovery.FindFullestTarget(index) is { } fullest && fullest.Level > limit)
            {
                var isExpected = recovery.PoolsOf(index).Any(pool => IsExpected(domain.Type, pool));
                var known = _failures[index] ?? new Failure(domain, new Dictionary<long, int>(), isExpected);
                _failures[index] = known with { Overflow = fullest };
            }
        }
    }

    private IReadOnlyList<CrushStep> StepsOf(PgPool pool) =>
        new CrushMapper(Tree.Map).FindRule(pool.CrushRule, pool.Type, pool.Size) is >= 0 and var rule ? Tree.Map.Rules[rule]!.Steps : [];

    /// <returns>By position in <see cref="Domains"/>.</returns>
    private Dictionary<int, int> CountStoppedPgs(long id)
    {
        Dictionary<int, int> stopped = [];
        List<int> candidates = [];
        List<int> seen = [];
        var pool = _outlook.Pools[id];
        var states = _outlook.States;
        var cursor = _outlook.Mapper.OpenPool(id);
        for (var seed = 0u; seed < cursor.Count; seed++)
        {
            cursor.MoveTo(seed);

            // If it is mapped to too few running OSDs, the PG keeps using earlier ones.
            var final = cursor.Up;
            var running = pool.Rule.Size - pool.Pgs[seed].Missing;
            if (running < pool.Rule.Size && _baseline.Usage.HoldersOf(id, seed) is var holders && states.CountUp(holders) > running)
            {
                final = holders;
                running = states.CountUp(holders);
            }

            // A PG that lacks copies now is at risk until it has recovered, however good its final placement is.
            var copies = _baseline.Usage.CopiesOf(id, seed);
            var isDegraded = copies.IsDegraded;
            var spare = isDegraded || pool.Rule.IsStretched ? 0 : running - pool.Rule.MinSize;
            FindDomains(isDegraded ? [.. final, .. copies.Osds] : final, spare, seen, candidates);
            foreach (var domain in candidates)
            {
                if (Stops(domain, PgCopies.WhereMapped, pool.Rule, final) || (isDegraded && Stops(domain, copies, pool.Rule, cursor.Up)))
                {
                    CollectionsMarshal.GetValueRefOrAddDefault(stopped, domain, out _)++;
                }
            }
        }

        return stopped;
    }

    /// <summary>Lists the domains that have more than <paramref name="spare"/> of the OSDs. No other one can stop the PG.</summary>
    private void FindDomains(ReadOnlySpan<int> osds, int spare, List<int> seen, List<int> found)
    {
        seen.Clear();
        found.Clear();
        foreach (var osd in osds)
        {
            foreach (var domain in (uint)osd < DomainsOf.Length ? DomainsOf[osd] : [])
            {
                if (CollectionsMarshal.AsSpan(seen).Count(domain) == spare)
                {
                    found.Add(domain);
                }

                seen.Add(domain);
            }
        }
    }

    private bool Stops(int domain, PgCopies copies, PeeringRule rule, ReadOnlySpan<int> up)
    {
        var failed = _outlook.States with { Stopped = _osdsOf[domain] ??= [.. Domains[domain].Osds] };
        return !copies.Judge(rule.AfterLossOf(Domains[domain].Type), failed, up).ServesIo
            && copies.Judge(rule, _outlook.States, up).ServesIo;
    }

    private void AddStops(long pool, Dictionary<int, int> stopped, IReadOnlyList<CrushStep> steps)
    {
        if (stopped.Count == 0)
        {
            return;
        }

        // A pool is not expected to survive the loss of everything that its rule takes, whatever the device class.
        var roots = steps.Where(static step => step.Operation == CrushOperation.Take)
            .Select(step => Tree.Find(Tree.NameOf(step.First).Split('~')[0]) ?? step.First);
        var taken = roots.SelectMany(Tree.DevicesBelow).Where(Map.IsIn).ToHashSet();
        foreach (var (index, pgs) in stopped)
        {
            var domain = Domains[index];
            if (domain.Osds.Length >= taken.Count && taken.IsSubsetOf(domain.Osds))
            {
                continue;
            }

            var known = _failures[index];
            var pools = new Dictionary<long, int>(known?.StoppedPgs ?? new Dictionary<long, int>()) { [pool] = pgs };
            _failures[index] = new Failure(domain, pools, known?.IsExpected == true || IsExpected(domain.Type, pool));
        }
    }
}
