using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Features.Documents;

namespace MgrPlatform.Manager.Backend;

/// <summary>Selects fields from a <c>pg_stats</c> that a test has supplied. A field that it lacks is null.</summary>
internal static class PinnedSelection
{
    // Modules keep the highest version of a document that they have seen, so this is above any that the PG map has given them.
    private const long FirstVersion = 1L << 40;

    /// <returns>Null if the name is not a valid selection.</returns>
    public static Document? Find(string name, Document pinned) => PgSelection.FindFields(name) is { } fields
        ? new Document(name, FirstVersion + pinned.Version, () => JsonBytes.Write(json => Write(json, pinned, fields)))
        : null;

    private static void Write(Utf8JsonWriter json, Document pinned, string[] fields)
    {
        var pgs = Member(JsonElement.Parse(pinned.Json.Span), PgSelection.Whole);
        json.WriteStartObject();
        json.WriteStartArray(PgSelection.Whole);
        foreach (var pg in pgs is { ValueKind: JsonValueKind.Array } list ? list.EnumerateArray() : Enumerable.Empty<JsonElement>())
        {
            var isUnknown = $"{Member(pg, "state")}" == "unknown";
            json.WriteStartObject();
            foreach (var field in fields)
            {
                json.WritePropertyName(field);
                if ((!isUnknown || field is "pgid" or "state") && (Member(pg, field) ?? Member(Member(pg, "stat_sum"), field)) is { } value)
                {
                    value.WriteTo(json);
                }
                else
                {
                    json.WriteNullValue();
                }
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static JsonElement? Member(JsonElement? parent, string name) =>
        parent is { ValueKind: JsonValueKind.Object } found && found.TryGetProperty(name, out var value) ? value : null;
}
