using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Features.Actions;

/// <summary>Every change that a run asks for passes here: it is recorded, and carried out unless the module is in observe mode.</summary>
internal sealed class ActionGate(HostEnvironment env, ModuleModes modes, ActionLog actionLog, ActionTriggers triggers)
{
    private const int MaxErrorLength = 200;

    public bool IsObserved(ModuleCalls caller) => modes.IsObserved(caller.Agent.Name);

    /// <summary>The command may be a read, for which an empty success would look like an empty result.</summary>
    public ModuleCallException RefuseUnclassified(ModuleCalls caller, string prefix, ActionText text, JsonElement parameters)
    {
        RecordDenied(caller, text, parameters, "it is not classified as a read or a change");
        var effect = $"'{ModuleText.OneLine(prefix)}' was not sent: mgrp does not know whether this command only reads";
        return NotMade(caller.Agent.Name, effect);
    }

    /// <param name="parameters">The parameters of the runner's call, which identify its trigger.</param>
    /// <returns>The result of <paramref name="send"/>, or an empty success in observe mode.</returns>
    /// <inheritdoc cref="HoldBack" path="/exception"/>
    public async Task<CommandResult> PassAsync(
        ModuleCalls caller, ActionText text, JsonElement parameters, Func<Task<CommandResult>> send, CancellationToken cancellationToken)
    {
        if (!IsObserved(caller))
        {
            await caller.Changes.WaitForTurnAsync("changes the cluster", cancellationToken);
        }

        // The mode may have changed during that wait.
        if (IsObserved(caller))
        {
            HoldBack(caller, text, parameters);
            return CommandResult.Done;
        }

        var action = actionLog.Add(caller.Agent.Name, Trigger(caller, parameters), text.Line, ModuleAction.Sent);
        Audit(caller, action);
        try
        {
            var result = await send();
            Complete(caller, action, text, result.Code, result.Status);
            return result;
        }
        catch (ModuleCallException error)
        {
            Complete(caller, action, text, -Math.Abs(error.Errno), error.Message);
            throw;
        }
    }

    /// <summary>Records a change that is not made.</summary>
    /// <exception cref="ModuleCallException">The caller must not get a pretended success.</exception>
    public void HoldBack(ModuleCalls caller, ActionText text, JsonElement parameters, string effect = "nothing was sent")
    {
        var module = caller.Agent.Name;
        actionLog.Add(module, Trigger(caller, parameters), text.Line, ModuleAction.Observed);
        if (FailsHeldChanges(caller.Plugin, env.Backend.Store))
        {
            throw NotMade(module, effect);
        }

        actionLog.NotePretendedSuccess(module);
    }

    /// <summary>Records that the module writes its own data, which may claim that a held change was made.</summary>
    public void NoteOwnWrite(ModuleCalls caller) => actionLog.NoteOwnWrite(caller.Agent.Name);

    /// <summary>Lets another module handle a request. It may fail if that module's changes for it were held back.</summary>
    /// <param name="trigger">How the action log of <paramref name="module"/> names the request.</param>
    public async Task<T> ForwardAsync<T>(ModuleCalls caller, string module, string trigger, Func<Task<T>> forward)
    {
        var throwIfHeld = WatchHeldChanges(caller, module, trigger);
        try
        {
            var result = await forward();
            throwIfHeld?.Invoke();
            return result;
        }
        catch (ModuleCallException error) when (error.Errno == -Errno.InputOutput)
        {
            // A handler that gets an error for a held change usually throws, and its caller would not learn the cause.
            throwIfHeld?.Invoke();
            throw;
        }
    }

    /// <returns>Throws if changes for the request were held back since this call. Null if the caller accepts that.</returns>
    public Action? WatchHeldChanges(ModuleCalls caller, string module, string trigger)
    {
        var countBefore = actionLog.ObservedCount(module);
        return FailsHeldChanges(caller.Plugin, env.Backend.Store) ? ThrowIfHeld : null;

        void ThrowIfHeld()
        {
            var count = (int)(actionLog.ObservedCount(module) - countBefore);
            var observed = count > 0 ? actionLog.Of(module).Where(static action => action.Result == ModuleAction.Observed) : [];
            var kept = observed.TakeLast(count).ToList();

            // Entries that the log has dropped in the meantime may have been those of this request.
            if (kept.Count < count || kept.Exists(action => ActionTriggers.MayInclude(action.Trigger, trigger)))
            {
                // The message has no number, because concurrent requests can have the same trigger.
                throw NotMade(module, "its changes were recorded and not sent");
            }
        }
    }

    public void RecordDenied(ModuleCalls caller, ActionText text, JsonElement parameters, string reason) =>
        actionLog.Add(caller.Agent.Name, Trigger(caller, parameters), text.Line, ModuleAction.Denied, -Errno.AccessDenied, reason);

    public void RecordInvalid(ModuleCalls caller, ActionText text, JsonElement parameters, string reason) => actionLog.Add(
        caller.Agent.Name, Trigger(caller, parameters), text.Line, ModuleAction.Failed, -Errno.Invalid,
        ModuleText.Cut(reason, MaxErrorLength));

    /// <summary>A gateway, such as <c>rest</c>, acts for people and scripts and not on its own.</summary>
    public static bool IsGateway(ModuleCalls caller) => IsGateway(caller.Plugin);

    /// <summary>A gateway needs no field in its manifest, because it would pass a pretended success on to its client.</summary>
    /// <remarks>A package without that field keeps the default with which it was installed.</remarks>
    public static bool FailsHeldChanges(Plugin plugin, KeySnapshot store)
    {
        // First, because every request to a route passes here, and the result for a gateway does not depend on its package record.
        if (IsGateway(plugin))
        {
            return true;
        }

        var stored = plugin is { Origin: PluginOrigin.Package, Manifest.NamesHeldChanges: false }
            ? PackageRecords.Installations.Find(store, plugin.Name).Value?.Packages
                .FirstOrDefault(package => package.Sha256 == Installation.ChecksumOf(plugin.Folder))
            : null;
        return plugin.Manifest is { FailsHeldChanges: true } manifest && stored?.FailsHeldChangesWith(manifest) != false;
    }

    public ModuleCallException NotMade(string module, string effect) => new(
        -Errno.PermissionDenied, $"module '{module}' is in observe mode, so {effect}; to allow changes, run: {modes.ActCommand(module)}");

    private static bool IsGateway(Plugin plugin) => plugin.Capabilities is { CallRoutes: true, IsUnrestricted: false };

    private string Trigger(ModuleCalls caller, JsonElement parameters) => ApiCaller.Find(caller.Plugin, parameters) is { } client
        ? $"request by {client.Name}"
        : triggers.Describe(caller.Agent, caller.Run, parameters);

    /// <summary>The monitors write a line of their own for the command, but they see only the manager.</summary>
    private void Audit(ModuleCalls caller, ModuleAction action)
    {
        var sender = $"entity='mgr.{env.Backend.Identity.ManagerId}' module='{caller.Agent.Name}'";
        var line = $"{sender} trigger=[{action.Trigger}] cmd=[{action.Command}]: dispatch";
        env.Backend.WriteClusterLog(new ClusterLogEntry("audit", "info", line));
    }

    private void Complete(ModuleCalls caller, ModuleAction action, ActionText text, int code, string status)
    {
        var message = code >= 0 || text.HidesSomething ? "" : ModuleText.Cut(status, MaxErrorLength);
        var result = code >= 0 ? ModuleAction.Succeeded : ModuleAction.Failed;
        actionLog.Update(caller.Agent.Name, action with { Result = result, Code = Math.Min(code, 0), Message = message });
    }
}
