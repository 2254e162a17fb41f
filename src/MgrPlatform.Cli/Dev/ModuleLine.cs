using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Runs.Logs;

namespace MgrPlatform.Cli.Dev;

/// <summary>A module's status as one line for the operator.</summary>
/// <param name="State">The state in lower case, as in <c>module ls</c>, or an event such as <c>reloaded</c>.</param>
/// <param name="Reason">The reason for the state; empty if the module is healthy.</param>
internal sealed record ModuleLine(string Name, string Kind, string State, string Reason, ModuleSeverity Severity)
{
    public static ModuleLine Of(ModuleStatus status)
    {
        var line = new ModuleLine(status.Name, status.Kind, Word(status.State), "", SeverityOf(status.State));
        return status switch
        {
            { Availability.Kind: AvailabilityKind.Building } => line with { State = "building", Severity = ModuleSeverity.Busy },
            { ReloadProblem.Length: > 0 } => line with
            {
                State = "not reloaded",
                Reason = $"{WithoutLoggedErrors(status.ReloadProblem).TrimEnd('.')}; the old code is still running",
                Severity = ModuleSeverity.Bad,
            },
            _ when line.Severity == ModuleSeverity.Good => line with { Reason = status.Availability.SourceNote },
            _ when line.Severity == ModuleSeverity.Busy => line,
            _ => line with { Reason = WithoutLoggedErrors(status.Reason) },
        };
    }

    public override string ToString() => Reason.Length == 0 ? $"module {Name}: {State}" : $"module {Name}: {State}: {Reason}";

    /// <summary>The terminal has just shown the compiler's errors from the module's log.</summary>
    private static string WithoutLoggedErrors(string reason) =>
        reason.StartsWith(ModuleLog.BuildFailed, StringComparison.Ordinal) ? ModuleLog.BuildFailed : reason;

    private static string Word(ModuleState state) => state.ToString().ToLowerInvariant();

    private static ModuleSeverity SeverityOf(ModuleState state) => state switch
    {
        ModuleState.Running => ModuleSeverity.Good,
        ModuleState.Failed or ModuleState.Backoff => ModuleSeverity.Bad,
        ModuleState.Unsupported or ModuleState.Disabled or ModuleState.Stopped => ModuleSeverity.Quiet,
        _ => ModuleSeverity.Busy,
    };
}
