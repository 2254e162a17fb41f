using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Services;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Actions;

/// <summary>Every change that a run asks for passes here: it is recorded, and carried out unless the module is in observe mode.</summary>
internal sealed class ActionGate(HostContext context, ModuleAgent agent, int run)
{
    private const int LongestError = 200;

    public bool IsObserved => context.Modes.IsObserved(agent.Name);

    /// <param name="parameters">Of the runner's call, for its trigger.</param>
    /// <returns>The result of <paramref name="send"/>, or an empty success in observe mode.</returns>
    public async Task<CommandResult> PassAsync(ActionText text, JsonElement parameters, Func<Task<CommandResult>> send)
    {
        if (IsObserved)
        {
            RecordObserved(text, parameters);
            return CommandResult.Done;
        }

        var action = context.Actions.Add(agent.Name, Trigger(parameters), text.Line, ModuleAction.Sent);
        Audit(action);
        try
        {
            var result = await send();
            Complete(action, text, result.Code, result.Status);
            return result;
        }
        catch (ModuleCallException error)
        {
            Complete(action, text, -Math.Abs(error.Errno), error.Message);
            throw;
        }
    }

    public void RecordObserved(ActionText text, JsonElement parameters) =>
        context.Actions.Add(agent.Name, Trigger(parameters), text.Line, ModuleAction.Observed);

    public void RecordDenied(ActionText text, JsonElement parameters, string reason) =>
        context.Actions.Add(agent.Name, Trigger(parameters), text.Line, ModuleAction.Denied, -Errno.AccessDenied, reason);

    private string Trigger(JsonElement parameters) => context.Triggers.Describe(agent, run, parameters);

    /// <summary>The monitors write a line of their own for the command, but they see only the manager.</summary>
    private void Audit(ModuleAction action)
    {
        var sender = $"entity='mgr.{context.Backend.Identity.ManagerId}' module='{agent.Name}'";
        var line = $"{sender} trigger=[{action.Trigger}] cmd=[{action.Command}]: dispatch";
        context.Backend.WriteClusterLog(new ClusterLogEntry("audit", "info", line));
    }

    private void Complete(ModuleAction action, ActionText text, int code, string status)
    {
        var message = code >= 0 || text.HidesSomething ? "" : ActionText.Cut(status, LongestError);
        var result = code >= 0 ? ModuleAction.Succeeded : ModuleAction.Failed;
        context.Actions.Update(agent.Name, action with { Result = result, Code = Math.Min(code, 0), Message = message });
    }
}
