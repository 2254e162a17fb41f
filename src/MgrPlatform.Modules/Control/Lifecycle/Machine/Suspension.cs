namespace MgrPlatform.Modules.Control.Lifecycle.Machine;

/// <summary>The part of <see cref="ModuleMachine"/> for the time from <see cref="ModuleInput.Suspend"/> to its resumption.</summary>
internal sealed class Suspension(RunSequence runs)
{
    public const string Reason = "a command is changing its package or its stored data";

    /// <summary>Null while the module is not suspended.</summary>
    public ModuleInput.Suspend? Request { get; set; }

    public bool IsActive => Request is not null;

    /// <summary>The current run has to stop now.</summary>
    public bool StopsCurrent => Request is { } request && !HasOnlyKeptRun && !(request.FinishesMigration && runs.IsMigrating);

    /// <summary>It is suspended, and some run has yet to exit.</summary>
    public bool IsWaiting => IsActive && !(runs.IsSettled && HasOnlyKeptRun);

    private bool HasOnlyKeptRun => runs.Current is null || (runs.Current == Request?.KeptRun && !runs.IsCurrentSuperseded);
}
