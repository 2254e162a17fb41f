using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement;

/// <summary>
/// A CRUSH rule for one pool size, as plain data. It is stricter than the monitors, which do not count the shards in a bucket of an outer
/// level, and which do not see that the shadow buckets of two device classes are the same host.
/// </summary>
internal sealed class CompiledRule
{
    private readonly OsdMap _map;
    private readonly CrushMap _crush;
    private readonly CrushReach? _reach;
    private readonly Dictionary<int, int> _originalOfShadow = [];

    public CompiledRule(OsdMap map, PgPool pool)
    {
        _map = map;
        _crush = map.Client.Crush ?? new CrushMap();
        foreach (var (original, shadows) in _crush.ClassBuckets)
        {
            foreach (var shadow in shadows.Values)
            {
                _originalOfShadow[shadow] = original;
            }
        }

        var id = new CrushMapper(_crush).FindRule(pool.CrushRule, pool.Type, pool.Size);
        Name = _crush.RuleNames.GetValueOrDefault(id < 0 ? pool.CrushRule : id, $"{pool.CrushRule}");
        Source = id < 0 ? null : _crush.Rules[id];
        var problem = Source is null ? "does not exist for the pool's type and size" : Compile(Source, pool.Size);
        if (problem is null)
        {
            _reach = CrushReach.Of(_crush, id);
            return;
        }

        Unsupported = $"CRUSH rule '{Name}' {problem}";
        Takes.Clear();
        Limits.Clear();
    }

    public string Name { get; }

    /// <summary>Null if the rule does not exist.</summary>
    public CrushRule? Source { get; }

    /// <summary>Why no shard can be moved under this rule; null if it is understood.</summary>
    public string? Unsupported { get; }

    public List<RuleTake> Takes { get; } = [];

    public List<RuleLimit> Limits { get; } = [];

    /// <summary>Why no upmap pair can move the cursor's PG, although the rule is understood.</summary>
    public string? FindPin(PgId pg, PgPool pool, PgCursor cursor)
    {
        if (_map.Client.PgUpmap.ContainsKey(pg))
        {
            return $"its whole mapping is set; 'ceph osd rm-pg-upmap {pg}' removes that";
        }

        if (UpmapCheck.IsMerging(pool, pg.Seed))
        {
            return "the PG is about to be merged";
        }

        // The manager removes the upmaps of the next PGs to merge, so a move would be reverted or would stop the merge.
        if (pool.PgCountTarget is > 0 and var target && target < pool.PgCount)
        {
            return $"the pool is merging PGs until its pg_num is {target}";
        }

        if (Takes.Count > 1 && !FollowsTakes(cursor.Crush))
        {
            return "CRUSH finds too few OSDs for one part of the rule";
        }

        return _reach?.FindFault(cursor.Upmapped, pool.Size) is { } fault ? $"the monitors would drop its upmaps, because {fault}" : null;
    }

    /// <summary>Why a shard may not move to the OSD that it has in <paramref name="osds"/>; null if it may.</summary>
    public string? FindFault(int[] before, int[] osds, int position)
    {
        var osd = osds[position];
        if (!_map.IsUp(osd) || !_map.IsIn(osd))
        {
            return $"osd.{osd} is {(_map.IsIn(osd) ? "down" : "out")}";
        }

        if (FindReachFault(position, osd) is { } fault)
        {
            return fault;
        }

        return Limits.Find(limit => !limit.Allows(before, osds, position)) is { } broken
            ? $"CRUSH rule '{Name}' allows no further shard in {broken.Type} {_crush.ItemNames.GetValueOrDefault(broken.BucketOf[osd])}"
            : null;
    }

    public string? FindReachFault(int position, int osd) =>
        Reaches(position, osd) ? null : $"osd.{osd} has weight 0, or is outside the root or device class of CRUSH rule '{Name}'";

    private bool Reaches(int position, int osd) => Takes.Find(take => position < take.First + take.Count)?.Reached.Contains(osd) == true;

    // When a firstn step finds too few OSDs, those of the next take move up into its positions.
    private bool FollowsTakes(ReadOnlySpan<int> osds)
    {
        for (var position = 0; position < osds.Length; position++)
        {
            if (osds[position] != Shards.NoOsd && !Reaches(position, osds[position]))
            {
                return false;
            }
        }

        return true;
    }

