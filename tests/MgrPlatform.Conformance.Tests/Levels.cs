using System.Text.Json.Nodes;

namespace MgrPlatform.Conformance.Tests;

/// <summary>The table of levels and their rules, oldest level first.</summary>
internal static class Levels
{
    private static readonly JsonObject Table =
        JsonNode.Parse(File.ReadAllText(Path.Combine(Repository.Root, "plugin-sdk", "protocol", "levels.json")))!.AsObject();

    public static string Newest { get; } = Table.Last().Key;

    /// <param name="level">The name of a level, or <c>newest</c>.</param>
    public static JsonArray RulesOf(string level)
    {
        var index = Table.IndexOf(level == "newest" ? Newest : level);
        if (index < 0)
        {
            throw new FormatException($"there is no level \"{level}\"");
        }

        return [.. Table.Take(index + 1).SelectMany(static row => row.Value!.AsObject()).Select(static rule => (JsonNode)rule.Key)];
    }
}
