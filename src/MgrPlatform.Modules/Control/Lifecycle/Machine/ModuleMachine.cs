using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Control.Lifecycle.Machine;

/// <summary>
/// A module's life cycle as a pure state machine from inputs to effects. It owns no process, timer or clock. A reload loads the new run
/// next to the old one, so that code which does not load leaves the old code running. <see cref="RunPhase"/> defines the terms.
/// </summary>
public sealed class ModuleMachine
{
    private const string AwaitsExit = "waiting for its previous run to exit";

    private readonly List<ModuleEffect> _effects = [];
    private readonly RunSequence _runs;
    private readonly RetryTimer _retry;
    private readonly Probation _probation;
    private readonly AttachRequest _attach;
    private readonly Suspension _suspension;
    private ModuleState _stateAfterDrain;
    private bool _isReloadQueued;
    private string? _refusal;

    public ModuleMachine(RestartBudget budget)
    {
        _runs = new RunSequence(_effects);
        _retry = new RetryTimer(budget, _effects);
        _probation = new Probation(budget, _effects);
        _attach = new AttachRequest(_runs);
        _suspension = new Suspension(_runs);
    }

    public ModuleState State { get; private set; } = ModuleState.Discovered;

    public ModuleRole Role { get; private set; }

    /// <summary>Why the module is where it is; empty when all is well.</summary>
    public string Reason { get; private set; } = "";

    /// <summary>Why the newest code on disk does not run while older code does; empty when it does.</summary>
    public string ReloadProblem { get; private set; } = "";

    /// <summary>Why it has no run, although it may not be at fault. This remains set until an attempt has served for a while.</summary>
    public Obstacle? BlockedBy { get; private set; }

    /// <summary>Why it counts as failed, although it is being retried. A constructor that always hangs must raise an error too.</summary>
    public string? ReportedFailure => BlockedBy is { IsSuspected: true } obstacle && _retry.HasTooManySuspectedBlocks
        ? $"{obstacle.Text}; it is retried automatically"
        : _retry.Failure;

    /// <summary>Whether <see cref="ReportedFailure"/> is that of a run which had loaded, and not that of a load.</summary>
    public bool HasFailedAfterLoad => _retry is { Failure: not null, HadLoaded: true };

    /// <summary>It is failed or blocked, or was so before its current run, which has not proven itself yet.</summary>
    public bool IsDoubted => BlockedBy is not null || _retry.Failure is not null;

    /// <summary>When the current run began to serve; null if it has not.</summary>
    public TimeSpan? ServingSince => _probation.ServingSince(_runs.Current);

    /// <summary>A new run is loading, or is about to.</summary>
    public bool IsLoading => _isReloadQueued || _runs.Candidate is not null || State == ModuleState.Starting;

    /// <inheritdoc cref="RetryTimer.Restarts"/>
    public int Restarts => _retry.Restarts;

    /// <inheritdoc cref="RetryTimer.RestartReason"/>
    public string RestartReason => _retry.RestartReason;

    public int? CurrentRun => _runs.Current;

    /// <summary>The newest run that was started; a reload that is asked for now gets a higher number.</summary>
    public int LastRun => _runs.Last;

    public bool IsOnStandby => Role is ModuleRole.Warm or ModuleRole.ServesStandby;

    /// <summary>An attach was requested, and its run is not ready yet.</summary>
    public bool IsAttaching => _attach.IsQueued || _attach.HasCandidate;

    /// <inheritdoc cref="AttachRequest.CommandLine"/>
    public string? AttachLine => _attach.CommandLine;

    /// <inheritdoc cref="Suspension.IsWaiting"/>
    public bool IsSuspending => _suspension.IsWaiting;

    private bool IsHostStopping => _stateAfterDrain == ModuleState.Stopped;

    public void Step(ModuleInput input, TimeSpan now, ICollection<ModuleEffect> effects)
    {
        _effects.Clear();
        if (input is ModuleInput.OfRun report)
        {
            OnReport(report, now);
        }
        else
        {
            OnRequest(input);
        }

        if (_suspension.StopsCurrent)
        {
            StopAndHoldCalls(Suspension.Reason);
        }

        _runs.Advance(mayStart: Role != ModuleRole.Warm);
        if (_runs.IsSettled && (!_suspension.IsActive || State == ModuleState.Draining))
        {
            ContinueQueuedWork();
        }

        _effects.ForEach(effects.Add);
    }

