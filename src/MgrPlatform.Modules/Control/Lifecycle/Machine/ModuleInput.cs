namespace MgrPlatform.Modules.Control.Lifecycle.Machine;

/// <summary>What can happen to a module. Runs are named by the number that <see cref="ModuleEffect.StartRun"/> gave them.</summary>
public closed record ModuleInput
{
    public sealed record Enabled : ModuleInput;

    /// <summary>Wanted, but on a standby: load it, and hold it back until <see cref="Enabled"/>.</summary>
    public sealed record Warmed : ModuleInput;

    /// <summary>The module should serve on a standby. At <see cref="Enabled"/>, that run stops and a new one replaces it.</summary>
    public sealed record StandbyServed : ModuleInput;

    /// <summary>An operator has disabled or removed the module, so it should undo its changes to the cluster.</summary>
    public sealed record Disabled : ModuleInput;

    /// <summary>The module is still enabled, but its run cannot stay. It must leave the cluster as it is.</summary>
    public sealed record Unload(string Reason) : ModuleInput
    {
        public static Unload OtherStandbyMode { get; } = new("its standby mode has changed");
    }

    /// <summary>The host is stopping, because its manager exits or is no longer active.</summary>
    public sealed record Stop(bool IsFailover = false) : ModuleInput;

    /// <summary>The code on disk changed, or an operator asks for a reload.</summary>
    public sealed record Reload : ModuleInput;

    /// <summary>Stops the runs, holds the calls and loads nothing, until <see cref="Resume"/>. Its reply waits for the exits.</summary>
    /// <param name="KeptRun">This run continues if it is the current one.</param>
    /// <param name="FinishesMigration">A migration in progress is not interrupted.</param>
    public sealed record Suspend(int? KeptRun = null, bool FinishesMigration = false) : ModuleInput;

    public sealed record Resume : ModuleInput;

    /// <summary>The next run is to be started by hand, for example under a debugger.</summary>
    public sealed record Attach : ModuleInput;

    /// <summary>Stop waiting for a run that is to be started by hand.</summary>
    public sealed record Detach : ModuleInput;

    /// <summary>The folder may not be loaded (its manifest is invalid, or another user can write to it).</summary>
    public sealed record Refused(string Reason) : ModuleInput;

    /// <summary>A report about one run. It can arrive after the machine has stopped that run.</summary>
    public closed record OfRun(int Run) : ModuleInput;

    /// <summary>The host is listening for this run, which the command line starts.</summary>
    public sealed record AttachReady(int Run, string CommandLine) : OfRun(Run);

    /// <summary>The run's source code is being compiled, or waits for another build. This is only shown, and decides nothing.</summary>
    public sealed record BuildStarted(int Run) : OfRun(Run);

    public sealed record BuildEnded(int Run) : OfRun(Run);

    /// <summary>This run was not started manually before the timeout.</summary>
    public sealed record AttachExpired(int Run) : OfRun(Run);

    /// <summary>The run is up, has declared itself, and can run.</summary>
    public sealed record RunReady(int Run) : OfRun(Run);

    /// <summary>Its constructor waits to make a change, or its data must be replaced first. Both need its predecessor to be gone.</summary>
    public sealed record RunMustLoadAlone(int Run) : OfRun(Run);

    /// <summary>The work of a <see cref="ModuleEffect.EnterPhase"/> is over.</summary>
    public sealed record PhaseDone(int Run, RunPhase Phase) : OfRun(Run);

    /// <summary>The time of <see cref="ModuleEffect.ArmProbation"/> is over.</summary>
    public sealed record RunProven(int Run) : OfRun(Run);

    /// <summary>The run cannot start as it was loaded, because the module's stored data has changed since.</summary>
    public sealed record RunOutdated(int Run) : OfRun(Run);

    public closed record Failure(int Run, string Reason) : OfRun(Run)
    {
        /// <summary>With an obstacle, the failure is never permanent and spends no restart budget.</summary>
        public Obstacle? Obstacle { get; init; }
    }

    /// <summary>The run is up but reports that it cannot run here, or its runtime is missing.</summary>
    public sealed record RunUnable(int Run, string Reason) : Failure(Run, Reason);

    /// <summary>The run failed to load. A permanent failure is likely to need a code change.</summary>
    public sealed record RunNotStarted(int Run, string Reason, bool IsPermanent) : Failure(Run, Reason)
    {
        public bool IsTimeout { get; init; }
    }

    /// <summary>A run has exited and was cleaned up. It is blameless if another module in its process caused the exit.</summary>
    public sealed record RunEnded(int Run, string Reason, bool IsBlameless = false) : Failure(Run, Reason);

    /// <summary>The run must be stopped: its <c>serve</c> threw, it hangs, or it exceeds a limit.</summary>
    public sealed record RunFaulted(int Run, string Reason) : Failure(Run, Reason);

    /// <summary>The time of <see cref="ModuleEffect.ArmBackoff"/> of this number is over; an older one counts no more.</summary>
    public sealed record BackoffElapsed(int Number) : ModuleInput;

    /// <summary>Changes nothing. Its reply shows that all earlier inputs have had their effect.</summary>
    public sealed record Barrier : ModuleInput;
}
