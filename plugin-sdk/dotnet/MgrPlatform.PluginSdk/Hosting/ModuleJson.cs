using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>
/// Converts a module's own values with System.Text.Json. The serializer caches the module's types, so the loader clears its caches
/// before it unloads a module.
/// </summary>
internal static class ModuleJson
{
    /// <summary>Scalars and ready-made JSON bypass the serializer, so that a module that returns only those never initializes it.</summary>
    public static JsonNode? From(object? value) => value switch
    {
        null or JsonElement { ValueKind: JsonValueKind.Undefined } => null,
        JsonNode node => node.Parent is null ? node : node.DeepClone(),
        JsonElement { ValueKind: JsonValueKind.Object } element => JsonObject.Create(element),
        JsonElement { ValueKind: JsonValueKind.Array } element => JsonArray.Create(element),
        JsonElement element => JsonValue.Create(element),
        JsonDocument document => From(document.RootElement),
        ResultTable table => ResultTable.ToObjects(table.ToJson()),
        ResultTables tables => tables.ToObjects(),
        _ => ScalarJson.From(value) ?? JsonSerializer.SerializeToNode(value, WriteContract.Options),
    };

    /// <exception cref="JsonException">The text is not JSON, or does not fit the type.</exception>
    /// <exception cref="NotSupportedException">No JSON can be read as the type.</exception>
    public static T? Read<T>(string json) => Guard(() => JsonSerializer.Deserialize<T>(json, ReadContract.Options));

    /// <inheritdoc cref="Read{T}(string)"/>
    public static T? ReadWithoutConverters<T>(string json) =>
        Guard(() => JsonSerializer.Deserialize<T>(json, ReadContract.WithoutModuleConverters));

    /// <summary>Turns every way in which reading refuses a value into a <see cref="JsonException"/>.</summary>
    public static T Guard<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (JsonException error) when (error.Path is { } path && !error.Message.Contains("Path: ", StringComparison.Ordinal))
        {
            throw new JsonException($"{error.Message} Path: {path}", error);
        }
        catch (Exception error) when (error is FormatException or OverflowException or InvalidOperationException or ArgumentException)
        {
            throw new JsonException(error.Message, error); // A constructor, setter or converter of the module refused the value.
        }
    }
}
