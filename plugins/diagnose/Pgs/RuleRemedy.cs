using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>The next step for a rule that asks for more than the CRUSH tree has.</summary>
internal sealed record RuleRemedy(string Advice, string? Fix = null, string? Evidence = null)
{
    /// <param name="pools">They have the same rule and size.</param>
    public static RuleRemedy For(PlacementModel model, RuleShortage shortage, List<PlacementPool> pools)
    {
        var missing = Wording.Count(shortage.Needed - shortage.Usable.Count, shortage.Type == "osd" ? "OSD" : shortage.Type);
        var add = shortage.DeviceClass.Length > 0 ? $"Add {missing} with the class {shortage.DeviceClass}." : $"Add {missing}.";
        if (pools[0].Needs is not { Levels.Count: 1 } || !model.Buckets.TryGetValue(shortage.Root, out var root))
        {
            return new RuleRemedy(add);
        }

        var usable = root.Osds.Select(id => model.Osds[id]).Where(static osd => osd is { IsIn: true, CrushWeight: > 0 }).ToList();
        return FindDetached(model, shortage, root)
            ?? FindOtherClass(shortage, usable, pools, add)
            ?? FindSmallerDomain(shortage, usable, pools, add)
            ?? new RuleRemedy(add);
    }

    /// <summary>A bucket that was created but never moved below the root.</summary>
    private static RuleRemedy? FindDetached(PlacementModel model, RuleShortage shortage, PlacementBucket root)
    {
        var used = model.Pools.Values.SelectMany(static pool => pool.Needs?.Levels ?? []).Select(static level => level.Root).ToHashSet();
        var detached = model.Osds.Values
            .Where(osd => osd.IsIn && IsOfClass(osd, shortage) && osd.Location.Count > 0 && !osd.Location.Values.Any(used.Contains))
            .Where(osd => osd.Location.ContainsKey(shortage.Type) && !osd.Location.ContainsKey(root.Type))
            .Select(static osd => osd.Location.Values.Last())
            .Distinct()
            .ToList();
        return detached.Count == 0 ? null : new RuleRemedy(
            $"Move {Wording.List(detached)} into the tree, if no other place was intended.",
            Wording.Chain(detached.Select(name => Wording.Ceph("osd crush move", name, $"{root.Type}={root.Name}"))),
            $"{Wording.List(detached)} {Wording.Is(detached.Count)} not below any root.");
    }

    private static RuleRemedy? FindOtherClass(RuleShortage shortage, List<PlacementOsd> usable, List<PlacementPool> pools, string add)
    {
        if (shortage.DeviceClass.Length == 0 || CountDomains(usable, shortage.Type) < shortage.Needed)
        {
            return null;
        }

        var classes = usable.GroupBy(static osd => osd.DeviceClass ?? "").OrderByDescending(static osds => osds.Count()).ToList();
        var other = classes.Find(osds => CountDomains(osds, shortage.Type) >= shortage.Needed)?.Key ?? "";
        var counts = classes.Select(static osds => $"{osds.Count():N0} {(osds.Key.Length > 0 ? osds.Key : "without a class")}");
        return new RuleRemedy(
            $"{add} Alternatively, store the data on {(other.Length > 0 ? $"the class {other}" : "all classes")}.",
            ChangeRule(pools, shortage.Root, shortage.Type, other),
            $"The OSDs in {shortage.Bucket} are: {Wording.List(counts)}.");
    }

    /// <summary>Copies share a host only if the cluster has no other.</summary>
    private static RuleRemedy? FindSmallerDomain(RuleShortage shortage, List<PlacementOsd> usable, List<PlacementPool> pools, string add)
    {
        var osds = usable.FindAll(osd => IsOfClass(osd, shortage));
        var type = CountDomains(osds, "host") > 1 ? "host" : "osd";
        return type == shortage.Type || CountDomains(osds, type) < shortage.Needed ? null : new RuleRemedy(
            $"{add} Alternatively, use the failure domain {type}; the loss of one {shortage.Type} can then take several shards of a PG.",
            ChangeRule(pools, shortage.Root, type, shortage.DeviceClass));
    }

    private static bool IsOfClass(PlacementOsd osd, RuleShortage shortage) =>
        shortage.DeviceClass.Length == 0 || osd.DeviceClass == shortage.DeviceClass;

    private static int CountDomains(IEnumerable<PlacementOsd> osds, string type) => type == "osd"
        ? osds.Count()
        : osds.Select(osd => osd.Location.GetValueOrDefault(type)).OfType<string>().Distinct().Count();

    private static string? ChangeRule(List<PlacementPool> pools, string root, string type, string deviceClass)
    {
        string[] selection = deviceClass.Length > 0 ? [root, type, deviceClass] : [root, type];
        List<string> commands = [];
        foreach (var pool in pools)
        {
            var name = string.Join('-', selection);
            if (pool.IsErasure)
            {
                var parity = pool.Size - pool.DataShards;
                name += $"-k{pool.DataShards}m{parity}";
                var settings = ((string[])["root", "failure-domain", "device-class"])
                    .Zip(selection, static (key, value) => $"crush-{key}={value}");
                commands.Add(Wording.Ceph("osd erasure-code-profile set", [name, $"k={pool.DataShards}", $"m={parity}", .. settings]));
                commands.Add(Wording.Ceph("osd crush rule create-erasure", name, name));
            }
            else
            {
                commands.Add(Wording.Ceph("osd crush rule create-replicated", [name, .. selection]));
            }

            commands.Add(Wording.Ceph("osd pool set", pool.Name, "crush_rule", name));
        }

        return Wording.Chain(commands.Distinct());
    }
}
