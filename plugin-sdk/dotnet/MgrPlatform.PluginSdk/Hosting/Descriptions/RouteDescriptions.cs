using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using MgrPlatform.PluginSdk.Hosting.Json;
using MgrPlatform.PluginSdk.Hosting.Requests;

namespace MgrPlatform.PluginSdk.Hosting.Descriptions;

/// <summary>The result of <c>describe_routes</c>. None of this code runs until a client asks for the OpenAPI document.</summary>
internal static class RouteDescriptions
{
    public static JsonObject Of(IReadOnlyDictionary<string, RouteBinding> routes, ConfiguredJson? json)
    {
        JsonObject named = [];
        JsonObject described = [];
        var inputs = new TypeSchemas((json?.Requests ?? RequestJson.Default).Options, isInput: true, named);
        var outputs = new TypeSchemas(ResultOptions(json), isInput: false, named);
        foreach (var (name, route) in routes)
        {
            var parameters = route.Parameters
                .Where(static one => one.Source is ParameterSource.Path or ParameterSource.Query or ParameterSource.Header);
            var description = new JsonObject
            {
                ["parameters"] = new JsonArray([.. parameters.Select(Describe)]),
                ["responses"] = new ResponseDescriptions(outputs).Of(route.Call.Method),
            };
            if (DescribeBody(route, inputs) is { } body)
            {
                description["body"] = body;
            }

            described[name] = description;
        }

        return new JsonObject { ["routes"] = described, ["schemas"] = named };
    }

    /// <summary>Like <see cref="WriteContract"/>, but without its converters for objects and lists, which would hide their parts.</summary>
    private static JsonSerializerOptions ResultOptions(ConfiguredJson? json)
    {
        var options = json is not null ? new JsonSerializerOptions(json.Responses.SerializerOptions) : new JsonSerializerOptions
        {
            PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
            NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals,
            Converters = { new ScalarConverter(explains: false) },
            TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { InheritedAttributes.Apply } },
        };
        options.MakeReadOnly(populateMissingResolver: true);
        return options;
    }

    private static JsonNode Describe(RouteParameter parameter)
    {
        var argument = parameter.Argument;
        var attributes = argument.Parameter.GetCustomAttributes().ToList();
        var schema = ScalarSchemas.InOwnForm(argument.ScalarType);
        schema = Constraints.Apply(argument.IsList ? new JsonObject { ["type"] = "array", ["items"] = schema } : schema, attributes);
        if (argument.Parameter.HasDefaultValue && ScalarJson.From(argument.Default()) is { } fallback)
        {
            schema["default"] = fallback;
        }

        if (argument.Attribute?.Description is { Length: > 0 } text)
        {
            schema["description"] = text;
        }

        return new JsonObject
        {
            ["name"] = parameter.Name,
            ["in"] = SnakeCase.Of(parameter.Source.ToString()),
            ["required"] = argument.IsRequired || (Constraints.IsRequired(attributes) && argument.Default() is null),
            ["schema"] = schema,
        };
    }

    private static JsonObject? DescribeBody(RouteBinding route, TypeSchemas inputs)
    {
        if (route.TakesStream || route.Parameters.Exists(static one => one.Source == ParameterSource.Stream))
        {
            return new JsonObject { ["required"] = true, ["media"] = ResponseDescriptions.Binary, ["schema"] = ResponseDescriptions.Bytes };
        }

        if (route.Body is not { } body)
        {
            var canReadAny = route.ExpectsBody && route.Parameters.Exists(static one => one.Type == typeof(RouteRequest));
            return canReadAny ? new JsonObject { ["required"] = false, ["schema"] = new JsonObject() } : null;
        }

        var parameter = body.Argument.Parameter;
        var attributes = parameter.GetCustomAttributes().ToList();
        var schema = Constraints.Apply(inputs.Of(body.Type, new NullabilityInfoContext().Create(parameter)), attributes);
        return new JsonObject { ["required"] = !body.IsOptionalBody || Constraints.IsRequired(attributes), ["schema"] = schema };
    }
}