    private void OnRequest(ModuleInput input)
    {
        switch (input)
        {
            case ModuleInput.Enabled when !IsHostStopping && Role != ModuleRole.Active:
                Activate();
                break;
            case ModuleInput.Warmed or ModuleInput.StandbyServed when !IsHostStopping && Role == ModuleRole.None:
                Role = input is ModuleInput.Warmed ? ModuleRole.Warm : ModuleRole.ServesStandby;
                Begin();
                break;
            case ModuleInput.Disabled when Role != ModuleRole.None || State == ModuleState.Discovered:
                End(ModuleState.Disabled, ShutdownReason.Disable, "the module is disabled");
                break;
            case ModuleInput.Unload unload when Role != ModuleRole.None:
                End(ModuleState.Discovered, ShutdownReason.Exit, unload.Reason);
                break;
            case ModuleInput.Stop stop when !IsHostStopping:
                End(ModuleState.Stopped, stop.IsFailover ? ShutdownReason.Failover : ShutdownReason.Exit, ModuleInbox.Closed);
                break;
            case ModuleInput.Refused refused:
                OnRefused(refused.Reason);
                break;
            case ModuleInput.Reload:
                OnReload();
                break;
            case ModuleInput.Suspend or ModuleInput.Resume:
                _suspension.Request = input as ModuleInput.Suspend;
                _isReloadQueued |= _suspension.IsActive && _runs.Candidate is not null && _runs.Current is not null;
                _runs.Kill(_suspension.IsActive ? _runs.Candidate : null, Suspension.Reason);
                break;
            case ModuleInput.Attach when Role != ModuleRole.None && _refusal is null && !IsAttaching:
                _attach.IsQueued = true;
                break;
            case ModuleInput.Detach:
                _attach.Cancel();
                break;
            case ModuleInput.BackoffElapsed elapsed when _retry.IsArmed(elapsed.Number) && _runs.Current is null:
                _probation.IsRetrying = true;
                Start(Reason);
                break;
            case ModuleInput.BackoffElapsed elapsed when _retry.IsArmed(elapsed.Number):
                _isReloadQueued = true;
                break;
            default:
                break;
        }
    }

    private void OnReport(ModuleInput.OfRun report, TimeSpan now)
    {
        var isCandidate = report.Run == _runs.Candidate;
        var isCurrent = report.Run == _runs.Current;
        if (report is ModuleInput.RunEnded)
        {
            _runs.Remove(report.Run);
        }

        switch (report)
        {
            case ModuleInput.PhaseDone done:
                _runs.Complete(done);
                if (isCurrent && done.Phase == RunPhase.Starting)
                {
                    _probation.NoteServing(done.Run, now, IsDoubted);
                }

                break;
            case ModuleInput.RunProven when isCurrent:
                Recover();
                break;
            case ModuleInput.AttachReady listening when isCandidate:
                _attach.CommandLine = listening.CommandLine;
                break;
            case ModuleInput.AttachExpired when isCandidate:
                _attach.Cancel();
                break;
            case ModuleInput.RunReady when isCandidate:
                OnLoaded(report.Run);
                break;
            case ModuleInput.RunMustLoadAlone when isCandidate:
                StopAndHoldCalls(AwaitsExit);
                break;
            case ModuleInput.RunOutdated when isCurrent:
                OnOutdated();
                break;
            case ModuleInput.Failure failure when isCandidate:
                OnNotLoaded(failure, now);
                break;
            case ModuleInput.RunEnded { IsBlameless: true } ended when isCurrent && _runs.Candidate is null:
                _effects.Add(new ModuleEffect.Withdraw(ended.Reason));
                Start(ended.Reason); // Immediately, and without using its restart budget.
                break;
            case ModuleInput.Failure failure when isCurrent:
                _runs.Kill(failure.Run, failure.Reason);
                _retry.CountRestart(failure, Role);
                Fail(failure, now);
                break;
            default:
                break; // The run is already stopping.
        }
    }

