using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>A compiled CRUSH rule, which pools of the same size share.</summary>
internal sealed class PoolRule(JsonElement json)
{
    public string Name { get; } = json.GetProperty("name").GetString()!;

    public string? Unsupported { get; } = json.GetProperty("unsupported").GetString();

    public HashSet<int>[] Allowed { get; } = [.. json.GetProperty("takes").EnumerateArray().SelectMany(Positions)];

    public PlacementLimit[] Limits { get; } = json.GetProperty("limits").GetList(static limit => new PlacementLimit(limit));

    public RuleNeeds? Needs { get; } = json.TryGetProperty("needs", out var needs) ? new RuleNeeds(needs) : null;

    public bool Allows(ReadOnlySpan<int> mapped, int position, int osd)
    {
        if (position >= Allowed.Length || !Allowed[position].Contains(osd))
        {
            return false;
        }

        foreach (var limit in Limits)
        {
            if (!limit.Allows(mapped, position, osd))
            {
                return false;
            }
        }

        return true;
    }

    private static IEnumerable<HashSet<int>> Positions(JsonElement take) =>
        Enumerable.Repeat(take.GetProperty("allowed").GetIds().ToHashSet(), take.GetProperty("count").GetInt32());
}
