using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.PlainForm;

namespace MgrPlatform.PluginSdk.Hosting.Json;

/// <summary>
/// Converts stored values and job states, so that each is read in the <see cref="JsonForm"/> that it was written in. The host records
/// the form that a module's data began with. A value in the other form is wrapped as <c>["mgrp:json:1", FORM, VALUE]</c>.
/// </summary>
/// <param name="recorded">The form of the values that are not wrapped.</param>
internal sealed class StoredJson(JsonForm recorded)
{
    private const string MarkerPrefix = "mgrp:json:";
    private const string Marker = MarkerPrefix + "1";

    /// <exception cref="ModuleCallException">The host names an unknown form, in which every value could be misread.</exception>
    public static StoredJson Of(JsonElement initialize)
    {
        var name = Replies.Text(initialize, "stored_json") ?? JsonForm.Attributes.Name;
        return new StoredJson(JsonForm.Find(name) ?? throw new ModuleCallException(
            -ErrorCode.NotSupported, $"the module's values are stored in the form '{name}', which this SDK cannot read; upgrade mgrp"));
    }

    public JsonNode? Write(object? value)
    {
        var json = ModuleJson.From(value);
        var needsMarker = recorded == JsonForm.Plain && value is not null
            && StoredType.Of(value.GetType()) is { DependsOnForm: true } or { HasUntypedParts: true };
        return needsMarker ? new JsonArray(Marker, JsonForm.Attributes.Name, json) : json;
    }

    /// <inheritdoc cref="JsonForm.Read"/>
    public T? Read<T>(string json)
    {
        if (json.Contains(MarkerPrefix, StringComparison.Ordinal) && JsonNode.Parse(json) is JsonArray and [{ } marker, var name, var value]
            && marker.ToString().StartsWith(MarkerPrefix, StringComparison.Ordinal))
        {
            return marker.ToString() == Marker && JsonForm.Find(name?.ToString()) is { } form
                ? form.Read<T>(value?.ToJsonString() ?? "null")
                : throw new JsonException("a newer mgrp has stored the value; upgrade mgrp");
        }

        var type = StoredType.Of(typeof(T));
        return type.DependsOnForm ? UnmarkedValue.Read<T>(json, type, recorded) : ModuleJson.Read<T>(json);
    }
}
