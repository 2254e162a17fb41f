using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using MgrPlatform.PluginSdk.Hosting.Json;
using MgrPlatform.PluginSdk.Hosting.Requests;

namespace MgrPlatform.PluginSdk.Hosting.Descriptions;

/// <summary>
/// Describes types as JSON Schema, from the serializer's contracts. JsonSchemaExporter describes only the scalars, because it gives
/// objects no names, takes the items of a list as never null, and decides what is required only for reading.
/// </summary>
/// <param name="options">What reads or writes the values.</param>
/// <param name="isInput">Whether it describes request bodies, and not results.</param>
/// <param name="named">Receives the schema of each object type.</param>
internal sealed class TypeSchemas(JsonSerializerOptions options, bool isInput, JsonObject named)
{
    // A generic type can refer to ever larger instances of itself.
    private const int MaxTypes = 500;
    private const int MaxNesting = 12;
    private const int MaxNameLength = 80;

    private readonly Dictionary<(Type Type, Type? Base), string> _names = [];
    private readonly NullabilityInfoContext _nullability = new();
    private readonly ScalarSchemas _scalars = new(options, isInput);

    /// <summary>The schema of a value that is not null.</summary>
    public JsonObject Of(Type type, NullabilityInfo? nullability) => Of(type, nullability, options.NumberHandling, nesting: 0);

    private static JsonObject OrNull(JsonObject schema)
    {
        if (schema["type"] is JsonValue kind)
        {
            schema["type"] = new JsonArray(kind.DeepClone(), "null");
        }
        else if (schema["type"] is JsonArray kinds && !kinds.Any(static one => $"{one}" == "null"))
        {
            kinds.Add((JsonNode)"null");
        }

        (schema["enum"] as JsonArray)?.Add((JsonNode?)null);
        return schema.ContainsKey("$ref") || schema.ContainsKey("anyOf")
            ? new JsonObject { ["anyOf"] = new JsonArray(schema, new JsonObject { ["type"] = "null" }) }
            : schema;
    }

    private static string NameOf(Type type) => type switch
    {
        { IsArray: true } => NameOf(type.GetElementType()!) + "Array",
        { IsGenericType: true } => $"{type.Name.Split('`')[0]}Of{string.Join("And", type.GenericTypeArguments.Select(NameOf))}",
        _ => type.Name,
    };

    private JsonObject Of(Type declared, NullabilityInfo? nullability, JsonNumberHandling numbers, int nesting)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        if (FindFixedForm(type) is { } known)
        {
            return known;
        }

        var contract = nesting > MaxNesting ? null : FindContract(type);
        return contract?.Kind switch
        {
            null => [],
            JsonTypeInfoKind.Object when contract.PolymorphismOptions is not null => OfFamily(contract),
            JsonTypeInfoKind.Object => Reference(contract, family: null),
            JsonTypeInfoKind.Enumerable => new() { ["type"] = "array", ["items"] = OfItem(contract.ElementType!) },
            JsonTypeInfoKind.Dictionary => new() { ["type"] = "object", ["additionalProperties"] = OfItem(contract.ElementType!) },
            _ => _scalars.Of(type, converter: null, numbers),
        };

