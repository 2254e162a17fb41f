using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting.PlainForm;

/// <summary>
/// One of the two forms in which a module's values and job states are stored. Both have snake_case names.
/// <para><see cref="Attributes"/> is the output of System.Text.Json, with all its attributes and the module's converters. It is the only
/// form that is written.</para>
/// <para><see cref="Plain"/> has an object's public properties. Only JsonPropertyName and JsonIgnore have an effect, and the latter omits
/// a property whatever its condition. mgrp 0.6 to 0.10 stored values in this form. They cannot be migrated, because only the module
/// knows a value's type.</para>
/// <para>The same text can be valid in both: a TimeSpan with a converter for milliseconds has seconds in the plain form.</para>
/// </summary>
internal sealed class JsonForm
{
    private JsonForm(string name) => Name = name;

    public static JsonForm Plain { get; } = new("plain");

    public static JsonForm Attributes { get; } = new("attributes");

    /// <summary>Its name in the protocol and in stored values.</summary>
    public string Name { get; }

    public static JsonForm? Find(string? name) => Array.Find([Plain, Attributes], form => form.Name == name);

    /// <summary>The JSON that the value has in this form, for a comparison with the stored text.</summary>
    public JsonNode? Reproduce(object? value) => this == Plain ? PlainJson.From(value) : ModuleJson.From(value);

    /// <exception cref="JsonException">The text is not JSON, or does not fit the type.</exception>
    /// <exception cref="NotSupportedException">No JSON can be read as the type.</exception>
    public T? Read<T>(string json)
    {
        try
        {
            return this == Plain ? PlainJsonReader.Read<T>(json) : ModuleJson.Read<T>(json);
        }
        catch (NotSupportedException) when (this == Plain)
        {
            // The plain reader lacks types such as ImmutableArray.
            return ModuleJson.ReadWithoutConverters<T>(json);
        }
    }
}
