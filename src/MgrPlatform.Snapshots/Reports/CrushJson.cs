using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Snapshots.Reports;

/// <summary>The reverse of <see cref="CrushMap.Dump"/>.</summary>
internal static class CrushJson
{
    private const int MaxBuckets = 1 << 20;
    private const uint MaxTries = 10_000;
    private const int MaxLevels = 12;

    public static CrushMap Read(ReportValue json)
    {
        var tunables = ReadTunables(json["tunables"].Required);
        var types = json["types"].Required.ById(static type => type["type_id"].Number<int>(), static type => type["name"].Text());
        var devices = json["devices"].Required.ById(static osd => osd["id"].Between(0, OsdMapJson.MaxOsds), static osd => osd);
        var buckets = json["buckets"].Required.ById(static bucket => bucket["id"].Between(-MaxBuckets, -1), static bucket => bucket);
        var rules = json["rules"].Required.ById(static rule => (int)rule["rule_id"].Number<byte>(), static rule => rule);

        // Ceph prints "deviceN" for an unused ID.
        var names = buckets.Concat(devices).Select(static item => KeyValuePair.Create(item.Key, item.Value["name"].Text()))
            .Where(static item => item.Value != $"device{item.Key}");
        var slots = new CrushBucket?[-buckets.Keys.FirstOrDefault()];
        foreach (var (id, bucket) in buckets)
        {
            slots[-1 - id] = CrushBucketJson.Read(bucket, tunables, item => buckets.ContainsKey(item) || devices.ContainsKey(item));
        }

        var map = new CrushMap
        {
            MaxDevices = devices.Keys.LastOrDefault(-1) + 1,
            Tunables = tunables,
            TypeNames = types,
            ItemNames = new OrderedDictionary<int, string>(names),
            Buckets = slots,
            RuleNames = json["rules"].ById(static rule => rule["rule_id"].Number<int>(), static rule => rule["rule_name"].Text()),
            Rules = [.. Enumerable.Range(0, rules.Keys.LastOrDefault(-1) + 1)
                .Select(id => rules.TryGetValue(id, out var rule) ? ReadRule(rule, types) : null)],
        };
        var weightSets = json["choose_args"].ById(static set => (long)set.KeyNumber(), set => ReadWeightSet(set, map));
        return WithClasses(map with { ChooseArgs = weightSets }, devices);
    }

    private static CrushTunables ReadTunables(ReportValue json) => new(
        json["choose_local_tries"].Between(0u, MaxTries),
        json["choose_local_fallback_tries"].Between(0u, MaxTries),
        json["choose_total_tries"].Between(0u, MaxTries),
        json["chooseleaf_descend_once"].Number<uint>(),
        json["chooseleaf_vary_r"].Number<byte>(),
        json["straw_calc_version"].Number<byte>(),
        json["allowed_bucket_algs"].Number<uint>(),
        json["chooseleaf_stable"].Number<byte>());

    private static CrushRule ReadRule(ReportValue json, OrderedDictionary<int, string> types) => new(
        json["rule_id"].Number<byte>(),
        json["type"].Number<byte>(),
        json["min_size"].Number<byte>(1),
        json["max_size"].Number<byte>(100),
        [.. json["steps"].Required.Items.Select(step => ReadStep(step, types))]);

