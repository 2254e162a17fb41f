using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk.Hosting.Descriptions;
using MgrPlatform.PluginSdk.Hosting.Frames;
using MgrPlatform.PluginSdk.Hosting.Requests;
using MgrPlatform.PluginSdk.Hosting.Responses;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The methods of a module that are HTTP routes. The host matches paths and checks permissions.</summary>
internal sealed class RouteTable
{
    private readonly Dictionary<string, RouteBinding> _routes = new(StringComparer.Ordinal);
    private readonly JsonArray _declarations = [];
    private readonly ModuleServices? _services;

    public RouteTable(Type type, ModuleServices? services, DeclarationErrors errors)
    {
        _services = services;
        foreach (var method in type.GetMethods(MethodCall.AllMethods))
        {
            if (method.GetCustomAttribute<ModuleRouteAttribute>() is { } route)
            {
                errors.Collect(() => Add(new MethodCall(method, typeof(RouteRequest)), route, DefaultPermission(method, route)));
            }
        }
    }

    /// <summary>The parts of the routes that would be ignored silently.</summary>
    public List<string> Mistakes { get; } = [];

    /// <summary>Whether the attribute decides where the parameter gets its value.</summary>
    public bool Applies(ParameterInfo parameter, Type attribute) => _routes.Values
        .SelectMany(static route => route.Parameters)
        .Any(bound => IsSame(bound.Argument.Parameter, parameter) && bound.Attribute?.GetType() == attribute);

    public JsonNode Declarations() => _declarations.DeepClone();

    public JsonObject Describe() => RouteDescriptions.Of(_routes, _services?.Json);

