using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Control.Lifecycle.Agents;

/// <summary>Which code of a module replies, or why none does. Error messages, listings, the terminal and the console all show it.</summary>
/// <param name="Explanation">Names the module, its condition and the next step; empty if its newest code runs.</param>
/// <param name="SourceNote">How to return to a hidden directory; empty if that is unlikely to be wanted.</param>
public sealed record Availability(AvailabilityKind Kind, string Explanation, CodeSource Source, string SourceNote)
{
    public static Availability Normal { get; } = new(AvailabilityKind.Running, "", CodeSource.Directory, "");

    public string KindName => Kind.ToString().ToLowerInvariant();

    /// <param name="cause">Why its last run was withdrawn.</param>
    internal static Availability Of(ModuleAgent agent, MachineSnapshot snapshot, bool isEnabled, string cause)
    {
        var kind = KindOf(agent, snapshot, isEnabled);
        var explanation = kind == AvailabilityKind.Running ? "" : $"module '{agent.Name}' {Explain(kind, agent, snapshot, cause)}";
        var source = agent.Source;
        var note = agent.Plugin is { } plugin ? source.NoteFor(plugin) : "";
        return new Availability(kind, Address(explanation), source, Address(note));

        string Address(string text) => text.Length == 0 ? "" : agent.ForOperator(text);
    }

    /// <summary>A host may keep no agent for a module without files.</summary>
    internal static string ExplainMissing(string module) => $"module '{module}' {Missing}";

    private static string Missing => "is enabled, but is missing on this host; restore its directory, or see 'ceph health detail'";

    private static AvailabilityKind KindOf(ModuleAgent agent, MachineSnapshot snapshot, bool isEnabled) => snapshot switch
    {
        { State: ModuleState.Running } when agent.Current?.Phase == RunPhase.Migrating => AvailabilityKind.Migrating,
        { State: ModuleState.Running, IsBuilding: true } => AvailabilityKind.Building,
        { State: ModuleState.Running, ReloadProblem.Length: > 0 } => AvailabilityKind.Outdated,
        { State: ModuleState.Running } => AvailabilityKind.Running,
        _ when !isEnabled => AvailabilityKind.Disabled,
        _ when agent.Plugin is null => AvailabilityKind.Missing,
        { State: ModuleState.Starting, IsAttaching: true } => AvailabilityKind.Attaching,
        { BlockedBy: not null } => AvailabilityKind.Blocked,
        { State: ModuleState.Starting, ReportedFailure: not null } => AvailabilityKind.Failed,
        { State: ModuleState.Starting, IsBuilding: true } => AvailabilityKind.Building,
        { State: ModuleState.Warm } => AvailabilityKind.Warm,
        { State: ModuleState.Backoff } => AvailabilityKind.Restarting,
        { State: ModuleState.Failed } => AvailabilityKind.Failed,
        { State: ModuleState.Unsupported } => AvailabilityKind.Unsupported,
        { State: ModuleState.Draining or ModuleState.Stopped } => AvailabilityKind.Stopping,
        _ => AvailabilityKind.Starting,
    };

    private static string Explain(AvailabilityKind kind, ModuleAgent agent, MachineSnapshot snapshot, string cause)
    {
        var name = agent.Name;
        var because = ModuleAgent.Because(cause);
        var original = agent.Plugin is { HasCephLifeCycle: true } ? $"; 'ceph module remove {name}' removes this copy" : "";
        var fix = agent.Source.IsPackage
            ? $"fix the cause and run 'ceph module reload {name}', or install another version{original}"
            : $"fix the cause and run 'ceph module reload {name}'";
        return kind switch
        {
            AvailabilityKind.Outdated => $"still runs its old code, because the new code failed to load ({snapshot.ReloadProblem}); {fix}",
            AvailabilityKind.Building when snapshot.State == ModuleState.Running =>
                "is building, and its old code still runs; try again when the build has finished",
            AvailabilityKind.Building => "is building; try again when the build has finished",
            AvailabilityKind.Starting when agent.AwaitsData => "starts when its stored data has been replaced; try again later",
            AvailabilityKind.Migrating => "is migrating its stored data; try again later",
            AvailabilityKind.Attaching =>
                $"is waiting for a runner to be started by hand; to start it normally, run 'ceph module detach {name}'",
            AvailabilityKind.Blocked => $"is blocked and is retried automatically: {snapshot.BlockedBy!.Text}"
                + $"{(cause.Contains(snapshot.BlockedBy.Text, StringComparison.Ordinal) ? "" : because)}; try again when that is fixed",
            AvailabilityKind.Restarting => $"is being restarted; try again in a moment{because}",
            AvailabilityKind.Failed => $"has failed{because}; {fix}",
            AvailabilityKind.Unsupported => $"is not running, because it is unsupported on this host{because}; {fix}",
            AvailabilityKind.Missing => Missing,
            AvailabilityKind.Disabled when agent.KnownProblem is { Length: > 0 } problem =>
                $"is disabled, and would not load ({problem}); fix the cause and run '{agent.EnableCommand}'",
            AvailabilityKind.Disabled => $"is not running, because it is disabled; run '{agent.EnableCommand}'",
            AvailabilityKind.Warm => "is waiting for this manager to become active; send the command to the active manager",
            AvailabilityKind.Stopping => $"is not running{because}; try again in a moment",
            _ => $"is starting; try again in a moment{ModuleAgent.Because(snapshot.Reason)}",
        };
    }
}
