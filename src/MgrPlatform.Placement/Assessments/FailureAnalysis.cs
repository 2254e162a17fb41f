using System.Runtime.InteropServices;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Assessments;

/// <summary>A failure that the cluster does not survive.</summary>
/// <param name="StoppedPgs">By pool, the PGs that fall below <c>min_size</c>.</param>
/// <param name="IsExpected">Whether the cluster is meant to survive it. Many record their racks, but no rule uses them.</param>
internal sealed record Failure(FailureDomain Domain, IReadOnlyDictionary<long, int> StoppedPgs, bool IsExpected)
{
    /// <summary>The OSD that the recovery would take furthest above backfillfull.</summary>
    public (int Osd, double Level)? Overflow { get; init; }
}

/// <summary>Finds the failures that stop I/O, and on request those whose recovery does not fit.</summary>
internal sealed class FailureAnalysis
{
    private readonly Outlook _outlook;
    private readonly Baseline _baseline;
    private readonly Dictionary<long, HashSet<string>> _ruleTypes = [];
    private readonly Failure?[] _failures;

    public FailureAnalysis(Outlook outlook, Baseline baseline)
    {
        _outlook = outlook;
        _baseline = baseline;
        Domains = FailureDomain.Of(Map, baseline.HostnameOf);
        _failures = new Failure?[Domains.Count];
        var domainsOf = Domains.SelectMany(static (domain, index) => domain.Osds.Select(osd => (Osd: osd, Domain: index)))
            .ToLookup(static entry => entry.Osd, static entry => entry.Domain);
        DomainsOf = [.. Enumerable.Range(0, Map.Client.OsdStates.Count).Select(osd => domainsOf[osd].ToArray())];
        foreach (var (id, pool) in Map.Client.Pools)
        {
            var steps = StepsOf(pool);
            _ruleTypes[id] = [.. steps.Where(IsChoice).Select(step => Tree.Map.TypeNames.GetValueOrDefault(step.Second, ""))];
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
        var limit = FullRatios.Of(Map).BackfillFull;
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

    private static bool IsChoice(CrushStep step) => step.Operation is CrushOperation.ChooseFirst or CrushOperation.ChooseIndependent
        or CrushOperation.ChooseLeafFirst or CrushOperation.ChooseLeafIndependent or CrushOperation.ChooseMsr;

    private IReadOnlyList<CrushStep> StepsOf(PgPool pool) =>
        new CrushMapper(Tree.Map).FindRule(pool.CrushRule, pool.Type, pool.Size) is >= 0 and var rule ? Tree.Map.Rules[rule]!.Steps : [];

    /// <returns>By position in <see cref="Domains"/>.</returns>
    private Dictionary<int, int> CountStoppedPgs(long id)
    {
        Dictionary<int, int> stopped = [];
        List<int> seen = [];
        var pool = Map.Client.Pools[id];
        var cursor = _outlook.Mapper.OpenPool(id);
        for (var seed = 0u; seed < cursor.Count; seed++)
        {
            cursor.MoveTo(seed);

            // If CRUSH finds too few OSDs, the PG keeps using earlier ones.
            var osds = cursor.Upmapped;
            var present = CountPresent(osds);
            if (present < pool.Size && _baseline.Usage.HoldersOf(id, seed) is var holders && CountPresent(holders) > present)
            {
                osds = holders;
                present = CountPresent(holders);
            }

            var spare = present - pool.MinSize;
            seen.Clear();
            foreach (var osd in osds)
            {
                foreach (var domain in spare >= 0 && (uint)osd < DomainsOf.Length ? DomainsOf[osd] : [])
                {
                    // Each PG counts once, at the shard that is one too many.
                    if (CollectionsMarshal.AsSpan(seen).Count(domain) == spare)
                    {
                        CollectionsMarshal.GetValueRefOrAddDefault(stopped, domain, out _)++;
                    }

                    seen.Add(domain);
                }
            }
        }

        return stopped;
    }

    private int CountPresent(ReadOnlySpan<int> osds)
    {
        var count = 0;
        foreach (var osd in osds)
        {
            count += Map.Exists(osd) ? 1 : 0;
        }

        return count;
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
