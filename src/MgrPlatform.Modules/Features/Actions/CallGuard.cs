using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Actions;

/// <inheritdoc/>
internal sealed class CallGuard(ActionGate gate, ModuleModes modes) : ICallGuard
{
    public void Require(ModuleCalls caller, JsonElement parameters, MissingCapability? missing)
    {
        if (missing is null)
        {
            return;
        }

        if (missing.Action is { } action)
        {
            gate.RecordDenied(caller, action, parameters, "the manifest does not allow it");
        }

        var agent = caller.Agent;
        var advice = $"{missing.What}; {missing.Entry?.AdviseFor(caller.Plugin.Manifest)} in";
        agent.Account.CountDenied(missing.What);
        if (missing is { Problem: null, Entry: { } entry })
        {
            agent.Account.RecordMissing(entry);
        }

        var line = missing.Problem ?? $"{advice} plugin.json if it should be allowed";
        agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, $"denied: {line}");
        throw new ModuleCallException(-Errno.AccessDenied, missing.Problem ?? $"module '{agent.Name}' may not {advice} its plugin.json");
    }

    public async Task<RpcReply> RunAsync(ModuleCalls caller, JsonElement parameters, CallPlan plan, CancellationToken cancellationToken) =>
        plan switch
        {
            CallPlan.Read read => await read.Run(),
            CallPlan.Librados when gate.IsObserved(caller) => throw new ModuleCallException(
                -Errno.NotSupported, $"librados is not available in observe mode; to allow it, run: {modes.ActCommand(caller.Agent.Name)}"),
            CallPlan.Librados librados => await librados.Run(),
            CallPlan.OwnWrite write => await WriteAsync(caller, write, cancellationToken),
            CallPlan.OwnChange own => await ChangeAsync(caller, own, cancellationToken),
            CallPlan.Change { UnclassifiedPrefix: { } prefix } unclassified when gate.IsObserved(caller) =>
                throw gate.RefuseUnclassified(caller, prefix, unclassified.Text, parameters),
            CallPlan.Change change => await change.Finish(gate.PassAsync(caller, change.Text, parameters, change.Send, cancellationToken)),
            CallPlan.RemoteChange remote => await CallRemoteAsync(caller, parameters, remote, cancellationToken),
            CallPlan.Route route => await CallRouteAsync(caller, route, cancellationToken),
        };

    private static async Task<RpcReply> ChangeAsync(ModuleCalls caller, CallPlan.OwnChange own, CancellationToken cancellationToken)
    {
        await caller.Changes.WaitForTurnAsync(own.What, cancellationToken);
        return await own.Run();
    }

    private async Task<RpcReply> WriteAsync(ModuleCalls caller, CallPlan.OwnWrite write, CancellationToken cancellationToken)
    {
        gate.NoteOwnWrite(caller);
        await caller.Changes.WriteAsync(write.Write, cancellationToken);
        return write.Result;
    }

    /// <summary>A call that is carried out is not recorded: the commands that it causes are, in the log of the called module.</summary>
    private async Task<RpcReply> CallRemoteAsync(
        ModuleCalls caller, JsonElement parameters, CallPlan.RemoteChange remote, CancellationToken cancellationToken)
    {
        // Most methods only read, and the old code must not be stopped for a read of a constructor that can still fail.
        if (!gate.IsObserved(caller) && caller.Changes.Phase != RunPhase.Loading)
        {
            await caller.Changes.WaitForTurnAsync($"calls the module '{remote.Module}'", cancellationToken);
        }

        // The mode may have changed during that wait.
        if (!gate.IsObserved(caller))
        {
            return await remote.Run();
        }

        var effect = $"nothing was sent to the method '{ModuleText.Printable(remote.Method)}' of module '{remote.Module}', "
            + "which is not declared with read_only (Python), readOnly (JavaScript) or ReadOnly (.NET)";
        gate.HoldBack(caller, ActionText.OfRemoteCall(remote.Module, remote.Method), parameters, effect);
        return new RpcReply(static writer => writer.WriteNull("value"));
    }

    private async Task<RpcReply> CallRouteAsync(ModuleCalls caller, CallPlan.Route route, CancellationToken cancellationToken)
    {
        if (!route.IsGet)
        {
            await caller.Changes.WaitForTurnAsync("calls a route", cancellationToken);
        }

        return await route.Run(subject =>
        {
            if (!gate.IsObserved(caller))
            {
                return;
            }

            if (!ApiCaller.IsServer(caller.Plugin))
            {
                throw gate.NotMade(caller.Agent.Name, $"it cannot call {subject}");
            }

            // The shipped rest only passes its clients' requests on, so the mode of the module that handles them decides.
            if (modes.IsObserved(route.Module))
            {
                throw gate.NotMade(route.Module, $"{subject} was not called");
            }
        });
    }
}