    /// <summary>Starts what had to wait for a run to load or exit. A reload goes before an attach, which waits for a person.</summary>
    private void ContinueQueuedWork()
    {
        if (State == ModuleState.Draining)
        {
            TransitionTo(_stateAfterDrain, "");
        }
        else if (_isReloadQueued && _runs.Current is not null)
        {
            Load();
        }
        else if (_isReloadQueued)
        {
            Begin();
        }
        else if (State == ModuleState.Starting)
        {
            Start("");
        }
        else if (_attach.IsQueued)
        {
            Load(isAttached: true);
            _attach.Begin(_runs.Last);
            if (_runs.Current is null)
            {
                _retry.ForgetFailures();
                TransitionTo(ModuleState.Starting, "waiting for a runner to be started by hand ('module attach')");
            }
        }
    }

    private void Activate()
    {
        if (Role == ModuleRole.ServesStandby)
        {
            End(ModuleState.Starting, ShutdownReason.Failover, "the manager is becoming active");
        }

        Role = ModuleRole.Active;
        if (_runs.Current is { } warm)
        {
            TransitionTo(ModuleState.Running, "");
            _effects.Add(new ModuleEffect.Switch(warm));

            // The new code may have failed only because a standby refuses changes.
            _isReloadQueued |= ReloadProblem.Length > 0 && _refusal is null;
        }
        else if (_runs.Candidate is null)
        {
            Begin();
        }
    }

    /// <summary>Starts a module that has no run, with a full restart budget.</summary>
    private void Begin()
    {
        _retry.ForgetFailures();
        _retry.Cancel();
        if (_refusal is { } refusal)
        {
            GiveUp(ModuleState.Failed, refusal);
        }
        else if (_runs.IsAnyStopping)
        {
            TransitionTo(ModuleState.Starting, AwaitsExit);
        }
        else
        {
            Start("");
        }
    }

    private void Start(string reason)
    {
        TransitionTo(ModuleState.Starting, reason);
        Load();
    }

    private void Load(bool isAttached = false)
    {
        _retry.Cancel();
        if (_suspension.IsActive)
        {
            return; // The state 'starting' causes the load when the module is resumed.
        }

        _isReloadQueued = false; // It loads what is on disk now.

        // The predecessor of a warm run is on the active manager.
        var hasPredecessor = Role == ModuleRole.Warm || (Role == ModuleRole.Active && _runs.MayAnyAct);
        _effects.Add(new ModuleEffect.StartRun(_runs.AddCandidate(), Role, hasPredecessor, isAttached));
    }

    private void OnRefused(string reason)
    {
        _attach.Cancel();
        _retry.Cancel();
        _refusal = reason;
        _isReloadQueued = false;
        _effects.Add(new ModuleEffect.LoadFailed(ModuleEffect.LoadFailed.AnyRun, reason));
        if (_runs.Current is not null)
        {
            ReloadProblem = reason; // The running code is still the version that was trusted.
        }
        else if (Role != ModuleRole.None && _runs.Candidate is null)
        {
            GiveUp(ModuleState.Failed, reason);
        }
    }

    private void OnReload()
    {
        _refusal = null;
        _attach.Cancel();
        _retry.ForgetFailedReloads();
        _probation.IsRetrying = false;
        _isReloadQueued = Role != ModuleRole.None;
        if (!_isReloadQueued)
        {
            var reason = IsHostStopping ? ModuleInbox.Closed : "the module is disabled";
            _effects.Add(new ModuleEffect.LoadFailed(ModuleEffect.LoadFailed.AnyRun, reason));
        }
    }

    private void OnLoaded(int run)
    {
        ReloadProblem = "";
        if (!_probation.IsRetrying || Role == ModuleRole.Warm)
        {
            Recover(); // A warm run cannot prove more than that it loads.
        }

        TransitionTo(IsOnStandby ? ModuleState.Warm : ModuleState.Running, "");
        _effects.Add(IsOnStandby ? new ModuleEffect.Hold(run) : new ModuleEffect.Switch(run));
        _runs.PromoteCandidate();
        _effects.Add(new ModuleEffect.LoadDone(run));
    }

    private void Recover()
    {
        BlockedBy = null;
        _retry.Failure = null;
        _probation.IsRetrying = false;
    }

    private void StopAndHoldCalls(string reason)
    {
        ReloadProblem = "";
        TransitionTo(ModuleState.Starting, reason);
        _effects.Add(new ModuleEffect.Withdraw(reason, HoldsCalls: true));
        _runs.Kill(_runs.Candidate, "it is loaded again when its previous run has exited");
        _runs.RetireCurrent(ShutdownReason.Reload);
    }

