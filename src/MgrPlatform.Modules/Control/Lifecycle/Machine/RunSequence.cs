using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Control.Lifecycle.Machine;

/// <summary>
/// The part of <see cref="ModuleMachine"/> that moves runs through their phases, so that no two of them act at once. The machine
/// decides only when to load or stop a run. This type is pure too: it adds to the effects of the machine's step.
/// </summary>
internal sealed class RunSequence(List<ModuleEffect> effects)
{
    // Oldest first, until they have exited.
    private readonly List<Run> _runs = [];

    public int Last { get; private set; }

    public int? Candidate => _runs.Find(static run => run.Phase == RunPhase.Loading)?.Number;

    public int? Current => CurrentRun?.Number;

    public bool IsCurrentSuperseded => CurrentRun?.Phase == RunPhase.Superseded;

    public bool IsMigrating => CurrentRun?.Phase == RunPhase.Migrating;

    public bool IsAnyStopping => _runs.Exists(static run => run.Phase >= RunPhase.Draining);

    /// <summary>No run is loading or stopping.</summary>
    public bool IsSettled => Candidate is null && !IsAnyStopping;

    /// <summary>Some run could still change what a new one reads while it loads.</summary>
    public bool MayAnyAct => _runs.Exists(static run => run.Phase != RunPhase.Superseded);

    private Run? CurrentRun => _runs.Find(static run => run.Phase is > RunPhase.Loading and < RunPhase.Draining);

    public int AddCandidate()
    {
        _runs.Add(new Run(++Last));
        return Last;
    }

    /// <summary>The candidate has loaded, and replaces the current run.</summary>
    public void PromoteCandidate()
    {
        RetireCurrent(ShutdownReason.Reload);
        Enter(Find(Candidate)!, RunPhase.Waiting);
    }

    public void SupersedeCurrent() => Enter(CurrentRun!, RunPhase.Superseded);

    /// <summary>Stops the current run in order: it finishes its calls, and is shut down.</summary>
    public void RetireCurrent(ShutdownReason reason)
    {
        if (CurrentRun is { } run)
        {
            run.Reason = reason;
            Enter(run, run.Phase is RunPhase.Importing or RunPhase.Starting or RunPhase.Serving ? RunPhase.Draining : RunPhase.Dismissed);
        }
        else if (reason == ShutdownReason.Disable && _runs.Find(static run => run.Phase == RunPhase.Draining) is { } draining)
        {
            draining.Reason = reason; // It has lost its successor, so only this run can undo the module's changes.
        }
    }

    /// <param name="number">Null does nothing.</param>
    public void Kill(int? number, string reason)
    {
        if (Find(number) is { } run)
        {
            run.Phase = RunPhase.Killed;
            effects.Add(new ModuleEffect.Kill(run.Number, reason));
        }
    }

    public void Remove(int number) => _runs.RemoveAll(run => run.Number == number);

    public void Complete(ModuleInput.PhaseDone done)
    {
        // The run may have been retired or killed while the phase's work was in progress.
        if (Find(done.Run) is { } run && run.Phase == done.Phase)
        {
            Enter(run, PhaseAfter(run));
        }
    }

    /// <summary>Lets the runs continue that have waited for others to exit. The machine calls it at the end of each step.</summary>
    /// <param name="mayStart">False for a module that is only kept loaded on a standby.</param>
    public void Advance(bool mayStart)
    {
        var isAnyActing = _runs.Exists(static run => run.Phase is RunPhase.Draining or RunPhase.ShuttingDown or RunPhase.Killed);
        if (!isAnyActing && _runs.Find(static run => run.Phase == RunPhase.Drained) is { } drained)
        {
            Enter(drained, RunPhase.ShuttingDown);
        }

        if (mayStart && !IsAnyStopping && CurrentRun is { Phase: RunPhase.Waiting } waiting)
        {
            Enter(waiting, RunPhase.Fencing);
        }
    }

    private static RunPhase PhaseAfter(Run run) => run.Phase switch
    {
        RunPhase.Fencing => RunPhase.Migrating,
        RunPhase.Migrating => RunPhase.Importing,
        RunPhase.Importing => RunPhase.Starting,
        RunPhase.Starting => RunPhase.Serving,
        RunPhase.Draining => RunPhase.ShuttingDown,

        // Its predecessor expected it to save the state or undo the changes. In a reload, the next run inherits that duty.
        RunPhase.Dismissed => run.Reason == ShutdownReason.Reload ? RunPhase.Killed : RunPhase.Drained,
        RunPhase.ShuttingDown => RunPhase.Killed,
        _ => throw new InvalidOperationException($"the phase {run.Phase} has no work to complete"),
    };

    private Run? Find(int? number) => _runs.Find(run => run.Number == number);

    private void Enter(Run run, RunPhase phase)
    {
        effects.Add(new ModuleEffect.EnterPhase(run.Number, phase, run.Phase, run.Reason));
        run.Phase = phase;
    }

    private sealed class Run(int number)
    {
        public int Number => number;

        public RunPhase Phase { get; set; }

        public ShutdownReason Reason { get; set; }
    }
}