        JsonObject OfItem(Type item)
        {
            var inner = nullability?.ElementType ?? nullability?.GenericTypeArguments.LastOrDefault(one => one.Type == item);
            var schema = Of(item, inner, numbers, nesting + 1);
            var isNullable = item.IsValueType
                ? Nullable.GetUnderlyingType(item) is not null
                : inner?.ReadState == NullabilityState.Nullable || (!isInput && inner?.ReadState != NullabilityState.NotNull);
            return isNullable ? OrNull(schema) : schema;
        }
    }

    private JsonObject? FindFixedForm(Type type) => type switch
    {
        _ when isInput => null,

        // A table with a total is an object.
        _ when type.IsAssignableTo(typeof(ResultTable)) => new() { ["type"] = new JsonArray("array", "object") },
        _ when type == typeof(ResultTables) || type == typeof(ResultFindings) || (type.IsValueType && type.IsAssignableTo(typeof(ITuple)))
            => new() { ["type"] = "object" },

        // It wraps lists in objects, and replaces repeated values.
        _ when options.ReferenceHandler is not null => [],
        _ => null,
    };

    private JsonTypeInfo? FindContract(Type type)
    {
        try
        {
            // Not from the options, which would prepare the contracts of all members too, and never finish for a type that grows.
            var contract = options.TypeInfoResolver!.GetTypeInfo(type, options);
            return contract is not null && CopiedCollectionConverter.FindSource(contract) is { } source ? FindContract(source) : contract;
        }
        catch (Exception error) when (error is InvalidOperationException or NotSupportedException or ArgumentException)
        {
            return null;
        }
    }

    /// <param name="contract">An object type.</param>
    /// <param name="family">The polymorphic type that it is an alternative of.</param>
    private JsonObject Reference(JsonTypeInfo contract, JsonTypeInfo? family)
    {
        if (!_names.TryGetValue((contract.Type, family?.Type), out var name))
        {
            var stem = (family is null ? "" : NameOf(family.Type)) + NameOf(contract.Type) + (isInput ? "Input" : "");
            if (_names.Count >= MaxTypes || stem.Length > MaxNameLength)
            {
                return [];
            }

            name = stem;
            for (var number = 2; named.ContainsKey(name); number++)
            {
                name = $"{stem}{number}";
            }

            _names[(contract.Type, family?.Type)] = name;
            named[name] = null; // Reserves the name while the members are described.
            named[name] = OfObject(contract, family);
        }

        return new JsonObject { ["$ref"] = $"#/components/schemas/{name}" };
    }

    /// <summary>It gets no name, because Kiota would mix the members of all alternatives into a named union.</summary>
    private JsonObject OfFamily(JsonTypeInfo family)
    {
        var types = family.PolymorphismOptions!.DerivedTypes.Select(static derived => derived.DerivedType);
        var contracts = (family.Type.IsAbstract ? types : types.Append(family.Type)).Distinct().Select(FindContract);
        return new JsonObject { ["anyOf"] = new JsonArray([.. contracts.Select(one => one is null ? [] : Reference(one, family))]) };
    }

    private JsonObject OfObject(JsonTypeInfo contract, JsonTypeInfo? family)
    {
        JsonObject properties = [];
        JsonArray required = [];
        if (family?.PolymorphismOptions is { } kinds
            && kinds.DerivedTypes.FirstOrDefault(one => one.DerivedType == contract.Type).TypeDiscriminator is { } kind)
        {
            properties[kinds.TypeDiscriminatorPropertyName] = new JsonObject { ["const"] = ScalarJson.From(kind) };
            required.Add((JsonNode)kinds.TypeDiscriminatorPropertyName);
        }

        foreach (var member in contract.Properties.Where(IsUsed))
        {
            var attributes = Constraints.AttributesOf(member.AttributeProvider as MemberInfo, isInput);
            var isDemanded = Constraints.IsRequired(attributes);
            var schema = Constraints.Apply(OfMember(member, contract), attributes);
            var isNullable = !isDemanded && (isInput ? member.IsSetNullable : member.IsGetNullable);
            properties[member.Name] = isNullable ? OrNull(schema) : schema;
            var canBeNull = !member.PropertyType.IsValueType || Nullable.GetUnderlyingType(member.PropertyType) is not null;
            if (isInput ? member.IsRequired || (isDemanded && canBeNull) : IsAlwaysWritten(member))
            {
                required.Add((JsonNode)member.Name);
            }
        }

        var described = new JsonObject { ["type"] = "object", ["properties"] = properties };
        if (required.Count > 0)
        {
            described["required"] = required;
        }

        if (contract.Properties.Any(static member => member.IsExtensionData))
        {
            described["additionalProperties"] = true;
        }
        else if (isInput && (contract.UnmappedMemberHandling ?? options.UnmappedMemberHandling) == JsonUnmappedMemberHandling.Disallow)
        {
            described["additionalProperties"] = false;
        }

        return described;
    }

    private bool IsUsed(JsonPropertyInfo member) =>
        isInput ? BodyNames.IsInput(member) : member is { Get: not null, IsExtensionData: false };

    private JsonObject OfMember(JsonPropertyInfo member, JsonTypeInfo owner)
    {
        var numbers = member.NumberHandling ?? owner.NumberHandling ?? options.NumberHandling;
        if (member.CustomConverter is { } converter && converter.GetType().Assembly != typeof(TypeSchemas).Assembly)
        {
            return _scalars.Of(member.PropertyType, converter, numbers);
        }

        var nullability = member.AttributeProvider switch
        {
            PropertyInfo property => _nullability.Create(property),
            FieldInfo field => _nullability.Create(field),
            _ => null,
        };
        return Of(member.PropertyType, nullability, numbers, nesting: 0);
    }

    private bool IsAlwaysWritten(JsonPropertyInfo member) =>
        member.ShouldSerialize is null && !(options.IgnoreReadOnlyProperties && member.Set is null) && options.DefaultIgnoreCondition switch
        {
            JsonIgnoreCondition.Never => true,
            JsonIgnoreCondition.WhenWritingNull => !member.IsGetNullable,
            _ => false,
        };
}
