using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting.Json;

/// <summary>One of the two ways to convert a module's values. The rule <c>json_attributes</c> selects it.</summary>
internal sealed class JsonForm
{
    private JsonForm(string name) => Name = name;

    /// <summary>The form of mgrp 0.6, in which only JsonPropertyName and JsonIgnore have an effect.</summary>
    public static JsonForm Plain { get; } = new("plain");

    public static JsonForm Attributes { get; } = new("attributes");

    /// <summary>Its name in the protocol and in stored values.</summary>
    public string Name { get; }

    public static JsonForm? Find(string? name) => Array.Find([Plain, Attributes], form => form.Name == name);

    public JsonNode? Write(object? value) => this == Plain ? PlainJson.From(value) : ModuleJson.From(value);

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
            // mgrp 0.7 read types such as ImmutableArray for every module.
            return ModuleJson.ReadWithoutConverters<T>(json);
        }
    }
}
