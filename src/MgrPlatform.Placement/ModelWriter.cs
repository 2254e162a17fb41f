using System.Text.Json;
using MgrPlatform.Contract;
using MgrPlatform.Placement.Copies;
using MgrPlatform.Placement.Rules;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement;

/// <summary>Writes the result of <c>get_placement_model</c>, once.</summary>
/// <param name="settings">Null if the OSDs' options are unknown.</param>
internal sealed class ModelWriter(Utf8JsonWriter json, PgMapper mapper, ClusterUsage usage, OsdSettings? settings, bool isStale)
{
    private const double UnitWeight = 0x10000;

    private readonly OsdMap _map = mapper.OsdMap;
    private readonly CrushIndex _tree = CrushIndex.Of(mapper.OsdMap.Client.Crush);
    private readonly UsageProjection _projection = new(usage, mapper);
    private readonly OrderedDictionary<(int Rule, PoolType Type, int Size, long WeightSet), CompiledRule> _rules = [];
    private readonly OrderedDictionary<PgState, string> _states = [];
    private bool _isComplete = !isStale && settings is not null;

    public void Write(string? statisticsError)
    {
        json.WriteStartObject();
        json.WriteNumber("epoch", _map.Epoch);
        var ratios = FullRatios.Effective(_map);
        json.WriteNumber("nearfull_ratio", ratios.NearFull);
        json.WriteNumber("backfillfull_ratio", ratios.BackfillFull);
        json.WriteNumber("full_ratio", ratios.Full);

        // The pools come first, because writing them collects the rules and the states.
        json.WriteObjects("pools", _map.Client.Pools.Keys.Order(), WritePool);
        json.WriteObjects("rules", _rules, rule => WriteRule(rule.Value, rule.Key.Size, rule.Key.WeightSet));
        json.WriteObjects("osds", _projection.Osds, osd => DescribeOsd(osd).WriteMembers(json));
        var items = _tree.Roots().SelectMany(root => _tree.Below(root.Id).Prepend(root.Id)).Distinct();
        json.WriteObjects("buckets", items.Select(_tree.BucketOf).OfType<CrushBucket>(), item => DescribeBucket(item).WriteMembers(json));
        json.WriteStartArray("states");
        foreach (var name in _states.Values)
        {
            json.WriteStringValue(name);
        }

        json.WriteEndArray();
        json.WriteBoolean("is_complete", _isComplete && statisticsError is null);
        json.WriteString("statistics_error", statisticsError);
        json.WriteEndObject();
    }

    private void WritePool(long id)
    {
        var pool = _map.Client.Pools[id];
        var reports = usage.ReportsOf(id);
        var key = (pool.CrushRule, pool.Type, pool.Size, _tree.Map.ChooseArgs.ContainsKey(id) ? id : CrushMap.CompatChooseArgs);
        if (!_rules.TryGetValue(key, out var rule))
        {
            _rules[key] = rule = new CompiledRule(_map, pool);
        }

        json.WriteNumber("id", id);
        json.WriteString("name", _map.Client.PoolNames.GetValueOrDefault(id, $"{id}"));
        json.WriteNumber("size", pool.Size);
        json.WriteNumber("min_size", pool.MinSize);
        json.WriteNumber("data_shards", reports.DataShards);
        json.WriteBoolean("is_erasure", pool.Type == PoolType.Erasure);
        json.WriteNumber("rule", _rules.IndexOf(key));
        json.WriteSize("free", _projection.FreeSpace(id));
        json.WriteStartArray("pgs");
        var cursor = mapper.OpenPool(id);
        var peering = new PeeringRule(_map, pool);
        for (var seed = 0u; seed < cursor.Count; seed++)
        {
            cursor.MoveTo(seed);
            var status = usage.CopiesOf(id, seed).Judge(peering, OsdStates.Of(_map), cursor.Up);
            WritePg(new PgId(id, seed), pool, cursor, rule, reports, status);
        }

        json.WriteEndArray();
    }