    /// <returns>What is not understood, as the end of a sentence.</returns>
    private string? Compile(CrushRule rule, int size)
    {
        if (rule.IsMsr)
        {
            return "uses multi-step retry (MSR)";
        }

        List<int> roots = [];
        List<Level> allLevels = [];
        List<Level>? levels = null;
        foreach (var step in rule.Steps)
        {
            var isLeaf = step.Operation is CrushOperation.ChooseLeafFirst or CrushOperation.ChooseLeafIndependent;
            var isChoice = isLeaf || step.Operation is CrushOperation.ChooseFirst or CrushOperation.ChooseIndependent;
            if (step.Operation == CrushOperation.Take && levels is null)
            {
                roots.Add(step.First);
                levels = [];
            }
            else if (isChoice && levels is [] or [.., { GivesOsds: false }])
            {
                var count = step.First > 0 ? step.First : step.First + size;
                levels.Add(new Level(step.Second, Math.Clamp(count, 0, size), GivesOsds: isLeaf || step.Second == 0));
            }
            else if (step.Operation == CrushOperation.Emit && levels is [.., { GivesOsds: true }])
            {
                if (AddTake(roots[^1], levels, size) is { } problem)
                {
                    return problem;
                }

                allLevels.AddRange(levels);
                levels = null;
            }
            else if (step.Operation is < CrushOperation.SetChooseTries or > CrushOperation.SetChooseLeafStable)
            {
                return "has steps other than take, choose down to OSDs, and emit";
            }
        }

        if (levels is not null || Takes.Count == 0)
        {
            return "does not end by emitting OSDs";
        }

        return roots.Count > 1 ? AddCommonLimits(roots, allLevels, size) : null;
    }

    private string? AddTake(int root, List<Level> levels, int size)
    {
        var first = Takes.Sum(static take => take.Count);
        var count = Product(levels, size - first);
        if (count == 0)
        {
            return null;
        }

        HashSet<int> reached = [];
        Walk(root, type: 0, above: 0, (osd, _) => reached.Add(osd));
        foreach (var (depth, level) in levels.Index().Where(static entry => entry.Item.Type != 0))
        {
            var maxShards = Product(levels.Skip(depth + 1), count);
            var maxBuckets = (count + maxShards - 1) / maxShards;
            if (!level.GivesOsds && maxBuckets > level.Count)
            {
                return "has nested choose steps, for which the monitors drop every upmap";
            }

            var buckets = BucketsOf([root], level.Type);
            reached.RemoveWhere(osd => buckets[osd] == 0);
            Limits.Add(new RuleLimit(TypeName(level.Type), first, count, maxShards, maxBuckets, buckets));
        }

        Takes.Add(new RuleTake(first, count, reached));
        return null;
    }

    // The monitors apply each step to all OSDs of a PG, and not only to those of the step's take.
    private string? AddCommonLimits(List<int> roots, List<Level> levels, int size)
    {
        if (levels.Exists(static level => !level.GivesOsds))
        {
            return "has several take steps and more than one level in one of them";
        }

        foreach (var type in levels.Select(static level => level.Type).Where(static type => type != 0).Distinct())
        {
            Limits.Add(new RuleLimit(TypeName(type), 0, size, 1, size, BucketsOf(roots, type)));
        }

        return null;
    }

    private static int Product(IEnumerable<Level> levels, int max) =>
        levels.Aggregate(1, (product, level) => Math.Min(product * level.Count, max));

    private string TypeName(int type) => _crush.TypeNames.GetValueOrDefault(type, $"type {type}");

    private int[] BucketsOf(List<int> roots, int type)
    {
        var buckets = new int[_map.Client.OsdStates.Count];

        // For an OSD under several roots, the monitors use the root with the lowest ID.
        foreach (var root in roots.OrderDescending())
        {
            Walk(root, type, above: 0, (osd, bucket) => buckets[osd] = bucket);
        }

        return buckets;
    }

    /// <summary>Visits each OSD that has weight below an item, with its bucket of a type.</summary>
    private void Walk(int item, int type, int above, Action<int, int> visit)
    {
        if (_crush.BucketOf(item) is { } bucket)
        {
            var found = above == 0 && bucket.Type == type ? _originalOfShadow.GetValueOrDefault(item, item) : above;
            for (var at = 0; at < bucket.Items.Count; at++)
            {
                if (bucket.ItemWeight(at) > 0)
                {
                    Walk(bucket.Items[at], type, found, visit);
                }
            }
        }
        else if (_map.Exists(item))
        {
            visit(item, above);
        }
    }

    /// <summary>One choose or chooseleaf step.</summary>
    private sealed record Level(int Type, int Count, bool GivesOsds);
}
