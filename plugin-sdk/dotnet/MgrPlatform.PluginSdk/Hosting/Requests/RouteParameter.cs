using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting.Requests;

/// <summary>One parameter of a route's method: which part of a request it takes, and its value for a request.</summary>
internal sealed class RouteParameter
{
    /// <param name="argument">The parameter.</param>
    /// <param name="route">Its route.</param>
    /// <param name="services">The module's container, if it has one.</param>
    public RouteParameter(MethodArgument argument, RouteBinding route, ModuleServices? services)
    {
        Argument = argument;
        Name = argument.Name;
        if (argument.IsInjected)
        {
            return;
        }

        argument.Parser = argument.CanBeText ? null : TextParsers.Find(argument.ScalarType);
        Attribute = BindingAttributes.Find(argument.Parameter);
        var givenName = BindingAttributes.Read(Attribute, "Name") as string;
        Name = givenName ?? Name;
        var segment = FindSegment(route.PathNames, Name) ?? FindSegment(route.PathNames, givenName ?? argument.ParameterName);
        Source = BindingAttributes.SourceOf(Attribute?.GetType()) ?? InferSource(route, segment is not null, services);
        Source = Source == ParameterSource.Body && Type == typeof(Stream) ? ParameterSource.Stream : Source;
        Name = Source switch
        {
            ParameterSource.Path => segment ?? Name,
            ParameterSource.Header => givenName ?? Name.Replace('_', '-'),
            _ => Name,
        };
        argument.Name = Source == ParameterSource.Body ? "body" : Name;
        IsOptionalBody = !argument.IsRequired || $"{BindingAttributes.Read(Attribute, "EmptyBodyBehavior")}" == "Allow";
    }

    public MethodArgument Argument { get; }

    public ParameterSource Source { get; } = ParameterSource.Context;

    /// <summary>Its name in the path, the query or the headers.</summary>
    public string Name { get; }

    /// <summary>The attribute that chose the source; null if the source is inferred.</summary>
    public object? Attribute { get; }

    public Type Type => Argument.Parameter.ParameterType;

    public bool IsText => Argument.CanBeText || Argument.Parser is not null;

    public bool IsOptionalBody { get; }

    public object? ServiceKey => BindingAttributes.Read(Attribute, "Key");

    /// <exception cref="CommandException">The request has no valid value.</exception>
    public object? Bind(RouteRequest request, MgrModule module, RequestServices? services, CancellationToken cancellationToken)
    {
        switch (Source)
        {
            case ParameterSource.Service:
                return services?.Find(Type, ServiceKey);
            case ParameterSource.Stream:
                return request.BodyStream;
            case ParameterSource.Body:
                var body = request.ReadBody(Type, IsOptionalBody) ?? Argument.Default();
                Argument.Validate(body, module);
                return body;
            default:
                return Argument.Bind(FindText(request), request, module, cancellationToken);
        }
    }

    private static string? FindSegment(List<string> names, string name) =>
        names.Contains(name) ? name : names.Find(other => Spelling.Matches(name, other));

    private ParameterSource InferSource(RouteBinding route, bool isInPath, ModuleServices? services)
    {
        var isListInBody = Argument is { IsList: true, CanBeText: false } && route.ExpectsBody;
        if (IsText && !isListInBody)
        {
            return isInPath ? ParameterSource.Path : ParameterSource.Query;
        }

        // The container claims to have every IEnumerable, so the type of the items decides.
        var isService = services is not null && services.Has(Type, key: null) && services.Has(Argument.ScalarType, key: null);
        return isService ? ParameterSource.Service : ParameterSource.Body;
    }

    private JsonNode? FindText(RouteRequest request) => FindValues(request) switch
    {
        [] => null,
        var values when Argument.IsList => ProtocolJson.From(values),
        [_, _, ..] => throw new CommandException(ErrorCode.Invalid, $"{Name} is given more than once"),
        [var only] => JsonValue.Create(only),
    };

    private string[] FindValues(RouteRequest request) => Source switch
    {
        ParameterSource.Path when request.Parameters.TryGetValue(Name, out var segment) => [segment],
        ParameterSource.Header when request.Headers.TryGetValue(Name, out var header) =>
            Argument.IsList ? header.Split(',', StringSplitOptions.TrimEntries) : [header],
        ParameterSource.Query =>
            [.. request.Query.Where(pair => Spelling.Matches(pair.Key, Name)).SelectMany(static pair => pair.Value)],
        _ => [],
    };
}
