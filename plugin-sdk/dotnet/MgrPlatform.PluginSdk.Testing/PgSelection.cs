using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Testing;

/// <summary>Selects fields from the <c>pg_stats</c> of a test host, as the real host does from its PG map.</summary>
internal static class PgSelection
{
    public const string Whole = "pg_stats";

    /// <returns>Null for the name of another document.</returns>
    public static string[]? FindFields(string document)
    {
        if (document.Split(' ', 2) is not [Whole, var list])
        {
            return null;
        }

        string[] fields = [.. list.Split(' ', StringSplitOptions.RemoveEmptyEntries).Distinct()];
        if (fields.Except(PgFieldNames.All).FirstOrDefault() is { } unknown)
        {
            throw new ModuleCallException(-ErrorCode.Invalid, $"the PG statistics have no field '{unknown}'");
        }

        return fields.Length > 0
            ? fields
            : throw new ModuleCallException(
                -ErrorCode.Invalid, "no field of the PG statistics was selected; name at least one, such as 'state'");
    }

    public static JsonObject Select(JsonNode? document, string[] fields)
    {
        var pgs = document?[Whole]?.AsArray() ?? [];
        return new JsonObject { [Whole] = new JsonArray([.. pgs.Select(pg => new JsonObject(fields.Select(field => Member(pg, field))))]) };
    }

    private static KeyValuePair<string, JsonNode?> Member(JsonNode? pg, string field)
    {
        var isReported = (string?)pg?["state"] != "unknown" || field is "pgid" or "state";
        return new(field, isReported ? (pg?[field] ?? pg?["stat_sum"]?[field])?.DeepClone() : null);
    }
}
