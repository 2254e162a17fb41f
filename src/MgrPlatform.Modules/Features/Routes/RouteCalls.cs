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
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using MgrPlatform.Modules.Runs.Secrets;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Routes;

/// <summary>Handles <c>call_route</c>. A request takes the path of a command, so a reload neither refuses nor drops it.</summary>
internal sealed class RouteCalls(
    HostEnvironment env, ModuleDirectory modules, ActionTriggers triggers, ActionGate gate, TransactionWaits waits) : IHostFeature
{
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
        registry.Request = async (parameters, cancellationToken) =>
        {
            var request = new ForwardedRequest(parameters);
            var reply = await ForwardAsync(sender: null, FindModule(request), request, parameters, static _ => { }, cancellationToken);
            return (reply.Status, reply.Body);
        };
    }

    /// <param name="caller">The module that forwards the request.</param>
    private CallPlan Plan(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var request = new ForwardedRequest(parameters);
        var agent = FindModule(request);
        return new CallPlan.Route(agent.Name, request.Method == "GET", async guardWrite =>
        {
            var reply = await waits.CallAsync(
                waits.FindOuter(caller, parameters), agent, isQueued: true, schedule: null,
                token => ForwardAsync(caller, agent, request, parameters, guardWrite, token), cancellationToken);
            return reply.ToResult();
        });
    }

    private ModuleAgent FindModule(ForwardedRequest request) =>
        modules.Find(request.Module) is { } agent && env.Backend.EnabledModules.Contains(agent.Name)
            ? agent
            : throw new ModuleCallException(
                -Errno.NotFound, $"there is no module '{CallParameters.Line(request.Module)}', or it is not enabled");

    private async Task<RouteReply> ForwardAsync(
        ModuleCalls? sender, ModuleAgent agent, ForwardedRequest request, JsonElement parameters, Action<string> guardWrite,
        CancellationToken cancellationToken)
    {
        var onlyReads = request.Method == "GET";
        return await agent.Gate.CallAsync(
            _ => onlyReads, SendAsync, () => throw new ModuleCallException(-Errno.TryAgain, agent.WhyUnavailable()), cancellationToken);

        async Task<RouteReply> SendAsync(ModuleRun run)
        {
            // Matched against the run that handles it: an upgrade may have changed the route's permission.
            var match = RouteMatch.Find(agent.Name, run.Declarations.All<RouteDeclaration>(), request.Method, request.Path);
            Authorize(request, match.Route, guardWrite);
            if (request.ConvertToUtf8() is { } refusal)
            {
                return refusal;
            }

            if (sender is not null)
            {
                agent.ReceiveSecrets(sender.Agent, MessageTexts.Of(parameters));
                Audit(sender.Agent, request, match.Route);
            }

            using var trigger = triggers.Begin(agent.Name, "route", match.Route.Name, $" by {request.Caller}");
            var call = new QueuedCall("route", match.Route.Name, writer =>
            {
                request.Write(writer, match);
                OuterTransactions.Write(writer, OuterTransactions.Read(parameters));
            });
            async Task<RouteReply> HandleAsync() => Read(agent, run, call.Handler, await run.CallAsync(call, cancellationToken));
            return sender is null
                ? await HandleAsync()
                : await gate.ForwardAsync(sender, agent.Name, $"route '{match.Route.Name}'", HandleAsync);
        }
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

    /// <summary>The details of a failure go to the module's log, and not to the HTTP client.</summary>
    private static RouteReply Read(ModuleAgent agent, ModuleRun run, HandlerName route, CallOutcome outcome)
    {
        if (outcome is { HasThrown: false, Failure: { Code: -Errno.TryAgain or -Errno.TimedOut } busy })
        {
            throw new ModuleCallException(busy.Code, busy.Status);
        }

        try
        {
            if (outcome.Failure is null)
            {
                var reply = RouteReply.Read(
                    outcome.Response, text => agent.Log.Write(LogLevel.Warning, ModuleLog.ProtocolSource, $"the {route} {text}"));
                return reply with { Release = outcome.Release };
            }
        }
        catch (FormatException error)
        {
            run.Failures.Report(route, $"its response is invalid: {error.Message}");
        }

        throw new ModuleCallException(
            -Errno.InputOutput, $"the {route} of module '{agent.Name}' failed; see 'ceph module logs {agent.Name}'");
    }
}
