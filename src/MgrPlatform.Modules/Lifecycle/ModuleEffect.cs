using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>What the driver must do, in this order, before the next input.</summary>
public abstract record ModuleEffect
{
    private ModuleEffect()
    {
    }

    /// <summary>Start a run and report <see cref="ModuleInput.RunReady"/>, RunUnable or RunNotStarted.</summary>
    public sealed record StartRun(int Run, bool IsStandby = false, bool IsAttached = false) : ModuleEffect;

    /// <summary>This run is loaded and waits for the host to become active; it receives no calls.</summary>
    public sealed record Hold(int Run) : ModuleEffect;

    /// <summary>From now on calls go to this run. Those that can act wait for <see cref="StartServe"/>.</summary>
    public sealed record Switch(int Run) : ModuleEffect;

    /// <summary>No run handles commands. They fail with EAGAIN and this reason.</summary>
    public sealed record Withdraw(string Reason) : ModuleEffect;

    /// <summary>
    /// Its predecessors have exited. Once they are fenced, let the run work, or report <see cref="ModuleInput.RunOutdated"/>.
    /// </summary>
    public sealed record StartServe(int Run) : ModuleEffect;

    /// <summary>
    /// Lets the run finish its calls, asks it to shut down and stops it. Then reports <see cref="ModuleInput.RunEnded"/>.
    /// </summary>
    public sealed record Retire(int Run, ShutdownReason Reason) : ModuleEffect;

    /// <summary>Kill the run at once; then report <see cref="ModuleInput.RunEnded"/> if it was active or draining.</summary>
    public sealed record Kill(int Run, string Reason) : ModuleEffect;

    /// <summary>After the delay report <see cref="ModuleInput.BackoffElapsed"/> with this number.</summary>
    public sealed record ArmBackoff(int Number, TimeSpan Delay) : ModuleEffect;

    /// <summary>This run is now serving. Waits for this run or an earlier one complete.</summary>
    public sealed record LoadDone(int Run) : ModuleEffect;

    /// <summary>This run did not start (<see cref="AnyRun"/>: none will); older code, if there is any, keeps serving.</summary>
    public sealed record LoadFailed(int Run, string Reason) : ModuleEffect
    {
        public const int AnyRun = int.MaxValue;
    }
}
