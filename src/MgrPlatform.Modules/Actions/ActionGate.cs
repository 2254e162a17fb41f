using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Basics;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Settings;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Actions;

/// <summary>Every change that a run asks for passes here: it is recorded, and carried out unless the module is in observe mode.</summary>
internal sealed class ActionGate(
    HostEnvironment env, ModuleDirectory modules, ModuleCommandTable commands, ModuleModes modes, ActionLog actionLog,
    ActionTriggers triggers)
{
    public const string NotInManifest = "the manifest does not allow it";

    private const int MaxErrorLength = 200;

    public bool IsObserved(ModuleCalls caller) => modes.IsObserved(caller.Agent.Name);

    public bool IsChange(CommandTarget target, CommandRequest request) =>
        ChangeRules.IsChange(commands, modules, modes, target, request)
        && !(env.Options.IsSidecar && ChangeRules.IsForwardedRead(commands, target, request));

    /// <param name="parameters">The parameters of the runner's call, which identify its trigger.</param>
    /// <returns>The result of <paramref name="send"/>, or an empty success in observe mode.</returns>
    public async Task<CommandResult> PassAsync(ModuleCalls caller, ActionText text, JsonElement parameters, Func<Task<CommandResult>> send)
    {
        if (IsObserved(caller))
        {
            RecordObserved(caller, text, parameters);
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

    public void RecordObserved(ModuleCalls caller, ActionText text, JsonElement parameters) =>
        actionLog.Add(caller.Agent.Name, Trigger(caller, parameters), text.Line, ModuleAction.Observed);

    public void RecordDenied(ModuleCalls caller, ActionText text, JsonElement parameters, string reason) =>
        actionLog.Add(caller.Agent.Name, Trigger(caller, parameters), text.Line, ModuleAction.Denied, -Errno.AccessDenied, reason);

    private string Trigger(ModuleCalls caller, JsonElement parameters) => triggers.Describe(caller.Agent, caller.Run, parameters);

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
