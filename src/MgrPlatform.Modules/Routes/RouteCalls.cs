using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Logs;
using MgrPlatform.Modules.Runtimes.Rpc;
using MgrPlatform.Modules.Secrets;
using MgrPlatform.Modules.Services;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Routes;

/// <summary>Handles <c>call_route</c>. A request takes the path of a command, so a reload neither refuses nor drops it.</summary>
internal static class RouteCalls
{
    /// <param name="sender">The module that forwards the request.</param>
    public static async Task<RpcAnswer> CallAsync(
        HostContext context, string sender, JsonElement parameters, CancellationToken cancellationToken)
    {
        var request = new ForwardedRequest(parameters);
        if (context.FindModule(request.Module) is not { } agent || !context.Backend.EnabledModules.Contains(agent.Name))
        {
            throw new ModuleCallException(
                -Errno.NotFound, $"there is no module '{CallParameters.Line(request.Module)}', or it is not enabled");
        }

        var run = await agent.EnterAsync() ?? throw new ModuleCallException(-Errno.TryAgain, agent.WhyUnavailable());
        try
        {
            // Matched against the run that handles it: an upgrade may have changed the route's permission.
            var match = RouteMatch.Find(agent.Name, run.Declarations.Routes, request.Method, request.Path);
            Authorize(context, sender, request, match.Route);
            if (context.FindModule(sender) is { } gateway)
            {
                agent.ReceiveSecrets(gateway, MessageTexts.Of(parameters));
            }

            using var trigger = context.Triggers.Begin(agent.Name, "route", match.Route.Name, $" by {request.Caller}");
            var call = new QueuedCall("route", match.Route.Name, writer => request.Write(writer, match));
            var reply = Read(context, agent, match.Route, await run.CallAsync(call, cancellationToken));
            return new RpcAnswer(reply.Write) { WaitsForRoom = true };
        }
        finally
        {
            run.Leave();
        }
    }

    private static void Authorize(HostContext context, string sender, ForwardedRequest request, RouteDeclaration route)
    {
        if (route.Permission == "r")
        {
            return;
        }

        var subject = $"the route '{route.Name}' of module '{request.Module}'";
        if (!request.MayWrite)
        {
            throw new ModuleCallException(-Errno.AccessDenied, $"{subject} needs write permission");
        }

        if (context.Modes.IsObserved(sender))
        {
            throw new ModuleCallException(
                -Errno.PermissionDenied, $"module '{sender}' is in observe mode, so it cannot call {subject}, which makes changes");
        }
    }

    /// <summary>The details of a failure go to the module's log, and not to the HTTP client.</summary>
    private static RouteReply Read(HostContext context, ModuleAgent agent, RouteDeclaration route, CallOutcome outcome)
    {
        if (outcome is { HasThrown: false, Failure: { Code: -Errno.TryAgain or -Errno.TimedOut } busy })
        {
            throw new ModuleCallException(busy.Code, busy.Status);
        }

        var problem = outcome.Failure?.Status;
        try
        {
            if (problem is null)
            {
                return RouteReply.Read(outcome.Response);
            }
        }
        catch (FormatException error)
        {
            problem = $"its response is invalid: {error.Message}";
            agent.Account.CountFailure($"'{route.Name}': {problem}", context.Time.GetUtcNow());
        }

        agent.Log.Write(LogLevel.Error, ModuleLog.HostSource, $"the route '{route.Name}' failed: {problem}");
        throw new ModuleCallException(
            -Errno.InputOutput, $"the route '{route.Name}' of module '{agent.Name}' failed; see 'ceph module logs {agent.Name}'");
    }
}
