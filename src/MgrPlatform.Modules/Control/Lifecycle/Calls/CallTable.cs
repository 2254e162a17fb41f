using System.Text.Json;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.PluginSdk.Hosting.Frames;
using Result = System.Action<System.Text.Json.Utf8JsonWriter>;

namespace MgrPlatform.Modules.Control.Lifecycle.Calls;

internal delegate ValueTask<RpcReply> CallHandler(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken);

/// <summary>The body is null unless the call came in a frame.</summary>
internal delegate ValueTask<RpcReply> BodyHandler(
    ModuleCalls caller, JsonElement parameters, MessageBody? body, CancellationToken cancellationToken);

/// <summary>Validates a call and describes it. It must change nothing itself.</summary>
internal delegate ValueTask<CallPlan> CallPlanner<in T>(ModuleCalls caller, T request, CancellationToken cancellationToken);

/// <summary>Turns a call's parameters into a request, and passes that to <paramref name="next"/> when it may be sent.</summary>
internal delegate Task<RpcReply> CallReader<out T>(
    ModuleCalls caller, JsonElement parameters, Func<T, Task<RpcReply>> next, CancellationToken cancellationToken);

/// <summary>The calls that a runner can make. A handler can be added only together with its guards.</summary>
internal sealed class CallTable(ICallGuard guard)
{
    private readonly Dictionary<string, (CallEffect Effect, CallHandler Handler)> _calls = [];
    private readonly Dictionary<string, BodyHandler> _withBody = [];

    /// <summary>By method. Each handler includes its guards.</summary>
    public IReadOnlyDictionary<string, (CallEffect Effect, CallHandler Handler)> All => _calls;

    /// <summary>The calls of <see cref="All"/> that can also come in a frame.</summary>
    public IReadOnlyDictionary<string, BodyHandler> WithBody => _withBody;

    /// <summary>Adds a call that runs as soon as its capability is checked, which a call that changes something must not.</summary>
    public void Add(string method, CallEffect effect, CallCapability capability, CallHandler handler)
    {
        if (effect > CallEffect.Report)
        {
            throw new ArgumentException($"'{method}' changes something, so register it with {nameof(AddPlanned)}", nameof(effect));
        }

        _calls.Add(method, (effect, HandleAsync));

        ValueTask<RpcReply> HandleAsync(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
        {
            guard.Require(caller, parameters, capability(caller.Plugin, parameters));
            return handler(caller, parameters, cancellationToken);
        }
    }

    public void Add(string method, CallEffect effect, CallCapability capability, Func<ModuleCalls, JsonElement, Result?> handler) =>
        Add(method, effect, capability, (caller, parameters, _) => new ValueTask<RpcReply>(handler(caller, parameters)));

    public void Add(
        string method, CallEffect effect, CallCapability capability,
        Func<ModuleCalls, JsonElement, CancellationToken, Task<Result?>> handler)
    {
        CallHandler adapted = async (caller, parameters, token) => await handler(caller, parameters, token);
        Add(method, effect, capability, adapted);
    }

    /// <summary>Adds a call whose handler returns a plan, which the guard then carries out, delays or refuses.</summary>
    public void AddPlanned(string method, CallEffect effect, CallCapability capability, CallPlanner<JsonElement> planner) =>
        AddPlanned(method, effect, static (_, parameters, next, _) => next(parameters), capability.Invoke, planner);

    public void AddPlanned(
        string method, CallEffect effect, CallCapability capability, Func<ModuleCalls, JsonElement, CancellationToken, CallPlan> planner) =>
        AddPlanned(method, effect, capability, (caller, parameters, token) => new ValueTask<CallPlan>(planner(caller, parameters, token)));

    /// <summary>For a call whose parameters have to be resolved before its capability is known.</summary>
    public void AddPlanned<T>(
        string method, CallEffect effect, CallReader<T> reader, Func<Plugin, T, MissingCapability?> capability, CallPlanner<T> planner)
    {
        _calls.Add(method, (effect, HandleAsync));

        async ValueTask<RpcReply> HandleAsync(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
        {
            return await reader(caller, parameters, GuardAsync, cancellationToken);

            async Task<RpcReply> GuardAsync(T request)
            {
                guard.Require(caller, parameters, capability(caller.Plugin, request));
                return await RunAsync(method, caller, parameters, await planner(caller, request, cancellationToken), cancellationToken);
            }
        }
    }

    /// <summary>For a call that can have a body.</summary>
    public void AddPlanned(
        string method, CallEffect effect, CallCapability capability,
        Func<ModuleCalls, JsonElement, MessageBody?, CancellationToken, CallPlan> planner)
    {
        _calls.Add(method, (effect, (caller, parameters, token) => HandleAsync(caller, parameters, body: null, token)));
        _withBody.Add(method, HandleAsync);

        async ValueTask<RpcReply> HandleAsync(ModuleCalls caller, JsonElement parameters, MessageBody? body, CancellationToken token)
        {
            guard.Require(caller, parameters, capability(caller.Plugin, parameters));
            return await RunAsync(method, caller, parameters, planner(caller, parameters, body, token), token);
        }
    }

    private Task<RpcReply> RunAsync(string method, ModuleCalls caller, JsonElement parameters, CallPlan plan, CancellationToken token) =>
        _calls[method].Effect is var effect && plan.Effect <= effect
            ? guard.RunAsync(caller, parameters, plan, token)
            : throw new InvalidOperationException($"'{method}' is registered as {effect}, but its plan is {plan.Effect}");
}
