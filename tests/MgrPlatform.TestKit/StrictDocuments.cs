using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using MgrPlatform.PluginSdk.Documents;

namespace MgrPlatform.TestKit;

/// <summary>
/// Checks documents against the SDK's generated records, and so against the schema of all three SDKs. Unlike a module, it accepts no
/// unknown key, no missing required key and no null.
/// </summary>
public static class StrictDocuments
{
    private static readonly JsonSerializerOptions Strict = new()
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectNullableAnnotations = true,
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { RequireNonNullable } },
    };

    private static readonly Dictionary<string, Type> Types = new()
    {
        [OsdMapDocument.DocumentName] = typeof(OsdMapDocument),
        [DfDocument.DocumentName] = typeof(DfDocument),
        [HealthDocument.DocumentName] = typeof(HealthDocument),
        [PgSummaryDocument.DocumentName] = typeof(PgSummaryDocument),
        [FsMapDocument.DocumentName] = typeof(FsMapDocument),
        [OsdStatsDocument.DocumentName] = typeof(OsdStatsDocument),
    };

    public static IEnumerable<string> Names => Types.Keys;

    /// <summary>Returns nothing if the document has exactly its type's keys.</summary>
    public static IEnumerable<string> FindMismatch(string name, string json)
    {
        try
        {
            if (JsonSerializer.Deserialize(json, Types[name], Strict) is HealthDocument health)
            {
                JsonSerializer.Deserialize<HealthReport>(health.Json, Strict);
            }

            return [];
        }
        catch (JsonException error)
        {
            return [$"{name} {error.Path}: {error.Message}"];
        }
    }

    private static void RequireNonNullable(JsonTypeInfo type)
    {
        foreach (var property in type.Properties)
        {
            property.IsRequired = !property.IsGetNullable;
        }
    }
}
