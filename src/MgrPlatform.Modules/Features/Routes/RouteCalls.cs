using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Calls;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.Modules.Runs.Secrets;
using MgrPlatform.PluginSdk.Hosting.Frames;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>Handles <c>call_route</c>. A request takes the path of a command, so a reload neither refuses nor drops it.</summary>
internal sealed class RouteCalls(
    HostEnvironment env, ModuleDirectory modules, ActionTriggers triggers, ActionGate gate, TransactionWaits waits) : IHostFeature
{
    /// <summary>For a response to a caller that cannot read a stream.</summary>
    private const int MaxCollectedBytes = 64 << 20;

    private readonly StreamLimits _limits = new();
    private readonly RouteAudit _audit = new(entry => env.Backend.WriteClusterLog(entry), env.Time);

    public void Register(FeatureRegistry registry)
    {
        registry.AddStep("route audit", _audit.WriteDue);
        registry.AfterDrain.Add(() =>
        {
            _audit.WriteAll();
            return Task.CompletedTask;
        });
        registry.Sections.Add(RouteDeclaration.Section);
        registry.Calls.AddPlanned("call_route", CallEffect.Change, Needs.CallRoutes, Plan);
        registry.Request = SendForToolAsync;
    }

    /// <summary>A body is always a stream, so that it meets the limits that it would meet behind <c>rest</c>.</summary>
    private async Task<ToolResponse> SendForToolAsync(JsonElement parameters, byte[] body, CancellationToken cancellationToken)
    {
        var pipe = body.Length > 0 ? new BodyPipe() : null;
        if (pipe is not null)
        {
            _ = WholeBodies.WriteAsync(new MessageBody { Bytes = body }, pipe);
        }

        var request = new ForwardedRequest(parameters, new MessageBody { Pipe = pipe });
        var reply = await ForwardAsync(sender: null, FindModule(request), request, static _ => { }, cancellationToken);
        return new ToolResponse(reply.Status, reply.Headers, reply.Body.Open());
    }

    /// <summary>Plans the call of the module that forwards a request. The response has the form of that call: a frame or a line.</summary>
    private CallPlan Plan(ModuleCalls caller, JsonElement parameters, MessageBody? body, CancellationToken cancellationToken)
    {
        var request = new ForwardedRequest(parameters, body);
        var agent = FindModule(request);
        return new CallPlan.Route(agent.Name, request.Method == "GET", async guardWrite =>
        {
            var reply = await waits.CallAsync(
                waits.FindOuter(caller, parameters), agent, isQueued: true, schedule: null,
                token => ForwardAsync(caller, agent, request, guardWrite, token), cancellationToken);
            return body is not null ? reply.ToFrame() : reply.ToLine(await CollectAsync(reply, cancellationToken));
        });
    }

    private async Task<ReadOnlyMemory<byte>> CollectAsync(RouteReply reply, CancellationToken cancellationToken)
    {
        if (reply.Body.Pipe is not { } pipe)
        {
            return reply.Body.Bytes;
        }

        using var body = reply.Body;
        return reply.IsEventStream
            ? throw new ModuleCallException(-Errno.Invalid, "the response is an event stream, which this call cannot return")
            : await WholeBodies.CollectAsync(pipe, MaxCollectedBytes, Timeout.InfiniteTimeSpan, env.Time, cancellationToken)
            ?? throw new ModuleCallException(-Errno.TooLong, $"the response has more than {MaxCollectedBytes >> 20} MiB");
    }

    private ModuleAgent FindModule(ForwardedRequest request) =>
        modules.Find(request.Module) is { } agent && env.Backend.EnabledModules.Contains(agent.Name)
            ? agent
            : throw new ModuleCallException(
                -Errno.NotFound, $"there is no module '{CallParameters.Line(request.Module)}', or it is not enabled");

    private async Task<RouteReply> ForwardAsync(
        ModuleCalls? sender, ModuleAgent agent, ForwardedRequest request, Action<string> guardWrite, CancellationToken cancellationToken)
    {
        RouteReply? reply = null;
        RouteDeclaration? route = null;
        while (await agent.Gate.CallAsync(OnlyReads, IsForApplication, SendAsync, Refuse, cancellationToken) is null)
        {
            // Outside CallGate, because a slow client must not delay a reload.
            var limit = (int)Math.Min(MessageBody.MaxWholeBytes, route!.MaxBodyBytes ?? long.MaxValue);
            var pipe = request.Body.Pipe!;
            if (request.Length > limit
                || await WholeBodies.CollectAsync(pipe, limit, env.Options.StreamIdleTime, env.Time, cancellationToken) is not { } bytes)
            {
                return RouteProblems.TooLarge(route, limit);
            }

            request.Body = new MessageBody { Bytes = bytes };
        }

        return reply!;

        // CallGate may repeat such a request, which it could not do with a stream.
        bool OnlyReads(ModuleRun run) => request is { Method: "GET", Body.Pipe: null };

        // It waits here and not in the runner, so that a start that fails never takes it along.
        bool IsForApplication(ModuleRun run) => run.Declarations.HasMounts && Match(run).Route.Mount is not null;

        // Matched against the run that handles it: an upgrade may have changed the route's permission.
        RouteMatch Match(ModuleRun run) =>
            RouteMatch.Find(agent.Name, run.Declarations.All<RouteDeclaration>(), request.Method, request.Path);

        RouteReply? Refuse()
        {
            reply?.Body.Dispose();
            throw new ModuleCallException(-Errno.TryAgain, agent.WhyUnavailable());
        }

        // Returns null if the route needs a body whole that is still a stream.
        async Task<RouteReply?> SendAsync(ModuleRun run)
        {
            reply?.Body.Dispose(); // CallGate repeats the request, and nothing of that response has been sent.

            var match = Match(run);
            Authorize(request, route = match.Route, guardWrite);
            var mounted = route.Mount is { } mount ? new MountedRequest(request, mount) : null;
            if (mounted?.RefuseMethodOverride() is { } overriding)
            {
                return reply = overriding;
            }

            var takesStream = RouteExchange.TakesStream(run, route, request);
            if (request.Body.Pipe is not null && !takesStream)
            {
                return null;
            }

            var refusal = request.Length > route.MaxBodyBytes ? RouteProblems.TooLarge(route, route.MaxBodyBytes.Value)
                : RouteProblems.RefuseUndeclaredBody(route, request) ?? _limits.RefuseEarly(route, request, takesStream)
                ?? (takesStream || mounted is not null ? null : request.ConvertToUtf8());
            return reply = refusal ?? await HandleAsync(sender, agent, run, request, match with { Mounted = mounted }, cancellationToken);
        }
    }

    private Task<RouteReply> HandleAsync(
        ModuleCalls? sender, ModuleAgent agent, ModuleRun run, ForwardedRequest request, RouteMatch match, CancellationToken token)
    {
        if (sender is not null)
        {
            agent.ReceiveSecrets(sender.Agent, MessageTexts.Of(request.Parameters).Concat(MessageTexts.Of(request.Body.Bytes)));
            Audit(sender.Agent, request, match.Route);
        }

        var exchange = new RouteExchange(env, _limits, agent, run, request, match)
        {
            ThrowIfHeld = sender is null ? null : gate.WatchHeldChanges(sender, agent.Name, $"route '{match.Route.Name}'"),
            InspectPart = sender is not null && request.Body.Pipe is not null && agent.TakesSecretsOf(sender.Agent)
                ? agent.Secrets.ReceiveParts(sender.Agent.Secrets)
                : null,
        };
        return exchange.RunAsync(triggers.Begin(agent.Name, "route", match.Route.Name, $" by {request.Caller}"), token);
    }

    private void Audit(ModuleAgent gateway, ForwardedRequest request, RouteDeclaration route)
    {
        if (route.Permission != "r" && request.AuditName is { } client)
        {
            _audit.Record(new(gateway.Name, client, request.Module, route.Method, route.Path), gateway.Secrets.Apply(request.Path));
        }
    }

    private static void Authorize(ForwardedRequest request, RouteDeclaration route, Action<string> guardWrite)
    {
        if (route.Permission == "r")
        {
            return;
        }

        var subject = $"the route '{route.Name}' of module '{request.Module}'";

        // Not EACCES, which the sender takes for a key that is read-only.
        if (route.Permission == RouteDeclaration.Admin && !request.IsFromAdmin)
        {
            throw new ModuleCallException(
                -Errno.PermissionDenied,
                $"{subject} is only for administrators; it requires a full API key, or one created with --admin-of {request.Module}");
        }

        if (!request.MayWrite)
        {
            throw new ModuleCallException(-Errno.AccessDenied, $"{subject} needs write permission");
        }

        guardWrite(subject);
    }
}
