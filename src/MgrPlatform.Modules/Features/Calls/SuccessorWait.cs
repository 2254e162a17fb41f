using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Features.Calls;

/// <summary>
/// Breaks a circular wait in a reload. A server waits for its requests before it exits, a request waits for a command, and that command
/// may need the module's next run, which starts only after the exit. All other clients would wait with it.
/// </summary>
internal static class SuccessorWait
{
    // For a reply that is already on its way.
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(1);

    /// <param name="owner">The module that handles the command, if any.</param>
    public static async Task<CommandResult> LimitAsync(
        Task<CommandResult> reply, ModuleCalls caller, ModuleAgent? owner, CommandRequest request, TimeProvider time)
    {
        var agent = caller.Agent;
        var replacesCaller = request.Prefix is "module reload" or "module install" or "module upgrade" or "module rollback"
            && $"{request.Command["module"]}".Split('@')[0] == agent.Name;
        if ((owner == agent || replacesCaller) && caller.Plugin.Manifest is { KeepsPorts: true }
            && agent.Runs.TryFind(caller.Run, out var run) && await Task.WhenAny(reply, run.Drained) != reply
            && !await reply.CompletesWithinAsync(Grace, time))
        {
            var advice = replacesCaller ? $"see 'module info {agent.Name}' for the outcome" : "try again in a moment";
            return CommandResult.Failure(
                Errno.TryAgain, $"module '{agent.Name}' is being replaced, and cannot wait for '{request.Prefix}'; {advice}");
        }

        return await reply;
    }
}
