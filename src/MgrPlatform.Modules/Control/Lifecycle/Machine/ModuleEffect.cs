using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Control.Lifecycle.Machine;

/// <summary>What the driver must do, in this order, before the next input.</summary>
public closed record ModuleEffect
{
    /// <summary>Load a run and report the result. Whatever that is, report <see cref="ModuleInput.RunEnded"/> in the end.</summary>
    /// <param name="HasPredecessor">Another run may act meanwhile.</param>
    public sealed record StartRun(int Run, ModuleRole Role, bool HasPredecessor, bool IsAttached) : ModuleEffect;

    /// <summary>This run is loaded and waits for the host to become active; it receives no calls.</summary>
    public sealed record Hold(int Run) : ModuleEffect;

    /// <summary>From now on calls go to this run. Those that can act wait for <see cref="RunPhase.Starting"/>.</summary>
    public sealed record Switch(int Run) : ModuleEffect;

    /// <summary>No run handles commands. They fail with EAGAIN and this reason, or are held for the next run.</summary>
    public sealed record Withdraw(string Reason, bool HoldsCalls = false) : ModuleEffect;

    /// <summary>If the phase has work, do it and report <see cref="ModuleInput.PhaseDone"/>.</summary>
    /// <param name="Reason">Applies from the drain on.</param>
    public sealed record EnterPhase(int Run, RunPhase Phase, RunPhase Previous, ShutdownReason Reason) : ModuleEffect;

    /// <summary>Kill the run at once, whatever its phase is.</summary>
    public sealed record Kill(int Run, string Reason) : ModuleEffect;

    /// <summary>After the delay report <see cref="ModuleInput.BackoffElapsed"/> with this number.</summary>
    public sealed record ArmBackoff(int Number, TimeSpan Delay) : ModuleEffect;

    /// <summary>After the delay report <see cref="ModuleInput.RunProven"/>.</summary>
    public sealed record ArmProbation(int Run, TimeSpan Delay) : ModuleEffect;

    /// <summary>This run is now serving. Waits for this run or an earlier one complete.</summary>
    public sealed record LoadDone(int Run) : ModuleEffect;

    /// <summary>This run did not start (<see cref="AnyRun"/>: none will); older code, if there is any, keeps serving.</summary>
    public sealed record LoadFailed(int Run, string Reason) : ModuleEffect
    {
        public const int AnyRun = int.MaxValue;
    }
}
