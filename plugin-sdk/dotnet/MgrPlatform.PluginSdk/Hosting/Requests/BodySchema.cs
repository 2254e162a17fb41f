using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Schema;
using System.Text.Json.Serialization.Metadata;
using MgrPlatform.PluginSdk.Hosting.Json;

namespace MgrPlatform.PluginSdk.Hosting.Requests;

/// <summary>Describes the body of a route as JSON Schema, from the contract that reads it.</summary>
internal static class BodySchema
{
    private const int MaxTypes = 200; // A generic type can refer to ever larger instances of itself.

    /// <param name="route">A route with a body.</param>
    /// <param name="json">What reads the body.</param>
    /// <param name="mistakes">Receives the members that are not bound as their attributes suggest.</param>
    /// <exception cref="ModuleCallException">No request can give a value of the type.</exception>
    public static JsonObject Of(RouteBinding route, RequestJson json, List<string> mistakes)
    {
        try
        {
            var contract = json.ContractOf(route.Body!.Type);
            Check(contract, json, [], mistakes);
            var options = new JsonSchemaExporterOptions { TreatNullObliviousAsNonNullable = true, TransformSchemaNode = Adjust };
            return json.InputContractOf(contract.Type).GetJsonSchemaAsNode(options) as JsonObject ?? [];
        }
        catch (Exception error) when (error is JsonException or ArgumentException)
        {
            return []; // The exporter cannot write some default values, such as NaN. The body can still be read.
        }
        catch (Exception error) when (error is InvalidOperationException or NotSupportedException)
        {
            throw route.Call.Invalid($"cannot read '{route.Body!.Argument.ParameterName}' from the body: {error.Message}");
        }
    }

    private static void Check(JsonTypeInfo contract, RequestJson json, HashSet<Type> seen, List<string> mistakes)
    {
        if (seen.Count >= MaxTypes || !seen.Add(contract.Type))
        {
            return;
        }

        if (BodyType.FindProblem(contract) is { } problem)
        {
            throw new NotSupportedException(problem);
        }

        mistakes.AddRange(BodyType.FindMistakes(contract));
        var members = contract.Properties.Where(static member => member.CustomConverter is null && BodyNames.IsInput(member));
        Type?[] parts =
        [
            contract.ElementType ?? CopiedCollectionConverter.FindSource(contract),
            .. members.Select(static member => member.PropertyType),
            .. contract.PolymorphismOptions?.DerivedTypes.Select(static derived => derived.DerivedType) ?? [],
        ];
        foreach (var part in parts.OfType<Type>())
        {
            Check(json.ContractOf(part), json, seen, mistakes);
        }
    }

    private static JsonNode Adjust(JsonSchemaExporterContext context, JsonNode schema)
    {
        // The exporter does not call this method for a member that has both a converter and a default value.
        foreach (var member in context.TypeInfo.Properties.Where(static member => member.AssociatedParameter?.HasDefaultValue == true))
        {
            if ((schema as JsonObject)?["properties"] is { } members
                && DescribeScalar(member.PropertyType, member, member.Options) is { } own)
            {
                members[member.Name] = own;
            }
        }

        // It also requires every parameter of a constructor, although a request can omit some.
        if ((schema as JsonObject)?["required"] is JsonArray required)
        {
            required.RemoveAll(name => context.TypeInfo.Properties.Any(member => member.Name == (string?)name && !member.IsRequired));
        }

        return DescribeScalar(context.TypeInfo.Type, context.PropertyInfo, context.TypeInfo.Options) ?? schema;
    }

    /// <summary>The exporter allows any value for a type with a converter, so this describes those of the SDK.</summary>
    private static JsonObject? DescribeScalar(Type declared, JsonPropertyInfo? member, JsonSerializerOptions options)
    {
        var type = Nullable.GetUnderlyingType(declared) ?? declared;
        var converter = member?.CustomConverter ?? options.GetConverter(type);
        if (converter.GetType().Assembly != typeof(BodySchema).Assembly || !(ScalarJson.HasOwnForm(type) || type == typeof(string)))
        {
            return null;
        }

        var isNullable = type != declared || member?.IsSetNullable == true;
        var kind = type == typeof(TimeSpan) ? "number" : "string";
        var scalar = new JsonObject { ["type"] = isNullable ? new JsonArray(kind, "null") : kind };
        if (type.IsEnum && !type.IsDefined(typeof(FlagsAttribute), inherit: false))
        {
            var names = Enum.GetNames(type).Select(static name => (JsonNode?)SnakeCase.Of(name));
            scalar["enum"] = new JsonArray([.. isNullable ? names.Append(null) : names]);
        }
        else if (FormatOf(type) is { } format)
        {
            scalar["format"] = format;
        }

        return scalar;
    }

    private static string? FormatOf(Type type) => type.Name switch
    {
        nameof(Guid) => "uuid",
        nameof(DateOnly) => "date",
        nameof(DateTime) or nameof(DateTimeOffset) => "date-time",
        _ => null,
    };
}
