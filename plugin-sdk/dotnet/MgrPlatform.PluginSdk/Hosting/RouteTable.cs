using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The methods of a module that are HTTP routes. The host matches paths and checks permissions.</summary>
internal sealed class RouteTable
{
    private readonly Dictionary<string, MethodCall> _calls = new(StringComparer.Ordinal);
    private readonly JsonArray _declarations = [];

    public RouteTable(Type type)
    {
        foreach (var method in type.GetMethods(MethodCall.AllMethods))
        {
            if (method.GetCustomAttribute<ModuleRouteAttribute>() is { } route)
            {
                Add(new MethodCall(method, typeof(RouteRequest)), route);
            }
        }
    }

    public JsonNode Declarations() => _declarations.DeepClone();

    public async Task<JsonObject> HandleAsync(MgrModule module, JsonElement parameters, CancellationToken cancellationToken)
    {
        var rules = module.Host.Rules;
        var request = new RouteRequest(parameters, rules);
        var route = $"{request.Method} {Replies.Text(parameters, "route")}";
        var call = _calls.GetValueOrDefault(route)
            ?? throw new ModuleCallException(-ErrorCode.NotFound, $"the module has no route '{route}'");
        try
        {
            var returned = await call.InvokeAsync(module, null, Arguments(call, request), request, cancellationToken).ConfigureAwait(false);
            if (returned is not null && FrameworkTypes.IsHttpResult(returned.GetType()))
            {
                returned = await AspNetResult.ExecuteAsync(returned, request, module.Host, cancellationToken).ConfigureAwait(false);
            }

            return RouteJson.Response(returned, rules.Json);
        }
        catch (CommandException refused)
        {
            var response = new RouteResponse(StatusOf(refused.Errno), new JsonObject { ["error"] = refused.Message });
            return RouteJson.Response(response, rules.Json);
        }
    }

    private static JsonObject Arguments(MethodCall call, RouteRequest request)
    {
        var arguments = new JsonObject();
        foreach (var argument in call.Arguments.Where(static argument => !argument.IsInjected))
        {
            if (request.Parameters.TryGetValue(argument.Name, out var segment)
                || request.Parameters.TryGetValue(argument.ParameterName, out segment))
            {
                arguments[argument.Name] = segment;
            }
            else if (request.Query.TryGetValue(argument.Name, out var values) && values.Length > 0)
            {
                arguments[argument.Name] = argument.IsList ? ProtocolJson.From(values) : JsonValue.Create(values[0]);
            }
        }

        return arguments;
    }

    private static int StatusOf(int errno) => -errno switch
    {
        ErrorCode.Invalid => 400,
        ErrorCode.PermissionDenied or ErrorCode.AccessDenied => 403,
        ErrorCode.NotFound => 404,
        ErrorCode.Exists or ErrorCode.Busy => 409,
        ErrorCode.NotSupported => 501,
        ErrorCode.TryAgain => 503,
        ErrorCode.TimedOut => 504,
        _ => 500,
    };

    private static void CheckParameters(MethodCall call)
    {
        foreach (var argument in call.Arguments.Where(static argument => !argument.IsInjected))
        {
            if (!argument.CanBeText)
            {
                throw call.Invalid(
                    $"cannot take '{argument.ParameterName}' from a path or query; use string, a number, bool, Guid, IPAddress, "
                        + "an enum or a list of these, and read a body with RouteRequest.ReadJson.");
            }

            // The host checks these for a command only. Ignoring them here would let a caller past a check that the author wrote.
            if (argument.Attribute is { Range: not null } or { Choices: not null } or { Type: not null })
            {
                throw call.Invalid($"is a route, so '{argument.ParameterName}' cannot have a Range, Choices or Type; check it in code.");
            }
        }
    }

    private void Add(MethodCall call, ModuleRouteAttribute route)
    {
        call.RequireAwaitable();
        CheckParameters(call);
        var method = route.Method.ToUpperInvariant();
        if (!_calls.TryAdd($"{method} {route.Path}", call))
        {
            throw call.Invalid($"is a second handler of '{method} {route.Path}'; remove one.");
        }

        _declarations.Add(new JsonObject
        {
            ["method"] = method,
            ["path"] = route.Path,
            ["desc"] = route.Description,
            ["perm"] = route.Permission ?? (method == "GET" ? "r" : "rw"),
        });
    }
}
