using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Machine;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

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

    public static string Describe(ModuleAgent agent) => agent.Availability switch
    {
        // The call was held during a reload, and has timed out.
        { Kind: AvailabilityKind.Running or AvailabilityKind.Outdated } =>
            $"module '{agent.Name}' is waiting for its previous run to exit and be fenced; try again later",
        { SourceNote.Length: > 0 } availability => $"{availability.Explanation}; {availability.SourceNote}",
        var availability => availability.Explanation,
    };

    /// <summary>The same message as in ceph-mgr.</summary>
    public static string NotEnabled(string module, string command) =>
        $"Module '{module}' is not enabled/loaded (required by command '{command}'): use `ceph mgr module enable {module}` to enable it";
}