    private static CrushStep ReadStep(ReportValue json, OrderedDictionary<int, string> types)
    {
        return json["op"].Text("") switch
        {
            "" => new((CrushOperation)json["opcode"].Number<uint>(), json["arg1"].Number<short>(), json["arg2"].Number<int>()),
            "noop" => default,
            "take" => new(CrushOperation.Take, json["item"].Number<int>(), 0),
            "emit" => new(CrushOperation.Emit, 0, 0),
            "choose_firstn" => Choose(CrushOperation.ChooseFirst),
            "choose_indep" => Choose(CrushOperation.ChooseIndependent),
            "chooseleaf_firstn" => Choose(CrushOperation.ChooseLeafFirst),
            "chooseleaf_indep" => Choose(CrushOperation.ChooseLeafIndependent),
            "choosemsr" => Choose(CrushOperation.ChooseMsr),
            "set_choose_tries" => Counted(CrushOperation.SetChooseTries),
            "set_chooseleaf_tries" => Counted(CrushOperation.SetChooseLeafTries),
            "set_msr_descents" => Counted(CrushOperation.SetMsrDescents),
            "set_msr_collision_tries" => Counted(CrushOperation.SetMsrCollisionTries),
            _ => throw json["op"].Invalid("a CRUSH operation of Ceph 20.2 or earlier"),
        };

        CrushStep Counted(CrushOperation operation) => new(operation, json["num"].Number<short>(), 0);

        CrushStep Choose(CrushOperation operation)
        {
            var type = types.FirstOrDefault(type => type.Value == json["type"].Text());
            return type.Value is null ? throw json["type"].Invalid("a CRUSH type") : Counted(operation) with { Second = type.Key };
        }
    }

    private static CrushChooseArg[] ReadWeightSet(ReportValue json, CrushMap map)
    {
        var args = json.ById(static arg => -1 - arg["bucket_id"].Between(-MaxBuckets, -1), static arg => new CrushChooseArg(
            (uint)(-1 - arg["bucket_id"].Number<int>()),
            [.. arg["weight_set"].Items.Select(static set => set.Items.Select(static weight => weight.Weight(0x10000)).ToArray())],
            arg["ids"].Numbers<int>()));
        for (var level = 0; level < MaxLevels; level++)
        {
            foreach (var (slot, arg) in args)
            {
                RestoreLowBits(arg, map.BucketOf(-1 - slot)?.Items ?? [], args);
            }
        }

        return [.. args.Values];
    }

    /// <summary>Ceph prints weights in single precision, which rounds those above 256. A bucket's items have the exact sum.</summary>
    private static void RestoreLowBits(CrushChooseArg arg, IReadOnlyList<int> items, OrderedDictionary<int, CrushChooseArg> bySlot)
    {
        foreach (var (position, weights) in arg.WeightSets.Index())
        {
            for (var at = 0; at < Math.Min(items.Count, weights.Length); at++)
            {
                var below = bySlot.GetValueOrDefault(-1 - items[at])?.WeightSets.ElementAtOrDefault(position);
                if (below?.Sum(static weight => (long)weight) is { } sum && (float)sum == (float)weights[at])
                {
                    weights[at] = (uint)sum;
                }
            }
        }
    }

    /// <summary>The JSON has no class IDs, and links a shadow bucket to its original only by the name <c>BUCKET~CLASS</c>.</summary>
    private static CrushMap WithClasses(CrushMap map, OrderedDictionary<int, ReportValue> devices)
    {
        Dictionary<string, int> classes = [];
        SortedDictionary<int, int> itemClasses = [];
        SortedDictionary<int, SortedDictionary<int, int>> shadows = [];
        foreach (var (id, device) in devices.Where(static device => device.Value["class"].Exists))
        {
            itemClasses[id] = IdOf(device["class"].Text());
        }

        var ids = map.ItemNames.DistinctBy(static item => item.Value).ToDictionary(static item => item.Value, static item => item.Key);
        foreach (var (id, name) in map.ItemNames)
        {
            if (name.Split('~') is [var bucket, var deviceClass] && ids.TryGetValue(bucket, out var original))
            {
                itemClasses[id] = IdOf(deviceClass);
                shadows.TryAdd(original, []);
                shadows[original][itemClasses[id]] = id;
            }
        }

        return map with
        {
            ItemClasses = itemClasses,
            ClassNames = classes.ToDictionary(static pair => pair.Value, static pair => pair.Key),
            ClassBuckets = shadows.ToDictionary(static pair => pair.Key, static pair => new OrderedDictionary<int, int>(pair.Value)),
        };

        int IdOf(string name)
        {
            classes.TryAdd(name, classes.Count);
            return classes[name];
        }
    }
}
