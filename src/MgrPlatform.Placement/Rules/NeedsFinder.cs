using MgrPlatform.Contract;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Rules;

/// <summary>Computes the <c>needs</c> of a rule in the placement model.</summary>
/// <param name="weightSet">The ID of the weight set that applies, whether it exists or not.</param>
internal sealed class NeedsFinder(OsdMap map, RuleAnalysis rule, long weightSet)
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

    public RuleNeedsData Find() => new()
    {
        Chosen = rule.Chosen,
        Levels = [.. rule.Choices.Select(LevelOf)],
        Shortage = rule.FindShortage(IsUsable) is { } shortage ? Describe(shortage) : null,
        CanRebuild = rule.FindShortage(osd => IsUsable(osd) && map.IsUp(osd)) is null,
        Tries = rule.Tries.Count,
        TriesStep = rule.Tries.Step,
    };

    private bool IsUsable(int osd) => map.Exists(osd) && map.IsIn(osd) && _tree.WeightOf(osd) > 0 && !WeightlessInSet.Contains(osd);

    private double CrushWeightOf(int osd) => _tree.WeightOf(osd) / UnitWeight;

    private string NameOf(int item) => item >= 0 ? $"osd.{item}" : _tree.NameOf(item).Split('~')[0];

    private string ClassOf(RuleChoice choice) => _tree.NameOf(choice.Root).Split('~').ElementAtOrDefault(1) ?? "";

    private string TypeOf(RuleChoice choice) =>
        choice.Type == 0 ? "osd" : _tree.Map.TypeNames.GetValueOrDefault(choice.Type, $"type {choice.Type}");

    private int[] ExcludedBelow(int item) => [.. rule.OsdsBelow(item).Where(osd => map.Exists(osd) && !IsUsable(osd))];

    private RuleLevelData LevelOf(RuleChoice choice)
    {
        (string? Name, double Weight) rarest = (null, double.MaxValue);
        Dictionary<string, double> weights = [];
        foreach (var item in rule.ItemsOfType(choice.Root, choice.Type).DistinctBy(NameOf))
        {
            if (rule.OsdsBelow(item).Where(IsUsable).ToList() is { Count: > 0 } osds)
            {
                weights[NameOf(item)] = osds.Sum(CrushWeightOf);
                var reweighted = osds.Sum(osd => CrushWeightOf(osd) * map.WeightOf(osd) / UnitWeight);
                rarest = reweighted < rarest.Weight ? (NameOf(item), reweighted) : rarest;
            }
        }

        return new RuleLevelData
        {
            Root = NameOf(choice.Root),
            DeviceClass = ClassOf(choice),
            Type = TypeOf(choice),
            Shards = choice.Shards,
            MaxShards = choice.MaxShards,
            Needed = choice.CountNeeded(choice.Shards),
            Weights = weights,
            Rarest = rarest.Name,
            RarestChance = rarest.Name is null ? 0 : rarest.Weight / rule.OsdsBelow(choice.Root).Sum(CrushWeightOf),
        };
    }

    private RuleShortageData Describe(Shortage shortage) => new()
    {
        Root = NameOf(shortage.Choice.Root),
        DeviceClass = ClassOf(shortage.Choice),
        Type = TypeOf(shortage.Choice),
        Bucket = $"{_tree.TypeOf(shortage.Bucket)} {NameOf(shortage.Bucket)}",
        Needed = shortage.Needed,
        Usable = [.. shortage.Usable.Select(NameOf)],
        Excluded = [.. shortage.Unusable.Select(ExcludedBelow).Where(static osds => osds.Length > 0)],
    };
}
