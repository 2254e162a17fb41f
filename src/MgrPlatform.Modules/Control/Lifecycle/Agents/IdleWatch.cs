using MgrPlatform.Linux;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>Finds out when a module has done what it does at its start.</summary>
internal static class IdleWatch
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// Completes when the module's serve has started and all its threads sleep, or when its run is over. The module's status then shows
    /// whatever has failed so far, however slow the machine is.
    /// </summary>
    public static async Task WaitAsync(ModuleAgent agent, TimeProvider time, CancellationToken cancellationToken)
    {
        // A module that is loaded again, as each of Ceph's is in a reload, starts only in its next run.
        while (agent.Current is { } run ? !await IsIdleAsync(run, cancellationToken) : agent.TakesCalls)
        {
            await Task.Delay(PollInterval, time, cancellationToken);
        }

        await agent.RequestAsync(new ModuleInput.Barrier(), cancellationToken);
    }

    /// <summary>Whether the run has handled all notifications, and the host has received everything that it sent meanwhile.</summary>
    public static async Task<bool> HasCaughtUpAsync(ModuleRun run, CancellationToken cancellationToken) =>
        run.Phase == RunPhase.Serving && run.Notifications.Oldest() is null && await PingAsync(run, cancellationToken);

    private static async Task<bool> IsIdleAsync(ModuleRun run, CancellationToken cancellationToken)
    {
        if (run.Phase != RunPhase.Serving
            || (run.Runner.ProcessId is { } id && ProcessTable.Threads(id).Any(static thread => thread.State != 'S')))
        {
            return false;
        }

        return await PingAsync(run, cancellationToken);
    }

    private static async Task<bool> PingAsync(ModuleRun run, CancellationToken cancellationToken)
    {
        try
        {
            // The response arrives after everything that the runner has sent before it.
            await run.Runner.Begin("ping", static _ => { }).WaitAsync(cancellationToken);
            return true;
        }
        catch (ModuleCallException)
        {
            return true; // An SDK without ping responds with an error.
        }
        catch (RpcException)
        {
            return false; // It has exited, and its agent is about to be notified.
        }
    }
}
