using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting.Requests;

/// <summary>
/// Gives each member of a request's body the spelling that its type declares, because the serializer allows one name per member.
/// The keys of a dictionary are data, and are kept.
/// </summary>
internal sealed class BodyNames(Utf8JsonWriter writer, RequestJson json)
{
    private readonly Dictionary<Type, ILookup<string, JsonPropertyInfo>> _members = [];

    /// <exception cref="JsonException">A name is ambiguous.</exception>
    /// <exception cref="ModuleCallException">The body has a value for a type that cannot take it.</exception>
    public static ReadOnlySpan<byte> Normalize(JsonElement body, Type type, RequestJson json)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer))
        {
            new BodyNames(writer, json).Copy(body, type);
        }

        return buffer.WrittenSpan;
    }

    /// <summary>Whether a request can give the member a value.</summary>
    public static bool IsInput(JsonPropertyInfo member) => !member.IsExtensionData
        && (member.Set is not null || (member.Get is not null && (member.AssociatedParameter is not null || IsPopulated(member))));

    private static bool IsPopulated(JsonPropertyInfo member)
    {
        var ofType = Attribute.GetCustomAttribute(member.DeclaringType, typeof(JsonObjectCreationHandlingAttribute));
        var handling = member.ObjectCreationHandling ?? (ofType as JsonObjectCreationHandlingAttribute)?.Handling;
        return (handling ?? member.Options.PreferredObjectCreationHandling) == JsonObjectCreationHandling.Populate
            && !member.PropertyType.IsValueType && member.PropertyType != typeof(string);
    }

    private void Copy(JsonElement value, Type? type)
    {
        var contract = type is null ? null : json.ContractOf(type);
        if (contract is not null && CopiedCollectionConverter.FindSource(contract) is { } source)
        {
            contract = json.ContractOf(source);
        }

        switch (contract?.Kind, value.ValueKind)
        {
            case (JsonTypeInfoKind.Object, JsonValueKind.Object):
                CopyObject(value, FindDerived(value, contract!) ?? contract!);
                break;
            case (JsonTypeInfoKind.Dictionary, JsonValueKind.Object):
                writer.WriteStartObject();
                foreach (var entry in value.EnumerateObject())
                {
                    writer.WritePropertyName(entry.Name);
                    Copy(entry.Value, contract!.ElementType);
                }

                writer.WriteEndObject();
                break;
            case (JsonTypeInfoKind.Enumerable, JsonValueKind.Array):
                writer.WriteStartArray();
                foreach (var item in value.EnumerateArray())
                {
                    Copy(item, contract!.ElementType);
                }

                writer.WriteEndArray();
                break;
            default:
                writer.WriteRawValue(JsonMarshal.GetRawUtf8Value(value), skipInputValidation: true);
                break;
        }
    }

    private void CopyObject(JsonElement value, JsonTypeInfo contract)
    {
        var members = MembersOf(contract);
        writer.WriteStartObject();
        foreach (var given in value.EnumerateObject())
        {
            var member = members[Spelling.KeyOf(given.Name)].ToList() switch
            {
                [] => null,
                [var only] => only,
                var several => several.Find(one => one.Name == given.Name)
                    ?? throw new JsonException($"write either '{several[0].Name}' or '{several[1].Name}'."),
            };
            writer.WritePropertyName(member?.Name ?? given.Name);
            Copy(given.Value, member is { CustomConverter: null } && IsInput(member) ? member.PropertyType : null);
        }

        writer.WriteEndObject();
    }

    private ILookup<string, JsonPropertyInfo> MembersOf(JsonTypeInfo contract)
    {
        if (_members.TryGetValue(contract.Type, out var members))
        {
            return members;
        }

        // The type of a ReadJson call is not known when the module loads.
        if (BodyType.FindProblem(contract) is { } problem)
        {
            throw new ModuleCallException(-ErrorCode.Invalid, $"the request's body cannot be read: {problem}");
        }

        var named = contract.Properties.Where(static member => !member.IsExtensionData);
        return _members[contract.Type] = named.ToLookup(static member => Spelling.KeyOf(member.Name));
    }

    private JsonTypeInfo? FindDerived(JsonElement value, JsonTypeInfo contract)
    {
        if (contract.PolymorphismOptions is not { } options || !value.TryGetProperty(options.TypeDiscriminatorPropertyName, out var name))
        {
            return null;
        }

        var derived = options.DerivedTypes.FirstOrDefault(one => one.TypeDiscriminator?.ToString() == name.ToString());
        return derived.DerivedType is { } type ? json.ContractOf(type) : null;
    }
}
