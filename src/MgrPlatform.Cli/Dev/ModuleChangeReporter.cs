using System.Collections.Concurrent;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;

namespace MgrPlatform.Cli.Dev;

/// <summary>Reports changes to a module's state, reason or active code. Thread-safe.</summary>
internal sealed class ModuleChangeReporter
{
    private readonly ConcurrentDictionary<string, ModuleStatus> _known = new(StringComparer.Ordinal);

    /// <summary>The line to print, or null if nothing relevant has changed.</summary>
    public ModuleLine? Next(ModuleStatus status)
    {
        ModuleStatus? before = null;
        _known.AddOrUpdate(status.Name, status, (_, known) =>
        {
            before = known;
            return status;
        });
        if (before is null)
        {
            return status.State is ModuleState.Discovered or ModuleState.Disabled ? null : ModuleLine.Of(status);
        }

        if (status.Availability.Kind == AvailabilityKind.Building)
        {
            return before.Availability.Kind == AvailabilityKind.Building ? null : ModuleLine.Of(status);
        }

        var isSame = before.State == status.State && before.Reason == status.Reason && before.ReloadProblem == status.ReloadProblem
            && before.FailedReloads >= status.FailedReloads;
        if (isSame && (status.State != ModuleState.Running || before.CurrentRun == status.CurrentRun || before.CurrentRun is null))
        {
            return null;
        }

        var isOtherCode = before.State == ModuleState.Running && status.State == ModuleState.Running && status.ReloadProblem.Length == 0;

        // The command that has caused the reload prints the whole note.
        var source = status.Availability is { Source.IsPackage: true, SourceNote.Length: > 0 } ? $"from the package {status.Version}" : "";
        return isOtherCode ? ModuleLine.Of(status) with { State = "reloaded", Reason = source } : ModuleLine.Of(status);
    }
}
