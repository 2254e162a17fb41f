namespace MgrPlatform.PluginSdk.Hosting.Requests;

/// <summary>A route's method with its parameters, checked against the route's HTTP method and path.</summary>
internal sealed class RouteBinding
{
    /// <exception cref="ModuleCallException">No request could give a parameter its value.</exception>
    public RouteBinding(MethodCall call, string method, ModuleRouteAttribute route, ModuleServices? services)
    {
        Call = call;
        ExpectsBody = method is not ("GET" or "DELETE");
        TakesStream = route.MaxBodyBytes != 0;
        PathNames = [.. route.Path.Split('/').Where(static segment => segment is ['{', .., '}']).Select(static segment => segment[1..^1])];
        Parameters = [.. call.Arguments.Select(argument => new RouteParameter(argument, this, services))];
        foreach (var parameter in Parameters)
        {
            if (FindProblem(parameter, services) is { } problem)
            {
                throw call.Invalid($"cannot bind '{parameter.Argument.ParameterName}': {problem}.");
            }

            // The host checks these for a command only. Ignoring them here would let a caller past a check that the author wrote.
            if (parameter.Argument is { IsInjected: false, Attribute: { Range: not null } or { Choices: not null } or { Type: not null } })
            {
                throw call.Invalid(
                    $"is a route, so '{parameter.Argument.ParameterName}' cannot have a Range, Choices or Type; check it in code.");
            }
        }
    }

    public MethodCall Call { get; }

    public bool ExpectsBody { get; }

    public bool TakesStream { get; }

    public List<string> PathNames { get; }

    public List<RouteParameter> Parameters { get; }

    public RouteParameter? Body => Parameters.Find(static parameter => parameter.Source == ParameterSource.Body);

    public bool UsesServices => Parameters.Exists(static parameter => parameter.Source == ParameterSource.Service);

    /// <summary>Finds the parameters that would silently miss a value that the client sends.</summary>
    public IEnumerable<string> FindMistakes()
    {
        var queried = Parameters.FindAll(static parameter => parameter.Source == ParameterSource.Query);
        var inferred = queried.FindAll(static parameter => parameter.Attribute is null);
        var readsRequest = Parameters.Exists(static parameter => parameter.Type == typeof(RouteRequest));
        var readsBody = readsRequest || Body is not null || Parameters.Exists(static one => one.Source == ParameterSource.Stream);
        var unbound = PathNames.Find(name => !Parameters.Exists(one => one.Source == ParameterSource.Path && one.Name == name));
        if (unbound is not null && !readsRequest && (inferred.Count > 0 || Body is not null))
        {
            yield return $"{Call.Name} has no parameter for {{{unbound}}}, so that part of the path is ignored; name one '{unbound}'.";
        }

        if (ExpectsBody && !readsBody && inferred.Find(static one => one.Argument.IsList) is { } list)
        {
            yield return $"{Call.Name} reads the list '{list.Name}' from the query, and ignores the body; "
                + "choose with [FromQuery] or [FromBody].";
        }

        if (TakesStream && !readsBody)
        {
            yield return $"{Call.Name} has MaxBodyBytes, but ignores the body; add a parameter of the type Stream.";
        }

        if (queried.Find(one => queried.Exists(other => one.Name != other.Name && Spelling.Matches(one.Name, other.Name))) is { } twice)
        {
            yield return $"{Call.Name} has two parameters that are spellings of '{twice.Name}'; rename one.";
        }
    }

    private string? FindProblem(RouteParameter parameter, ModuleServices? services) => parameter.Source switch
    {
        ParameterSource.Context or ParameterSource.Stream => null,
        ParameterSource.Unsupported => $"{parameter.Attribute!.GetType().Name} is not supported; use separate parameters or a JSON body",
        ParameterSource.Service when parameter.Argument.IsRequired && services?.Has(parameter.Type, parameter.ServiceKey) != true =>
            $"{parameter.Type.Name} is not a service; register it in ConfigureServices",
        ParameterSource.Service => null,
        ParameterSource.Body when TakesStream => "a route with MaxBodyBytes gets its body as a parameter of the type Stream",
        ParameterSource.Body => FindBodyProblem(parameter),
        _ when !parameter.IsText => $"{parameter.Type.Name} is neither a type with a TryParse method nor an array of one",
        ParameterSource.Path when !PathNames.Contains(parameter.Name) => $"the path has no {{{parameter.Name}}}",
        ParameterSource.Header when !RouteHeaderRules.ReachesModule(parameter.Name) =>
            $"the header '{parameter.Name}' is not passed to modules; use a name that begins with X-Module-",
        _ => null,
    };

    private string? FindBodyProblem(RouteParameter parameter)
    {
        // ASP.NET Core supplies these itself. Reading one from the body would let the client choose, for example, who it is.
        var type = parameter.Argument.ScalarType;
        string[] supplied = ["Microsoft.AspNetCore", "System.Security", "System.IO", "System.Net.Http"];
        var bindsItself = type.GetMethods(MethodCall.AllMethods).Any(static one => one.IsStatic && one.Name.Split('.')[^1] == "BindAsync");
        return parameter switch
        {
            { Attribute: null } when bindsItself => "BindAsync is not supported; take a RouteRequest",
            { Attribute: null } when supplied.Any(space => FrameworkTypes.IsIn(type, space)) =>
                $"a route has no {type.Name}; take a RouteRequest, or a registered service",
            { Attribute: null } when !ExpectsBody =>
                $"{type.Name} is not a registered service, and a GET or DELETE route reads a body only with [FromBody]",
            _ when parameter != Body => $"'{Body!.Argument.ParameterName}' is the body already; if either is a service, register it",
            _ => null,
        };
    }
}
