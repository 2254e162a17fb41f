using MgrPlatform.Modules.Control.Lifecycle.Agents;

namespace MgrPlatform.Modules.Control.Lifecycle.Machine;

/// <summary>A copy of a <see cref="ModuleMachine"/> after one step, because only the agent's loop may read the machine itself.</summary>
internal sealed class MachineSnapshot(ModuleMachine machine, DateTimeOffset since, int failedReloads)
{
    public ModuleState State { get; } = machine.State;

    public ModuleRole Role { get; } = machine.Role;

    public string Reason { get; } = machine.Reason;

    public string ReloadProblem { get; } = machine.ReloadProblem;

    public Obstacle? BlockedBy { get; } = machine.BlockedBy;

    public string? ReportedFailure { get; } = machine.ReportedFailure;

    public bool HasFailedAfterLoad { get; } = machine.HasFailedAfterLoad;

    /// <summary>The state that users see. A failed module stays failed while it is retried.</summary>
    public ModuleState ReportedState => ReportedFailure is null ? State : ModuleState.Failed;

    public string ReportedReason => ReportedFailure ?? Reason;

    public bool IsDoubted { get; } = machine.IsDoubted;

    public TimeSpan? ServingSince { get; } = machine.ServingSince;

    public bool IsLoading { get; } = machine.IsLoading;

    public bool IsSuspending { get; } = machine.IsSuspending;

    public int Restarts { get; } = machine.Restarts;

    public string RestartReason { get; } = machine.RestartReason;

    public int LastRun { get; } = machine.LastRun;

    public int? CurrentRun { get; } = machine.CurrentRun;

    public bool IsAttaching { get; } = machine.IsAttaching;

    public string? AttachLine { get; } = machine.AttachLine;

    public bool IsBuilding { get; init; }

    /// <summary>When the state or the current run last changed.</summary>
    public DateTimeOffset Since => since;

    /// <inheritdoc cref="ModuleStatus.FailedReloads"/>
    public int FailedReloads => failedReloads;

    /// <summary>Whether a user would see no difference.</summary>
    public bool LooksLike(MachineSnapshot other) =>
        (State, Reason, ReloadProblem, LastRun, CurrentRun, FailedReloads, IsBuilding, IsDoubted)
        == (other.State, other.Reason, other.ReloadProblem, other.LastRun, other.CurrentRun, other.FailedReloads, other.IsBuilding,
            other.IsDoubted);
}