    private void WritePg(PgId pg, PgPool pool, PgCursor cursor, CompiledRule rule, PoolReports reports, PgStatus status)
    {
        var mapped = Shards.Mapped(_map, pg, cursor);
        var acting = reports.Acting(pg.Seed, cursor);
        var bytes = reports.ShardBytes(pg.Seed);
        var pin = rule.FindPin(pg, pool, cursor);
        var objects = reports.ObjectsToCopy(pg.Seed);
        _isComplete &= bytes is not null;

        json.WriteStartArray();
        json.WriteNumberValue(StateIndex(reports.Find(pg.Seed), cursor.Up));
        json.WriteValue(bytes);
        json.WriteIds(mapped);
        var hasOneList = mapped.SequenceEqual(cursor.Crush) && mapped.SequenceEqual(cursor.Up) && mapped.SequenceEqual(acting);
        var needsStatus = !status.ServesIo || (bytes is not null && status.Copies != mapped.Length);
        if (!hasOneList || pin is not null || objects > 0 || needsStatus)
        {
            json.WriteIds(cursor.Crush);
            json.WriteIds(cursor.Up);
            json.WriteIds(acting);
            json.WriteBooleanValue(Shards.Moves(pool, acting, cursor.Up).Any(static move => move.Target != Shards.NoOsd));
            json.WriteStringValue(pin);
            json.WriteNumberValue(objects);
        }

        if (needsStatus)
        {
            json.WriteBooleanValue(status.ServesIo);
            json.WriteValue(bytes is null ? null : status.Copies);
        }

        json.WriteEndArray();
    }

    // A report about an earlier mapping would show a PG as clean that has just been remapped.
    private int StateIndex(PgStat? report, ReadOnlySpan<int> up)
    {
        var state = report is not null && up.SequenceEqual(report.Up as int[] ?? [.. report.Up]) ? report.State : PgState.Unknown;
        if (!_states.ContainsKey(state))
        {
            _states[state] = state.ToName();
        }

        return _states.IndexOf(state);
    }

    private void WriteRule(CompiledRule rule, int size, long weightSet)
    {
        json.WriteString("name", rule.Name);
        json.WriteString("unsupported", rule.Unsupported);
        json.WriteObjects("takes", rule.Takes, take =>
        {
            json.WriteNumber("count", take.Count);
            json.WriteIds("allowed", [.. take.Reached.Where(_map.IsUp).Where(_map.IsIn).Order()]);
        });
        json.WriteObjects("limits", rule.Limits, limit =>
        {
            json.WriteString("type", limit.Type);
            json.WriteNumber("first", limit.First);
            json.WriteNumber("count", limit.Count);
            json.WriteNumber("max_shards", limit.MaxShards);
            json.WriteNumber("max_buckets", limit.MaxBuckets);
            json.WriteIds("bucket_of", limit.BucketOf);
        });
        if (rule.Source is { } source)
        {
            json.WritePropertyName("needs");
            json.WriteValue(new NeedsFinder(_map, new RuleAnalysis(_tree.Map, source, size), weightSet).Find());
        }
    }

    private PlacementOsdData DescribeOsd(int osd)
    {
        var account = usage.Find(osd)!;
        _isComplete &= account.Size is not null || !_map.IsUp(osd) || !_map.IsIn(osd);
        var buckets = _tree.AncestorsOf(osd).Select(static bucket => bucket.Id);
        return new PlacementOsdData
        {
            Id = osd,
            IsUp = _map.IsUp(osd),
            IsIn = _map.IsIn(osd),
            Reweight = _map.WeightOf(osd) / UnitWeight,
            CrushWeight = _tree.WeightOf(osd) / UnitWeight,
            DeviceClass = _tree.ClassOf(osd),
            Location = buckets.DistinctBy(_tree.TypeOf).ToDictionary(_tree.TypeOf, _tree.NameOf),
            Size = account.Size,
            Used = account.Used,
            Projected = _projection.Used(osd),
            Fixed = account.Fixed,
            Undeleted = account.Undeleted,
            PgCount = account.PgCount,
            UndeletedPgs = account.UndeletedPgs,
            MaxPgs = settings?.MaxPgs(_map, osd),
            IsDrained = settings?.IsDrained(_map, osd) ?? false,
        };
    }

    private PlacementBucketData DescribeBucket(CrushBucket bucket) => new()
    {
        Name = _tree.NameOf(bucket.Id),
        Type = _tree.TypeOf(bucket.Id),
        CrushWeight = bucket.Weight / UnitWeight,
        Osds = [.. _tree.DevicesBelow(bucket.Id).Where(_map.Exists).Order()],
    };
}