    private void OnOutdated()
    {
        _runs.SupersedeCurrent();
        _attach.Cancel(); // Commands are waiting, and must not wait for a person.
        if (_runs.Candidate is null)
        {
            Load();
        }
    }

    private void OnNotLoaded(ModuleInput.Failure failure, TimeSpan now)
    {
        if (_runs.IsCurrentSuperseded)
        {
            // It is no fallback, because it would overwrite what its predecessor has stored.
            _runs.Kill(_runs.Current, "its state is outdated");
            _effects.Add(new ModuleEffect.Withdraw(failure.Reason));
        }

        _runs.Kill(failure.Run, failure.Reason);
        _effects.Add(new ModuleEffect.LoadFailed(failure.Run, failure.Reason));
        var isPermanent = failure is ModuleInput.RunUnable or ModuleInput.RunNotStarted { IsPermanent: true };
        ReloadProblem = _runs.Current is null ? "" : failure.Reason;
        if (_runs.Current is not null)
        {
            ReloadProblem += _retry.ArmReload(failure, isPermanent, now);
        }
        else if (_isReloadQueued)
        {
            TransitionTo(ModuleState.Starting, failure.Reason);
        }
        else if (failure.Obstacle is not null)
        {
            Fail(failure, now);
        }
        else if (isPermanent)
        {
            GiveUp(failure is ModuleInput.RunUnable ? ModuleState.Unsupported : ModuleState.Failed, failure.Reason);
        }
        else
        {
            _retry.CountRestart(failure, Role);
            Fail(failure, now);
        }
    }

    /// <summary>The module has no current run any more.</summary>
    private void Fail(ModuleInput.Failure failure, TimeSpan now)
    {
        ReloadProblem = "";
        _probation.NoteFailure(failure.Run, now);
        _retry.CountBlock(BlockedBy, failure.Obstacle);
        BlockedBy = failure.Obstacle;
        _effects.Add(new ModuleEffect.Withdraw(failure.Reason));
        if (BlockedBy is null)
        {
            _retry.CountFailure(now);
        }

        if (_runs.Candidate is not null)
        {
            TransitionTo(ModuleState.Starting, failure.Reason); // A reload is under way: it is the restart.
        }
        else if (BlockedBy is { } obstacle)
        {
            TransitionTo(ModuleState.Backoff, failure.Reason);
            _retry.ArmBlocked(obstacle, now);
        }
        else if (_retry.TryArmRestart())
        {
            TransitionTo(ModuleState.Backoff, failure.Reason);
        }
        else
        {
            TransitionTo(ModuleState.Failed, $"{failure.Reason}; {_retry.WhyGivenUp}");
            _retry.ArmFailed(Reason, hadLoaded: failure is not ModuleInput.RunNotStarted);
        }
    }

    private void GiveUp(ModuleState state, string reason)
    {
        Recover();
        _isReloadQueued = false;
        TransitionTo(state, reason);
        _effects.Add(new ModuleEffect.Withdraw(reason));
        if (state == ModuleState.Failed && _refusal is null)
        {
            _retry.ArmFailed(reason, hadLoaded: false); // Refused files are not retried: the scanner reports their next change.
        }
    }

    private void End(ModuleState state, ShutdownReason cause, string reason)
    {
        // A caller may be waiting for a load that has not finished, or not begun.
        var hasPendingLoad = IsLoading;
        _runs.Kill(_runs.Candidate, "it is no longer needed");
        if (hasPendingLoad)
        {
            _effects.Add(new ModuleEffect.LoadFailed(ModuleEffect.LoadFailed.AnyRun, reason));
        }

        Role = ModuleRole.None;
        ReloadProblem = "";
        Recover();
        _isReloadQueued = false;
        _stateAfterDrain = state;
        _attach.Cancel();
        _retry.Cancel();
        _effects.Add(new ModuleEffect.Withdraw(reason));
        _runs.RetireCurrent(cause);
        TransitionTo(ModuleState.Draining, "");
    }

    private void TransitionTo(ModuleState state, string reason)
    {
        State = state;
        Reason = reason;
    }
}
