using MgrPlatform.Modules.Lifecycle;

namespace MgrPlatform.Cli.Dev;

/// <summary>A module's status as one line for the operator.</summary>
/// <param name="State">The state in lower case, as in <c>module ls</c>, or an event such as <c>reloaded</c>.</param>
/// <param name="Reason">The reason for the state; empty if the module is healthy.</param>
internal sealed record ModuleLine(string Name, string Kind, string State, string Reason, ModuleSeverity Severity)
{
    public static ModuleLine Of(ModuleStatus status) => status.ReloadProblem.Length > 0
        ? new ModuleLine(
            status.Name, status.Kind, "not reloaded", $"{status.ReloadProblem.TrimEnd('.')}; the old code is still running",
            ModuleSeverity.Bad)
        : new ModuleLine(
            status.Name, status.Kind, Word(status.State),
            SeverityOf(status.State) is ModuleSeverity.Good or ModuleSeverity.Busy ? "" : status.Reason,
            SeverityOf(status.State));

    public override string ToString() => Reason.Length == 0 ? $"module {Name}: {State}" : $"module {Name}: {State}: {Reason}";

    private static string Word(ModuleState state) => state.ToString().ToLowerInvariant();

    private static ModuleSeverity SeverityOf(ModuleState state) => state switch
    {
        ModuleState.Running => ModuleSeverity.Good,
        ModuleState.Failed or ModuleState.Backoff => ModuleSeverity.Bad,
        ModuleState.Unsupported or ModuleState.Disabled or ModuleState.Stopped => ModuleSeverity.Quiet,
        _ => ModuleSeverity.Busy,
    };
}
