using MgrPlatform.Modules.Catalog;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>Which code of a module replies, or why none does. Error messages, listings, the terminal and the console all show it.</summary>
/// <param name="Explanation">Names the module, its condition and the next step; empty if its newest code runs.</param>
/// <param name="SourceNote">How to return to a hidden directory; empty if that is unlikely to be wanted.</param>
public sealed record ModuleSituation(ModuleCondition Condition, string Explanation, CodeSource Source, string SourceNote)
{
    public static ModuleSituation Normal { get; } = new(ModuleCondition.Running, "", CodeSource.Directory, "");

    public string ConditionName => Condition.ToString().ToLowerInvariant();

    /// <param name="cause">Why its last run was withdrawn.</param>
    internal static ModuleSituation Of(ModuleAgent agent, ModuleStanding standing, bool isEnabled, string cause)
    {
        var condition = ConditionOf(agent, standing, isEnabled);
        var explanation = condition == ModuleCondition.Running ? "" : $"module '{agent.Name}' {Explain(condition, agent, standing, cause)}";
        var source = agent.Source;
        var note = agent.Plugin is { } plugin ? source.NoteFor(plugin) : "";
        return new ModuleSituation(condition, Address(explanation), source, Address(note));

        string Address(string text) => text.Length == 0 ? "" : agent.ForOperator(text);
    }

    /// <summary>A host may keep no agent for a module without files.</summary>
    internal static string ExplainMissing(string module) => $"module '{module}' {Missing}";

    private static string Missing => "is enabled, but is missing on this host; restore its directory, or see 'ceph health detail'";

    private static ModuleCondition ConditionOf(ModuleAgent agent, ModuleStanding standing, bool isEnabled) => standing switch
    {
        { State: ModuleState.Running } when agent.Current?.Phase == RunPhase.Migrating => ModuleCondition.Migrating,
        { State: ModuleState.Running, IsBuilding: true } => ModuleCondition.Building,
        { State: ModuleState.Running, ReloadProblem.Length: > 0 } => ModuleCondition.Outdated,
        { State: ModuleState.Running } => ModuleCondition.Running,
        _ when !isEnabled => ModuleCondition.Disabled,
        _ when agent.Plugin is null => ModuleCondition.Missing,
        { State: ModuleState.Starting, IsAttaching: true } => ModuleCondition.Attaching,
        { BlockedBy: not null } => ModuleCondition.Blocked,
        { State: ModuleState.Starting, ReportedFailure: not null } => ModuleCondition.Failed,
        { State: ModuleState.Starting, IsBuilding: true } => ModuleCondition.Building,
        { State: ModuleState.Warm } => ModuleCondition.Warm,
        { State: ModuleState.Backoff } => ModuleCondition.Restarting,
        { State: ModuleState.Failed } => ModuleCondition.Failed,
        { State: ModuleState.Unsupported } => ModuleCondition.Unsupported,
        { State: ModuleState.Draining or ModuleState.Stopped } => ModuleCondition.Stopping,
        _ => ModuleCondition.Starting,
    };

    private static string Explain(ModuleCondition condition, ModuleAgent agent, ModuleStanding standing, string cause)
    {
        var name = agent.Name;
        var because = ModuleAgent.Because(cause);
        var fix = agent.Source.IsPackage
            ? $"fix the cause and run 'ceph module reload {name}', or install another version"
            : $"fix the cause and run 'ceph module reload {name}'";
        return condition switch
        {
            ModuleCondition.Outdated => $"still runs its old code, because the new code failed to load ({standing.ReloadProblem}); {fix}",
            ModuleCondition.Building when standing.State == ModuleState.Running =>
                "is building, and its old code still runs; try again when the build has finished",
            ModuleCondition.Building => "is building; try again when the build has finished",
            ModuleCondition.Starting when agent.AwaitsData => "starts when its stored data has been replaced; try again later",
            ModuleCondition.Migrating => "is migrating its stored data; try again later",
            ModuleCondition.Attaching =>
                $"is waiting for a runner to be started by hand; to start it normally, run 'ceph module detach {name}'",
            ModuleCondition.Blocked => $"is blocked and is retried automatically: {standing.BlockedBy!.Text}"
                + $"{(cause.Contains(standing.BlockedBy.Text, StringComparison.Ordinal) ? "" : because)}; try again when that is fixed",
            ModuleCondition.Restarting => $"is being restarted; try again in a moment{because}",
            ModuleCondition.Failed => $"has failed{because}; {fix}",
            ModuleCondition.Unsupported => $"is not running, because it is unsupported on this host{because}; {fix}",
            ModuleCondition.Missing => Missing,
            ModuleCondition.Disabled when agent.KnownProblem is { Length: > 0 } problem =>
                $"is disabled, and would not load ({problem}); fix the cause and run 'ceph mgr module enable {name}'",
            ModuleCondition.Disabled => $"is not running, because it is disabled; run 'ceph mgr module enable {name}'",
            ModuleCondition.Warm => "is waiting for this manager to become active; send the command to the active manager",
            ModuleCondition.Stopping => $"is not running{because}; try again in a moment",
            _ => $"is starting; try again in a moment{ModuleAgent.Because(standing.Reason)}",
        };
    }
}
