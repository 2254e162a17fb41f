using System.Globalization;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting.Descriptions;

/// <summary>The responses of one route: the schema for each status and media type. <c>rest</c> adds the problem details.</summary>
internal sealed class ResponseDescriptions(TypeSchemas schemas)
{
    public const string Binary = "application/octet-stream";

    private const string Json = "application/json";
    private const string AnyMedia = "*/*";

    private readonly JsonObject _responses = [];

    /// <summary>The route builds responses that its signature does not reveal.</summary>
    private bool _isOpen;

    /// <summary>The schema of a binary body.</summary>
    public static JsonObject Bytes => new() { ["type"] = "string", ["format"] = "binary" };

    public JsonObject Of(MethodInfo method)
    {
        var result = new NullabilityInfoContext().Create(method.ReturnParameter);
        var isTask = result.Type.IsGenericType && result.Type.GetGenericTypeDefinition() is var task
            && (task == typeof(Task<>) || task == typeof(ValueTask<>));
        AddResult(isTask ? result.GenericTypeArguments[0] : result);
        var attributes = method.GetCustomAttributes().Concat(method.ReflectedType!.GetCustomAttributes())
            .Where(static attribute => FrameworkTypes.DeclaresResponse(attribute.GetType()));
        if (_isOpen)
        {
            _responses.Clear(); // The unknown responses can have the same statuses as the known ones.
        }

        foreach (var attribute in attributes)
        {
            AddDeclared(AspNetResponses.OfAttribute(attribute));
        }

        if (_isOpen)
        {
            if (!_responses.Any(static response => response.Key.StartsWith('2')))
            {
                Add("2XX", AnyMedia, []);
            }

            Add("default", AnyMedia, []);
        }

        return _responses;
    }

    private static string Text(int status) => status.ToString(CultureInfo.InvariantCulture);

    private void AddResult(NullabilityInfo result)
    {
        var type = Nullable.GetUnderlyingType(result.Type) ?? result.Type;
        if (type == typeof(void) || type == typeof(Task) || type == typeof(ValueTask))
        {
            Add("204");
            return;
        }

        if (type == typeof(object) || type == typeof(RouteResponse))
        {
            _isOpen = true;
        }
        else if (FrameworkTypes.IsHttpResult(type))
        {
            AddHttpResult(result);
        }
        else if (type == typeof(CommandReply))
        {
            Add("200", AnyMedia, []);
            Add("204");
        }
        else
        {
            AddValue("200", type, result);
        }

        if (result.ReadState != NullabilityState.NotNull)
        {
            Add("204");
        }
    }

    private void AddHttpResult(NullabilityInfo result)
    {
        if (AspNetResponses.IsUnion(result.Type))
        {
            Array.ForEach(result.GenericTypeArguments, AddHttpResult);
            return;
        }

        if (AspNetResponses.IsProblem(result.Type))
        {
            Add("default", "application/problem+json", schemas.Of(AspNetResponses.ProblemType, nullability: null));
            return;
        }

        if (FrameworkTypes.Is(result.Type, "Microsoft.AspNetCore.Http.IFileHttpResult"))
        {
            // The media type is known only when the route runs, and a conditional request gets other statuses.
            Add("2XX", AnyMedia, Bytes);
            Add("default", AnyMedia, []);
            return;
        }

        var responses = AspNetResponses.OfResult(result.Type);
        _isOpen |= responses.Count == 0;
        foreach (var (status, type, media) in responses)
        {
            var nullability = Array.Find(result.GenericTypeArguments, argument => argument.Type == type);
            if (type is not null)
            {
                Add(Text(status), media ?? Json, media is null or Json or "application/problem+json" ? schemas.Of(type, nullability) : []);
            }
            else if (status >= 400)
            {
                // The status also has the problem details of rest, so the empty body must be named as an alternative.
                Add(Text(status), "text/plain", new JsonObject { ["const"] = "" });
            }
            else
            {
                Add(Text(status));
            }
        }
    }

    /// <summary>If the signature reveals all responses, an attribute can only name a status of a CommandException.</summary>
    private void AddDeclared(AspNetResponses.Response declared)
    {
        var status = Text(declared.Status);
        if (!_isOpen)
        {
            if (declared.Status >= 400)
            {
                Add(status);
            }
        }
        else if (declared.Type is { } type)
        {
            var isJson = declared.Media is null || declared.Media.EndsWith("json", StringComparison.Ordinal);
            Add(status, declared.Media ?? Json, isJson ? schemas.Of(type, nullability: null) : []);
        }
        else
        {
            Add(status, declared.Status is 204 or 304 ? null : AnyMedia, []);
        }
    }

    private void AddValue(string status, Type type, NullabilityInfo nullability)
    {
        if (type == typeof(string))
        {
            Add(status, "text/plain", new JsonObject { ["type"] = "string" });
        }
        else if (type == typeof(byte[]) || type == typeof(ReadOnlyMemory<byte>))
        {
            Add(status, Binary, Bytes);
        }
        else if (type.IsAssignableTo(typeof(Stream)))
        {
            Add(status, Binary, Bytes);
            Add("206", Binary, Bytes);
        }
        else
        {
            Add(status, Json, type == typeof(Action<Utf8JsonWriter>) ? [] : schemas.Of(type, nullability));
        }
    }

    private void Add(string status, string? media = null, JsonObject? schema = null)
    {
        var content = _responses[status] ??= new JsonObject();
        if (media is not null)
        {
            content[media] = content[media] is { } other && !JsonNode.DeepEquals(other, schema)
                ? new JsonObject { ["anyOf"] = new JsonArray(other.DeepClone(), schema) }
                : schema;
        }
    }
}
