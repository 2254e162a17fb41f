using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>The errors for a call into a module that has no current run.</summary>
internal static class UnavailableModule
{
    public static int Code(ModuleAgent agent) => agent.State switch
    {
        ModuleState.Unsupported => Errno.NotSupported,

        // What tools that were written for ceph-mgr take for a failed module.
        ModuleState.Backoff or ModuleState.Failed when agent.Plugin is { IsCephPlugin: true } => Errno.InputOutput,
        _ => Errno.TryAgain,
    };

    public static string Describe(ModuleAgent agent, string because) => agent.State switch
    {
        ModuleState.Starting when agent.IsAttaching =>
            $"module '{agent.Name}' is waiting for a runner to be started by hand; "
            + $"to start it normally, run 'ceph module detach {agent.Name}'",
        _ when agent.Standing.BlockedBy is { } obstacle => $"module '{agent.Name}' is blocked and is retried automatically: {obstacle.Text}"
            + (because.Contains(obstacle.Text, StringComparison.Ordinal) ? "" : because),
        ModuleState.Running when agent.Current?.Phase == RunPhase.Migrating =>
            $"module '{agent.Name}' is migrating its stored data; try again later",
        ModuleState.Starting or ModuleState.Discovered => $"module '{agent.Name}' is starting; try again in a moment{because}",
        ModuleState.Running => $"module '{agent.Name}' is waiting for its previous run to exit and be fenced; try again later",
        ModuleState.Warm => $"module '{agent.Name}' is waiting for this manager to become active",
        ModuleState.Backoff => $"module '{agent.Name}' is being restarted; try again in a moment{because}",
        ModuleState.Failed => $"module '{agent.Name}' has failed{because}",
        _ => $"module '{agent.Name}' is not running{because}",
    };

    /// <summary>The same message as in ceph-mgr.</summary>
    public static string NotEnabled(string module, string command) =>
        $"Module '{module}' is not enabled/loaded (required by command '{command}'): use `ceph mgr module enable {module}` to enable it";
}
