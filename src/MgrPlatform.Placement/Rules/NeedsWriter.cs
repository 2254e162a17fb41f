using System.Text.Json;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Rules;

/// <summary>Writes the <c>needs</c> of a rule in the placement model.</summary>
/// <param name="weightSet">The ID of the weight set that applies, whether it exists or not.</param>
internal sealed class NeedsWriter(Utf8JsonWriter json, OsdMap map, RuleAnalysis rule, long weightSet)
{
    private const double UnitWeight = 0x10000;

    private readonly CrushIndex _tree = CrushIndex.Of(map.Client.Crush);

    private HashSet<int> WeightlessInSet => field ??=
    [
        .. from entry in _tree.Map.ChooseArgs.GetValueOrDefault(weightSet, [])
           where entry.WeightSets.Count > 0
           from item in (_tree.BucketOf(-1 - (int)entry.BucketIndex)?.Items ?? []).Zip(entry.WeightSets[0])
           where item.Second == 0
           select item.First,
    ];

    public void Write()
    {
        json.WriteStartObject("needs");
        json.WriteNumber("chosen", rule.Chosen);
        json.WriteObjects("levels", rule.Choices, WriteLevel);
        WriteShortage(rule.FindShortage(IsUsable));
        json.WriteBoolean("can_rebuild", rule.FindShortage(osd => IsUsable(osd) && map.IsUp(osd)) is null);
        json.WriteNumber("tries", rule.Tries.Count);
        json.WriteString("tries_step", rule.Tries.Step);
        json.WriteEndObject();
    }

    private bool IsUsable(int osd) => map.Exists(osd) && map.IsIn(osd) && _tree.WeightOf(osd) > 0 && !WeightlessInSet.Contains(osd);

    private double CrushWeightOf(int osd) => _tree.WeightOf(osd) / UnitWeight;

    private string NameOf(int item) => item >= 0 ? $"osd.{item}" : _tree.NameOf(item).Split('~')[0];

    private void WriteChoice(RuleChoice choice)
    {
        json.WriteString("root", NameOf(choice.Root));
        json.WriteString("device_class", _tree.NameOf(choice.Root).Split('~').ElementAtOrDefault(1) ?? "");
        json.WriteString("type", choice.Type == 0 ? "osd" : _tree.Map.TypeNames.GetValueOrDefault(choice.Type, $"type {choice.Type}"));
    }

    private void WriteLevel(RuleChoice choice)
    {
        WriteChoice(choice);
        json.WriteNumber("shards", choice.Shards);
        json.WriteNumber("max_shards", choice.MaxShards);
        json.WriteNumber("needed", choice.CountNeeded(choice.Shards));
        (string? Name, double Weight) rarest = (null, double.MaxValue);
        json.WriteStartObject("weights");
        foreach (var item in rule.ItemsOfType(choice.Root, choice.Type).DistinctBy(NameOf))
        {
            if (rule.OsdsBelow(item).Where(IsUsable).ToList() is { Count: > 0 } osds)
            {
                json.WriteNumber(NameOf(item), osds.Sum(CrushWeightOf));
                var reweighted = osds.Sum(osd => CrushWeightOf(osd) * map.WeightOf(osd) / UnitWeight);
                rarest = reweighted < rarest.Weight ? (NameOf(item), reweighted) : rarest;
            }
        }

        json.WriteEndObject();
        json.WriteString("rarest", rarest.Name);
        json.WriteNumber("rarest_chance", rarest.Name is null ? 0 : rarest.Weight / rule.OsdsBelow(choice.Root).Sum(CrushWeightOf));
    }

    private void WriteShortage(Shortage? shortage)
    {
        if (shortage is null)
        {
            json.WriteNull("shortage");
            return;
        }

        json.WriteStartObject("shortage");
        WriteChoice(shortage.Choice);
        json.WriteString("bucket", $"{_tree.TypeOf(shortage.Bucket)} {NameOf(shortage.Bucket)}");
        json.WriteNumber("needed", shortage.Needed);
        json.WriteStrings("usable", shortage.Usable.Select(NameOf));
        json.WriteStartArray("excluded");
        foreach (var item in shortage.Unusable)
        {
            if (rule.OsdsBelow(item).Where(osd => map.Exists(osd) && !IsUsable(osd)).ToArray() is { Length: > 0 } osds)
            {
                json.WriteIds(osds);
            }
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }
}
