namespace MgrPlatform.Modules.Lifecycle;

/// <summary>What can happen to a module. Runs are named by the number that <see cref="ModuleEffect.StartRun"/> gave them.</summary>
public abstract record ModuleInput
{
    private ModuleInput()
    {
    }

    public sealed record Enabled : ModuleInput;

    /// <summary>Wanted, but on a standby: load it, and hold it back until <see cref="Enabled"/>.</summary>
    public sealed record Warmed : ModuleInput;

    /// <summary>The module should serve on a standby. At <see cref="Enabled"/>, that run stops and a new one replaces it.</summary>
    public sealed record StandbyServed : ModuleInput;

    public sealed record Disabled : ModuleInput;

    /// <summary>The host is stopping, because its manager exits or is no longer active.</summary>
    public sealed record Stop(bool IsFailover = false) : ModuleInput;

    /// <summary>The code on disk changed, or an operator asks for a reload.</summary>
    public sealed record Reload : ModuleInput;

    /// <summary>The next run is to be started by hand, for example under a debugger.</summary>
    public sealed record Attach : ModuleInput;

    /// <summary>Stop waiting for a run that is to be started by hand.</summary>
    public sealed record Detach : ModuleInput;

    /// <summary>The host is listening for this run, which the command line starts.</summary>
    public sealed record AttachReady(int Run, string CommandLine) : ModuleInput;

    /// <summary>This run was not started manually before the timeout.</summary>
    public sealed record AttachExpired(int Run) : ModuleInput;

    /// <summary>The run cannot start for a reason that is not the module's and may pass, such as a full disk.</summary>
    public sealed record RunBlocked(int Run, string Reason) : ModuleInput;

    /// <summary>The folder may not be loaded (its manifest is invalid, or another user can write to it).</summary>
    public sealed record Refused(string Reason) : ModuleInput;

    /// <summary>The run is up, has declared itself, and can run.</summary>
    public sealed record RunReady(int Run) : ModuleInput;

    /// <summary>The run cannot start as it was loaded, because its predecessor has changed the module's state since.</summary>
    public sealed record RunOutdated(int Run) : ModuleInput;

    /// <summary>The run is up but reports that it cannot run here, or its runtime is missing.</summary>
    public sealed record RunUnable(int Run, string Reason) : ModuleInput;

    /// <summary>The run failed to start. A permanent failure requires a code change.</summary>
    public sealed record RunNotStarted(int Run, string Reason, bool IsPermanent) : ModuleInput;

    /// <summary>A run has exited and was cleaned up. It is blameless if another module in its process caused the exit.</summary>
    public sealed record RunEnded(int Run, string Reason, bool IsBlameless = false) : ModuleInput;

    /// <summary>The run must be stopped: its <c>serve</c> threw, it hangs, or it exceeds a limit.</summary>
    public sealed record RunFaulted(int Run, string Reason) : ModuleInput;

    /// <summary>The time of <see cref="ModuleEffect.ArmBackoff"/> of this number is over; an older one counts no more.</summary>
    public sealed record BackoffElapsed(int Number) : ModuleInput;

    /// <summary>Changes nothing. Its reply shows that all earlier inputs have had their effect.</summary>
    public sealed record Barrier : ModuleInput;
}
