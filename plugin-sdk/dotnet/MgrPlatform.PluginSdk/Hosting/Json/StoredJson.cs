using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting.Json;

/// <summary>
/// Converts stored values and job states, so that each is read in the form that it was written in. The host records the form that a
/// module began with. A value in the other form is wrapped as <c>["mgrp:json:1", FORM, VALUE]</c>, which an older mgrp fails to read
/// instead of misreading it.
/// </summary>
/// <param name="current">The form of the module's level.</param>
/// <param name="recorded">The form of the values that are not wrapped.</param>
internal sealed class StoredJson(JsonForm current, JsonForm recorded)
{
    private const string MarkerPrefix = "mgrp:json:";
    private const string Marker = MarkerPrefix + "1";

    private volatile bool _hasReadMoreThanPlain;

    /// <summary>A value that the plain form would not store completely is written in the other form.</summary>
    public bool KeepsMembers { get; init; }

    /// <summary>
    /// <see cref="KeepsMembers"/> applies to writing only if the record names the other form, or after a value was read that the plain
    /// form would not store completely. An update reads the value first, so it loses nothing.
    /// </summary>
    public bool KeepsPlainValues { get; init; }

    private bool WritesAllMembers => KeepsMembers && (!KeepsPlainValues || recorded != JsonForm.Plain || _hasReadMoreThanPlain);

    public JsonNode? Write(object? value)
    {
        var type = value is null ? null : StoredType.Of(value.GetType());
        var form = WritesAllMembers && current == JsonForm.Plain && IsIncompleteIfPlain(value, type) ? JsonForm.Attributes : current;
        var json = form.Write(value);
        var needsMarker = form != recorded && type is { DependsOnForm: true } or { HasUntypedParts: true };
        return needsMarker ? new JsonArray(Marker, form.Name, json) : json;
    }

    /// <inheritdoc cref="JsonForm.Read"/>
    public T? Read<T>(string json)
    {
        if (json.Contains(MarkerPrefix, StringComparison.Ordinal) && JsonNode.Parse(json) is JsonArray and [{ } marker, var name, var value]
            && marker.ToString().StartsWith(MarkerPrefix, StringComparison.Ordinal))
        {
            return marker.ToString() == Marker && JsonForm.Find(name?.ToString()) is { } form
                ? Observe(form, form.Read<T>(value?.ToJsonString() ?? "null"))
                : throw new JsonException("a newer mgrp has stored the value; upgrade mgrp");
        }

        var type = StoredType.Of(typeof(T));
        return type.DependsOnForm ? ReadUnmarked<T>(json, type) : current.Read<T>(json);
    }

    private static bool IsIncompleteIfPlain(object? value, StoredType? type)
    {
        var isIncomplete = type is { IsIncompleteIfPlain: true };
        if (!isIncomplete && type is { HasUntypedParts: true })
        {
            PlainJson.From(value, onObject: part => isIncomplete |= StoredType.Of(part).IsIncompleteIfPlain);
        }

        return isIncomplete;
    }

    private static IEnumerable<string> NamesIn(JsonNode? json) => json switch
    {
        JsonArray items => items.SelectMany(NamesIn),
        JsonObject members => members.SelectMany(static member => NamesIn(member.Value).Append(member.Key)),
        _ => [],
    };

    /// <returns>Null if the text cannot be read in this form.</returns>
    private static Reading<T>? TryRead<T>(JsonForm form, string json)
    {
        Reading<T>? reading = null;
        try
        {
            reading = new Reading<T>(form, form.Read<T>(json), IsExact: false);
            var written = ResultText.Format(form.Write(reading.Value), "json");
            return JsonElement.DeepEquals(JsonElement.Parse(written), JsonElement.Parse(json))
                ? reading with { IsExact = true, Dropped = 0 }
                : reading with { Dropped = NamesIn(JsonNode.Parse(json)).Except(NamesIn(JsonNode.Parse(written))).Count() };
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return reading; // The module's converters and properties can throw anything.
        }
    }

    private static bool SurvivesPlainForm<T>(T? value)
    {
        try
        {
            var copy = JsonForm.Plain.Read<T>(ResultText.Format(JsonForm.Plain.Write(value), "json"));
            return JsonNode.DeepEquals(JsonForm.Attributes.Write(value), JsonForm.Attributes.Write(copy));
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return false; // The module's converters and properties can throw anything.
        }
    }

    /// <summary>Notes whether storing a value that was just read would lose a part of it.</summary>
    private T? Observe<T>(JsonForm form, T? value)
    {
        if (KeepsPlainValues && !WritesAllMembers && form != JsonForm.Plain && !SurvivesPlainForm(value))
        {
            _hasReadMoreThanPlain = true;
        }

        return value;
    }

    /// <summary>
    /// mgrp 0.6 and 0.7 each wrote their own form for every module, so a value can differ from the record. The other form is used only
    /// if the value itself shows that.
    /// </summary>
    private T? ReadUnmarked<T>(string json, StoredType type)
    {
        var expected = TryRead<T>(recorded, json);
        var looksPlain = type.HasNestedExtensionData(JsonNode.Parse(json));
        if (expected is not null && (looksPlain ? recorded == JsonForm.Plain : expected.IsExact))
        {
            return expected.Value;
        }

        var other = TryRead<T>(recorded == JsonForm.Plain ? JsonForm.Attributes : JsonForm.Plain, json);
        var keepsMore = KeepsMembers && recorded == JsonForm.Plain && !looksPlain && other?.Dropped < expected?.Dropped;
        if ((other is { IsExact: true } || keepsMore ? other : expected) is { } reading)
        {
            return Observe(reading.Form, reading.Value);
        }

        if (other is null)
        {
            return recorded.Read<T>(json); // This throws the error of the expected form.
        }

        // The type has changed since the value was stored. The plain reader would hide a missing JsonRequired member.
        return recorded == JsonForm.Plain ? Observe(other.Form, other.Value) : ModuleJson.ReadWithoutConverters<T>(json);
    }

    /// <summary>A reading is exact if writing its value in the same form gives the stored JSON again.</summary>
    /// <remarks><c>Dropped</c> counts the stored names that are missing from that JSON.</remarks>
    private sealed record Reading<T>(JsonForm Form, T? Value, bool IsExact, int Dropped = int.MaxValue);
}
