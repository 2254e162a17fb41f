using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting.Requests;

/// <summary>Reads request bodies. Unlike a stored value, a body is not trusted, so it sets only what ASP.NET Core would set.</summary>
internal sealed class RequestJson(JsonSerializerOptions options)
{
    private readonly JsonSerializerOptions _reading = new(options)
    {
        AllowDuplicateProperties = false,
        TypeInfoResolver = options.TypeInfoResolver!.WithAddedModifier(RefuseOtherSpellings),
    };

    public static RequestJson Default => field ??= new RequestJson(ReadContract.CreateForRequests());

    public JsonSerializerOptions Options
    {
        get
        {
            options.MakeReadOnly(); // Otherwise it caches no contract.
            return options;
        }
    }

    public JsonTypeInfo ContractOf(Type type) => Options.GetTypeInfo(Nullable.GetUnderlyingType(type) ?? type);

    /// <exception cref="JsonException">The text is not JSON, or does not fit the type.</exception>
    public object? Read(string json, Type type) => ModuleJson.Guard(() =>
    {
        var syntax = new JsonDocumentOptions
        {
            AllowTrailingCommas = options.AllowTrailingCommas,
            CommentHandling = options.ReadCommentHandling,
            MaxDepth = options.MaxDepth,
        };
        using var body = JsonDocument.Parse(json, syntax);
        return JsonSerializer.Deserialize(BodyNames.Normalize(body.RootElement, type, this), type, _reading);
    });

    /// <summary>
    /// <see cref="BodyNames"/> cannot see the objects that a module's converter passes on to the serializer. In those, a name in
    /// camelCase is refused, because it would be dropped.
    /// </summary>
    private static void RefuseOtherSpellings(JsonTypeInfo contract)
    {
        var names = contract.Properties.Select(static member => member.Name).ToHashSet(StringComparer.OrdinalIgnoreCase);
        foreach (var member in contract.Properties.Where(BodyNames.IsInput).ToList())
        {
            if (Spelling.KeyOf(member.Name) is var other && names.Add(other))
            {
                var refusal = contract.CreateJsonPropertyInfo(typeof(OtherSpelling), other);
                refusal.CustomConverter = new Refusal(member.Name);
                refusal.Set = static (_, _) => { };
                contract.Properties.Add(refusal);
            }
        }
    }

    /// <summary>No parameter of a constructor has this type, so none is matched with the added member.</summary>
    private readonly struct OtherSpelling;

    private sealed class Refusal(string name) : ReadingConverter<OtherSpelling>
    {
        public override bool HandleNull => true;

        public override OtherSpelling Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            throw new JsonException($"write the name as '{name}'.");
    }
}