    public async Task<JsonObject> HandleAsync(
        MgrModule module, JsonElement parameters, RouteBodies bodies, CancellationToken cancellationToken)
    {
        var name = $"{Replies.Text(parameters, "method")} {Replies.Text(parameters, "route")}";
        var route = _routes.GetValueOrDefault(name)
            ?? throw new ModuleCallException(-ErrorCode.NotFound, $"the module has no route '{name}'");
        var request = new RouteRequest(parameters, bodies.Request, route.TakesStream, _services?.Json);

        // The scope and the token last until the response is written, because a result can be a stream or a lazy query.
        var scope = route.UsesServices ? _services?.BeginRequest() : null;
        var aborted = new CancellationTokenSource(); // Not disposed: it has no timer, and a stream may cancel it late.
        using var link = cancellationToken.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), aborted);
        try
        {
            var response = await RespondAsync(module, route, request, scope, aborted).ConfigureAwait(false);
            if (response.Body is StreamedBody streamed)
            {
                _ = FinishAsync(streamed, scope, aborted);
                scope = null;
            }

            (var result, bodies.Response) = RouteJson.Response(response);
            return result;
        }
        finally
        {
            await DisposeAsync(scope).ConfigureAwait(false);
        }
    }

    private static async Task FinishAsync(StreamedBody streamed, RequestServices? scope, CancellationTokenSource aborted)
    {
        using var link = streamed.Pipe.Aborted.UnsafeRegister(static source => ((CancellationTokenSource)source!).Cancel(), aborted);
        await streamed.Writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        try
        {
            await DisposeAsync(scope).ConfigureAwait(false);
            await streamed.Writing.ConfigureAwait(false);
            streamed.Pipe.Complete();
        }
        catch (Exception error)
        {
            streamed.Pipe.Abort(new ModuleCallException(-ErrorCode.InputOutput, Failures.Summarize(error), Failures.Traceback(error)));
        }
    }

    private static ValueTask DisposeAsync(RequestServices? scope) => scope?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static RouteResponse WithBody(RouteResponse response, object body)
    {
        var copy = new RouteResponse(response.Status, body);
        foreach (var (name, value) in response.Headers)
        {
            copy.Headers[name] = value;
        }

        return copy;
    }

    /// <summary>Unloading any module clears the reflection caches, after which a parameter has a new object.</summary>
    private static bool IsSame(ParameterInfo first, ParameterInfo second) =>
        first.Member.HasSameMetadataDefinitionAs(second.Member) && first.Position == second.Position;

    /// <summary>A route must not open a command to a weaker key, nor ignore a role or a policy that it cannot evaluate.</summary>
    private static string DefaultPermission(MethodInfo method, ModuleRouteAttribute route) =>
        method.GetCustomAttribute<ModuleCommandAttribute>()?.Permission switch
        {
            "*" => "admin",
            _ when FrameworkTypes.HasAuthorization(method) => "admin",
            null or "r" when route.Method.Equals("GET", StringComparison.OrdinalIgnoreCase) => "r",
            _ => "rw",
        };

    private static int StatusOf(int errno) => -errno switch
    {
        ErrorCode.Invalid => 400,
        ErrorCode.PermissionDenied or ErrorCode.AccessDenied => 403,
        ErrorCode.NotFound => 404,
        ErrorCode.Exists or ErrorCode.Busy => 409,
        RouteRequest.WrongMediumType => 415,
        ErrorCode.NotSupported => 501,
        ErrorCode.TryAgain => 503,
        ErrorCode.TimedOut => 504,
        _ => 500,
    };

    private static object? OutputOf(CommandReply reply) => reply switch
    {
        { Code: not 0 } => throw new CommandException(reply.Code, reply.Status),
        { Findings: { } findings } => findings,
        { Table: { } table } => table,
        _ => reply.Output.Length > 0 ? reply.Output : null,
    };

    private async ValueTask<RouteResponse> RespondAsync(
        MgrModule module, RouteBinding route, RouteRequest request, RequestServices? scope, CancellationTokenSource aborted)
    {
        try
        {
            object?[] values = [.. route.Parameters.Select(parameter => parameter.Bind(request, module, scope, aborted.Token))];
            var returned = await route.Call.InvokeAsync(module, values).ConfigureAwait(false);
            var result = await ExecuteAsync(returned, request, module.Host, aborted).ConfigureAwait(false);
            var response = result as RouteResponse ?? new RouteResponse(result is null ? 204 : 200, result);
            return response.Body is Stream source ? WithBody(response, StreamedBody.Of(source)) : response;
        }
        catch (CommandException refused)
        {
            var response = new RouteResponse(StatusOf(refused.Errno), new JsonObject { ["error"] = refused.Message });
            response.Headers["x-mgrp-error"] = "1"; // The host turns it into problem details.
            return response;
        }
    }

    private async ValueTask<object?> ExecuteAsync(object? returned, RouteRequest request, ModuleHost host, CancellationTokenSource aborted)
    {
        var (json, cancellationToken) = (_services?.Json, aborted.Token);
        returned = returned switch
        {
            CommandReply reply => OutputOf(reply),
            Action<Utf8JsonWriter> write => JsonNode.Parse(ResultText.Written(write, "json")),
            _ => returned,
        };
        if (returned is not null && FrameworkTypes.IsHttpResult(returned.GetType()))
        {
            return await AspNetResult.ExecuteAsync(returned, request, host, json, aborted).ConfigureAwait(false);
        }

        return json is null
            ? await MethodCall.CollectAsync(returned, host, cancellationToken).ConfigureAwait(false)
            : await json.ApplyAsync(returned, host.ReplyLimit, cancellationToken).ConfigureAwait(false);
    }

    private void Add(MethodCall call, ModuleRouteAttribute route, string defaultPermission)
    {
        call.RequireAwaitable();
        var method = route.Method.ToUpperInvariant();
        var binding = new RouteBinding(call, method, route, _services);
        if (!_routes.TryAdd($"{method} {route.Path}", binding))
        {
            throw call.Invalid($"is a second handler of '{method} {route.Path}'; remove one.");
        }

        Mistakes.AddRange(binding.FindMistakes());
        var declaration = new JsonObject
        {
            ["method"] = method,
            ["path"] = route.Path,
            ["desc"] = route.Description,
            ["perm"] = route.Permission ?? defaultPermission,
        };
        if (binding.TakesStream)
        {
            declaration["max_body_bytes"] = route.MaxBodyBytes;
        }

        if (route.BodyHeaders is [_, ..] headers)
        {
            declaration["body_headers"] = new JsonArray([.. headers.Select(static name => (JsonNode?)name)]);
        }

        if (binding.Body is not null)
        {
            BodyType.Check(binding, _services?.Json?.Requests ?? RequestJson.Default, Mistakes);
        }

        _declarations.Add((JsonNode)declaration);
    }
}
