using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Guards;

/// <summary>
/// The parts of an OSD map that commands set, by name. Whole maps cannot be compared with a prediction, because peering, the balancer
/// and the autoscaler change them too.
/// </summary>
internal static class MapSettings
{
    public static Dictionary<(string Item, string Setting), object?> Of(OsdMap map, bool withUpmaps) =>
        OfCluster(map).Concat(OfOsds(map)).Concat(OfCrush(map)).Concat(OfPools(map)).Concat(withUpmaps ? OfUpmaps(map) : [])
            .DistinctBy(static entry => (entry.Item, entry.Setting))
            .ToDictionary(static entry => (entry.Item, entry.Setting), static entry => entry.Value);

    private static IEnumerable<Entry> OfCluster(OsdMap map) => Enum.GetValues<OsdMapFlags>()
        .Select(flag => new Entry("the cluster", $"flag {flag.ToString().ToLowerInvariant()}", map.Client.Flags.HasFlag(flag)))
        .Append(new Entry("the cluster", "full ratios", FullRatios.Of(map)))
        .Append(new Entry("the cluster", "CRUSH tunables", map.Client.Crush?.Tunables.Profile));

    private static IEnumerable<Entry> OfOsds(OsdMap map)
    {
        foreach (var osd in OsdIds.Of(map))
        {
            yield return new($"osd.{osd}", "reweight", map.WeightOf(osd));
            yield return new($"osd.{osd}", "primary affinity", map.PrimaryAffinityOf(osd));
            yield return new($"osd.{osd}", "flags", map.StateOf(osd) & (OsdState.NoOut | OsdState.NoIn | OsdState.Destroyed));
        }
    }

    private static IEnumerable<Entry> OfCrush(OsdMap map)
    {
        var tree = CrushIndex.Of(map.Client.Crush);
        foreach (var (id, name) in tree.Map.ItemNames.Where(static item => !item.Value.Contains('~', StringComparison.Ordinal)))
        {
            yield return new(name, "CRUSH location", tree.ParentOf(id) is { } parent ? tree.NameOf(parent.Id) : "");
            yield return new(name, "device class", tree.ClassOf(id));
            yield return id >= 0
                ? new(name, "CRUSH weight", tree.WeightOf(id))
                : new(name, "flags", map.Daemons.CrushNodeFlags.GetValueOrDefault(id));
        }

        foreach (var (id, name) in tree.Map.RuleNames)
        {
            yield return new($"rule '{name}'", "steps", string.Join(' ', tree.Map.Rules.ElementAtOrDefault(id)?.Steps ?? []));
        }
    }

    private static IEnumerable<Entry> OfPools(OsdMap map)
    {
        foreach (var (id, pool) in map.Client.Pools)
        {
            var name = $"pool '{map.Client.PoolNames.GetValueOrDefault(id)}'";
            yield return new(name, "size", pool.Size);
            yield return new(name, "min_size", pool.MinSize);
            yield return new(name, "rule", pool.CrushRule);
            yield return new(name, "pg_num", pool.PgCountTarget);
            yield return new(name, "quota", (pool.QuotaMaxBytes, pool.QuotaMaxObjects));
        }
    }

    private static IEnumerable<Entry> OfUpmaps(OsdMap map) => map.Client.PgUpmapItems
        .Select(static pg => new Entry($"PG {pg.Key}", "upmap items", string.Join(' ', pg.Value)))
        .Concat(map.Client.PgUpmap.Select(static pg => new Entry($"PG {pg.Key}", "upmap", string.Join(' ', pg.Value))));

    private sealed record Entry(string Item, string Setting, object? Value);
}
