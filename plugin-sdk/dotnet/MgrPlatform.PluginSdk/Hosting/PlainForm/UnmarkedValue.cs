using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting.PlainForm;

/// <summary>
/// Reads a value that does not name its form. mgrp 0.6 and 0.7 each wrote their own form for every module, so such a value can differ
/// from the host's record. The other form is used only if the value itself shows that.
/// </summary>
internal static class UnmarkedValue
{
    /// <inheritdoc cref="JsonForm.Read"/>
    public static T? Read<T>(string json, StoredType type, JsonForm recorded)
    {
        var expected = TryRead<T>(recorded, json);
        var looksPlain = type.HasNestedExtensionData(JsonNode.Parse(json));
        if (expected is not null && (looksPlain ? recorded == JsonForm.Plain : expected.IsExact))
        {
            return expected.Value;
        }

        var other = TryRead<T>(recorded == JsonForm.Plain ? JsonForm.Attributes : JsonForm.Plain, json);
        var keepsMore = recorded == JsonForm.Plain && !looksPlain && other?.Dropped < expected?.Dropped;
        if ((other is { IsExact: true } || keepsMore ? other : expected) is { } reading)
        {
            return reading.Value;
        }

        if (other is null)
        {
            return recorded.Read<T>(json); // This throws the error of the expected form.
        }

        // The type has changed since the value was stored. The plain reader would hide a missing JsonRequired member.
        return recorded == JsonForm.Plain ? other.Value : ModuleJson.ReadWithoutConverters<T>(json);
    }

    /// <returns>Null if the text cannot be read in this form.</returns>
    private static Reading<T>? TryRead<T>(JsonForm form, string json)
    {
        Reading<T>? reading = null;
        try
        {
            reading = new Reading<T>(form.Read<T>(json), IsExact: false);
            var written = ResultText.Format(form.Reproduce(reading.Value), "json");
            return JsonElement.DeepEquals(JsonElement.Parse(written), JsonElement.Parse(json))
                ? reading with { IsExact = true, Dropped = 0 }
                : reading with { Dropped = NamesIn(JsonNode.Parse(json)).Except(NamesIn(JsonNode.Parse(written))).Count() };
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return reading; // The module's converters and properties can throw anything.
        }
    }

    private static IEnumerable<string> NamesIn(JsonNode? json) => json switch
    {
        JsonArray items => items.SelectMany(NamesIn),
        JsonObject members => members.SelectMany(static member => NamesIn(member.Value).Append(member.Key)),
        _ => [],
    };

    /// <summary>A reading is exact if converting its value to the same form gives the stored JSON again.</summary>
    /// <remarks><c>Dropped</c> counts the stored names that are missing from that JSON.</remarks>
    private sealed record Reading<T>(T? Value, bool IsExact, int Dropped = int.MaxValue);
}
