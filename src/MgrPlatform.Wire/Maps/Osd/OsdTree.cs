using System.Globalization;
using System.Text.Json;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>
/// Formats the CRUSH tree with the state of each OSD, for <c>osd tree</c> and the document <c>osd_map_tree</c>. With
/// <see cref="IsCrushOnly"/>, it omits the states, for <c>osd crush tree</c>.
/// </summary>
/// <param name="states">Only OSDs in one of these states: up, down, in, out, destroyed. Empty for all OSDs.</param>
/// <param name="from">Only the tree of this bucket; null for all trees.</param>
public sealed class OsdTree(OsdMap map, IReadOnlyList<string> states, string? from = null)
{
    private const double UnitWeight = 0x10000;
    private const int IndentWidth = 4;
    private readonly CrushIndex _crush = CrushIndex.Of(map.Client.Crush);

    public bool IsCrushOnly { get; init; }

    /// <summary>Whether to include the shadow trees of device classes.</summary>
    public bool HasShadows { get; init; }

    public static string StatusOf(OsdMap map, int osd)
    {
        if (map.IsUp(osd))
        {
            return "up";
        }

        return map.StateOf(osd).HasFlag(OsdState.Destroyed) ? "destroyed" : "down";
    }

    /// <summary>
    /// Writes the leading JSON properties of a node, which <c>osd tree</c>, <c>osd crush tree</c> and <c>osd df</c> share.
    /// </summary>
    public static void WritePlace(Utf8JsonWriter json, OsdMap map, CrushTreeNode node)
    {
        var crush = CrushIndex.Of(map.Client.Crush);
        json.WriteNumber("id", node.Id);
        if (crush.ClassOf(node.Id) is { } className)
        {
            json.WriteString("device_class", className);
        }

        json.WriteString("name", node.Id >= 0 ? $"osd.{node.Id}" : crush.NameOf(node.Id));
        json.WriteString("type", crush.TypeOf(node.Id));
        json.WriteNumber("type_id", crush.BucketOf(node.Id)?.Type ?? 0);
        if (node.Id >= 0)
        {
            json.WriteReal("crush_weight", node.Weight / UnitWeight);
            json.WriteNumber("depth", node.Depth);
        }

        if (node.Parent is not null)
        {
            WritePoolWeights(json, map, crush, node);
        }
    }

    public string ToText()
    {
        long[] sets = [.. _crush.Map.ChooseArgs.Keys];
        var table = IsCrushOnly
            ? new TextTable([
                ("ID", true), ("CLASS", true), ("WEIGHT", true), .. sets.Select(set => (SetName(map, set), true)), ("TYPE NAME", false)])
            : new TextTable(
                ("ID", true),
                ("CLASS", true),
                ("WEIGHT", true),
                ("TYPE NAME", false),
                ("STATUS", true),
                ("REWEIGHT", true),
                ("PRI-AFF", true));
        foreach (var node in IsCrushOnly ? Nodes() : Nodes().Concat(Strays()))
        {
            string[] place =
            [
                node.Id.ToString(CultureInfo.InvariantCulture),
                _crush.ClassOf(node.Id) ?? "",
                node.Weight == 0 ? "0" : Sizes.Weight(node.Weight / UnitWeight),
            ];
            var name = new string(' ', node.Depth * IndentWidth) + Label(node.Id);
            table.Add(IsCrushOnly ? [.. place, .. sets.Select(set => FirstWeight(node, set)), name] : [.. place, name, .. State(node.Id)]);
        }

        return table.ToString();
    }

    public void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        WriteNodes(json, "nodes", Nodes());
        WriteNodes(json, "stray", Strays());
        json.WriteEndObject();
    }

    private static void WritePoolWeights(Utf8JsonWriter json, OsdMap map, CrushIndex crush, CrushTreeNode node)
    {
        json.WriteStartObject("pool_weights");
        foreach (var set in crush.Map.ChooseArgs.Keys)
        {
            if (crush.WeightsOf(node, set) is { Length: > 0 } weights)
            {
                json.WriteStartArray(SetName(map, set));
                Array.ForEach(weights, weight => json.WriteRealValue(weight / UnitWeight));
                json.WriteEndArray();
            }
        }

        json.WriteEndObject();
    }

    private static string SetName(OsdMap map, long set) =>
        set == CrushMap.CompatChooseArgs ? "(compat)" : map.Client.PoolNames.GetValueOrDefault(set, $"{set}");

    private IEnumerable<CrushTreeNode> Nodes()
    {
        var tops = from is not null && _crush.Find(from) is { } id && _crush.BucketOf(id) is { } top ? [top] : _crush.Roots(HasShadows);

        // With a state filter, buckets that contain no matching OSD are left out.
        return tops.SelectMany(_crush.Walk).Where(node => states.Count == 0 || _crush.DevicesBelow(node.Id).Any(IsWanted));
    }

    private IEnumerable<CrushTreeNode> Strays() => Enumerable.Range(0, from is null ? map.Client.MaxOsd : 0)
        .Where(osd => map.Exists(osd) && _crush.ParentOf(osd) is null && IsWanted(osd))
        .Select(static osd => new CrushTreeNode(osd, 0, 0, null, []));

    private bool IsWanted(int osd) => states.Count == 0 || (map.Exists(osd) && states.Any(state => state switch
    {
        "up" => map.IsUp(osd),
        "down" => !map.IsUp(osd),
        "in" => map.IsIn(osd),
        "out" => !map.IsIn(osd),
        "destroyed" => map.StateOf(osd).HasFlag(OsdState.Destroyed),
        _ => false,
    }));

    private string Label(int id) => id >= 0
        ? _crush.Map.ItemNames.GetValueOrDefault(id) ?? $"osd.{id}"
        : $"{_crush.TypeOf(id)} {_crush.NameOf(id)}";

    private string FirstWeight(CrushTreeNode node, long set) =>
        _crush.WeightsOf(node, set) is [var first, ..] ? Sizes.Weight(first / UnitWeight) : "";

    private string[] State(int id)
    {
        if (id < 0)
        {
            return ["", "", ""];
        }

        return map.Exists(id)
            ? [StatusOf(map, id), Sizes.Weight(map.WeightOf(id) / UnitWeight), Sizes.Weight(map.PrimaryAffinityOf(id) / UnitWeight)]
            : ["DNE", "0", ""];
    }

    private void WriteNodes(Utf8JsonWriter json, string name, IEnumerable<CrushTreeNode> nodes)
    {
        json.WriteStartArray(name);
        foreach (var node in nodes)
        {
            json.WriteStartObject();
            WritePlace(json, map, node);
            if (node.Id < 0)
            {
                json.WriteNumbers("children", node.Children);
            }
            else if (!IsCrushOnly)
            {
                json.WriteNumber("exists", map.Exists(node.Id) ? 1 : 0);
                json.WriteString("status", StatusOf(map, node.Id));
                json.WriteReal("reweight", map.WeightOf(node.Id) / UnitWeight);
                json.WriteReal("primary_affinity", map.PrimaryAffinityOf(node.Id) / UnitWeight);
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
    }
}
