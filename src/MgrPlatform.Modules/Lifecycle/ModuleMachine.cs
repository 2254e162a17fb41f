using MgrPlatform.Modules.Settings;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Lifecycle;

/// <summary>
/// A module's lifecycle as a pure state machine from inputs to effects. It owns no process, timer or clock. A reload starts the new run
/// while the old one still runs, and switches only when the new one is ready. The new run acts only after the old run has exited, whatever
/// the reason for that was. It is loaded once more if its state is outdated by then.
/// </summary>
public sealed class ModuleMachine(RestartBudget budget)
{
    private const string AwaitsAttach = "waiting for a runner to be started by hand ('module attach')";

    private readonly RecentFailures _failures = new(budget.Window);
    private int _lastRun;
    private int? _candidate;   // Coming up.
    private int? _current;     // The active run.
    private readonly HashSet<int> _leaving = []; // Runs that are draining or being killed, and have not exited yet.
    private int? _serving;     // The last run whose serve was started.
    private int? _outdated;    // The last run that must not serve.
    private int _lastBackoff;
    private bool _reloadAgain; // A reload was asked for when none could begin.
    private bool _attachNext;  // An attach was requested while another run was starting or stopping.
    private int? _attachedRun; // The last run that was to be started by hand.
    private string? _attachLine;
    private bool _wanted;
    private bool _isHeld;      // The module is loaded on a standby, where it handles no commands and does not serve.
    private bool _stopping;
    private string? _refusal;

    public ModuleState State { get; private set; } = ModuleState.Discovered;

    /// <summary>Why the module is where it is; empty when all is well.</summary>
    public string Reason { get; private set; } = "";

    /// <summary>Why the newest code on disk does not run while older code does; empty when it does.</summary>
    public string ReloadProblem { get; private set; } = "";

    /// <summary>How many runs have ended in failure over the module's lifetime.</summary>
    public int Restarts { get; private set; }

    /// <summary>Why the last of these runs ended.</summary>
    public string RestartReason { get; private set; } = "";

    public int? CurrentRun => _current;

    /// <summary>Enabled, but not started because the host is a standby.</summary>
    public bool IsHeld => _isHeld;

    /// <summary>Held, and its runs serve as a standby's.</summary>
    public bool ServesStandby { get; private set; }

    /// <summary>The newest run that was started; a reload that is asked for now gets a higher number.</summary>
    public int LastRun => _lastRun;

    /// <summary>An attach was requested, and its run is not ready yet.</summary>
    public bool IsAttaching => _attachNext || IsCandidateAttached;

    /// <summary>The command line that starts the awaited run; null while the host is not listening for one.</summary>
    public string? AttachLine => IsCandidateAttached ? _attachLine : null;

    /// <summary>Why no run can start for now, although the module is not at fault; empty otherwise.</summary>
    public string BlockedBy { get; private set; } = "";

    private bool IsCandidateAttached => _candidate is not null && _candidate == _attachedRun;

    public void Step(ModuleInput input, TimeSpan now, ICollection<ModuleEffect> effects)
    {
        switch (input)
        {
            case ModuleInput.Enabled when ServesStandby:
                End(ModuleState.Starting, ShutdownReason.Failover, effects);
                Begin(effects);
                break;
            case ModuleInput.Enabled when _isHeld:
                Release(effects);
                break;
            case ModuleInput.Enabled when !_stopping && !_wanted:
                _wanted = true;
                Begin(effects);
                break;
            case ModuleInput.Warmed or ModuleInput.StandbyServed when !_stopping && !_wanted:
                ServesStandby = input is ModuleInput.StandbyServed;
                _wanted = _isHeld = true;
                Begin(effects);
                break;
            case ModuleInput.Disabled when _wanted || State == ModuleState.Discovered:
                _wanted = false;
                End(ModuleState.Disabled, ShutdownReason.Disable, effects);
                break;
            case ModuleInput.Stop stop when !_stopping:
                _stopping = true;
                _wanted = false;
                End(ModuleState.Stopped, stop.IsFailover ? ShutdownReason.Failover : ShutdownReason.Exit, effects);
                break;
            case ModuleInput.Refused refused:
                CancelAttach(effects);
                OnRefused(refused.Reason, effects);
                break;
            case ModuleInput.Reload:
                _refusal = null;
                CancelAttach(effects);
                OnReload(effects);
                break;
            case ModuleInput.Attach when _wanted && _refusal is null && !IsAttaching:
                _attachNext = true;
                ReloadOnceMore(effects);
                break;
            case ModuleInput.AttachReady listening when listening.Run == _candidate:
                _attachLine = listening.CommandLine;
                break;
            case ModuleInput.AttachExpired expired when expired.Run == _candidate:
            case ModuleInput.Detach:
                OnDetach(effects);
                break;
            case ModuleInput.RunBlocked blocked when blocked.Run == _candidate:
                OnNotStarted(blocked.Reason, ModuleState.Backoff, now, effects, isBlocked: true);
                break;
            case ModuleInput.RunReady ready when ready.Run == _candidate:
                OnReady(ready.Run, effects);
                break;
            case ModuleInput.RunOutdated outdated when outdated.Run == _current:
                OnOutdated(effects);
                break;
            case ModuleInput.RunUnable unable when unable.Run == _candidate:
                OnNotStarted(unable.Reason, ModuleState.Unsupported, now, effects);
                break;
            case ModuleInput.RunNotStarted failed when failed.Run == _candidate:
                OnNotStarted(failed.Reason, failed.IsPermanent ? ModuleState.Failed : ModuleState.Backoff, now, effects);
                break;
            case ModuleInput.RunFaulted faulted when faulted.Run == _current:
                KillCurrent(faulted.Reason, effects);
                Fail(faulted.Reason, now, effects);
                break;
            case ModuleInput.RunEnded ended:
                OnEnded(ended, now, effects);
                break;
            case ModuleInput.BackoffElapsed elapsed when State == ModuleState.Backoff && elapsed.Number == _lastBackoff:
                Start(Reason, effects);
                break;
            default:
                break; // The input is from a run that has exited.
        }
    }

    private void Begin(ICollection<ModuleEffect> effects)
    {
        _failures.Clear();
        if (_refusal is { } refusal)
        {
            TransitionTo(ModuleState.Failed, refusal);
            effects.Add(new ModuleEffect.Withdraw(refusal));
        }
        else if (_leaving.Count == 0)
        {
            Start("", effects);
        }
        else
        {
            TransitionTo(ModuleState.Starting, "waiting for its previous run to exit");
        }
    }

    /// <summary>The host is now active. Loads that failed on standby, where that did no harm, are retried.</summary>
    private void Release(ICollection<ModuleEffect> effects)
    {
        _isHeld = false;
        if (_current is { } current)
        {
            BecomeActive(current, effects);
        }
        else if (_candidate is null)
        {
            Begin(effects);
        }
    }

    private void Start(string reason, ICollection<ModuleEffect> effects)
    {
        TransitionTo(ModuleState.Starting, reason);
        StartCandidate(effects);
    }

    private void StartCandidate(ICollection<ModuleEffect> effects)
    {
        _reloadAgain = false; // It loads what is on disk now.
        _candidate = ++_lastRun;
        effects.Add(new ModuleEffect.StartRun(_candidate.Value, ServesStandby));
    }

    private void StartAttached(ICollection<ModuleEffect> effects)
    {
        _attachNext = false;
        _attachLine = null;
        _attachedRun = _candidate = ++_lastRun;
        if (_current is null)
        {
            _failures.Clear();
            TransitionTo(ModuleState.Starting, AwaitsAttach);
        }

        effects.Add(new ModuleEffect.StartRun(_lastRun, ServesStandby, IsAttached: true));
    }

    private void CancelAttach(ICollection<ModuleEffect> effects)
    {
        _attachNext = false;
        if (IsCandidateAttached)
        {
            effects.Add(new ModuleEffect.Kill(_candidate!.Value, "the attach was cancelled"));
            _candidate = null;
        }
    }

    private void OnDetach(ICollection<ModuleEffect> effects)
    {
        var needsRun = IsCandidateAttached && _current is null;
        CancelAttach(effects);
        if (needsRun)
        {
            Begin(effects);
        }
    }

    private void OnRefused(string reason, ICollection<ModuleEffect> effects)
    {
        _refusal = reason;
        _reloadAgain = false;
        effects.Add(new ModuleEffect.LoadFailed(ModuleEffect.LoadFailed.AnyRun, reason));
        if (_current is not null)
        {
            ReloadProblem = reason; // The running code is still the version that was trusted.
        }
        else if (_wanted && _candidate is null)
        {
            TransitionTo(ModuleState.Failed, reason);
            effects.Add(new ModuleEffect.Withdraw(reason));
        }
    }

    private void OnReload(ICollection<ModuleEffect> effects)
    {
        if (!_wanted)
        {
            var reason = _stopping ? "the manager is stopping" : "the module is disabled; enable it with 'mgr module enable'";
            effects.Add(new ModuleEffect.LoadFailed(ModuleEffect.LoadFailed.AnyRun, reason));
        }
        else if (_candidate is not null || _leaving.Count > 0)
        {
            _reloadAgain = true;
        }
        else if (_current is not null)
        {
            StartCandidate(effects);
        }
        else
        {
            Begin(effects);
        }
    }

    private void OnReady(int run, ICollection<ModuleEffect> effects)
    {
        var former = _current;
        _candidate = null;
        _current = run;
        ReloadProblem = BlockedBy = "";
        if (former is { } old)
        {
            _leaving.Add(old);
        }

        if (_isHeld)
        {
            TransitionTo(ModuleState.Warm, "");
            effects.Add(new ModuleEffect.Hold(run));
            StartServe(effects);
        }
        else
        {
            BecomeActive(run, effects);
        }

        if (former is { } retired)
        {
            effects.Add(new ModuleEffect.Retire(retired, ShutdownReason.Reload));
        }

        effects.Add(new ModuleEffect.LoadDone(run));
        ReloadOnceMore(effects);
    }

    private void BecomeActive(int run, ICollection<ModuleEffect> effects)
    {
        TransitionTo(ModuleState.Running, "");
        effects.Add(new ModuleEffect.Switch(run));
        StartServe(effects);
    }

    /// <summary>The previous run holds its ports and locks until it has exited.</summary>
    private void StartServe(ICollection<ModuleEffect> effects)
    {
        if (_current is { } current && (!_isHeld || ServesStandby) && _leaving.Count == 0 && _serving != current)
        {
            _serving = current;
            effects.Add(new ModuleEffect.StartServe(current));
        }
    }

    private void OnOutdated(ICollection<ModuleEffect> effects)
    {
        _outdated = _current;
        CancelAttach(effects); // Commands are waiting, and must not wait for a person.
        if (_candidate is null)
        {
            StartCandidate(effects);
        }
    }

    private void OnNotStarted(string reason, ModuleState otherwise, TimeSpan now, ICollection<ModuleEffect> effects, bool isBlocked = false)
    {
        var run = _candidate!.Value;
        _candidate = null;
        if (_current is not null && _current == _outdated)
        {
            // It is no fallback, because it would overwrite what its predecessor has stored.
            KillCurrent("its state is outdated", effects);
            effects.Add(new ModuleEffect.Withdraw(reason));
        }

        BlockedBy = isBlocked && _current is null ? reason : "";
        effects.Add(new ModuleEffect.Kill(run, reason));
        effects.Add(new ModuleEffect.LoadFailed(run, reason));
        if (_current is not null)
        {
            ReloadProblem = reason;
        }
        else if (_reloadAgain)
        {
            TransitionTo(ModuleState.Starting, reason);
        }
        else if (isBlocked)
        {
            TransitionTo(ModuleState.Backoff, reason);
            effects.Add(new ModuleEffect.Withdraw(reason));
            effects.Add(new ModuleEffect.ArmBackoff(++_lastBackoff, budget.BlockedDelay));
        }
        else if (otherwise == ModuleState.Backoff)
        {
            Fail(reason, now, effects);
        }
        else
        {
            TransitionTo(otherwise, reason);
            effects.Add(new ModuleEffect.Withdraw(reason));
        }

        ReloadOnceMore(effects);
    }

    private void KillCurrent(string reason, ICollection<ModuleEffect> effects)
    {
        _leaving.Add(_current!.Value);
        effects.Add(new ModuleEffect.Kill(_current.Value, reason));
        _current = null;
        ReloadProblem = "";
    }

    private void OnEnded(ModuleInput.RunEnded ended, TimeSpan now, ICollection<ModuleEffect> effects)
    {
        if (_leaving.Remove(ended.Run))
        {
            if (_leaving.Count == 0)
            {
                OnAllGone(effects);
            }
        }
        else if (ended.Run == _current)
        {
            _current = null;
            if (ended.IsBlameless && _candidate is null)
            {
                effects.Add(new ModuleEffect.Withdraw(ended.Reason));
                Start(ended.Reason, effects); // Immediately, and without using its restart budget.
            }
            else
            {
                Fail(ended.Reason, now, effects);
            }
        }
        else if (ended.Run == _candidate)
        {
            OnNotStarted(ended.Reason, ModuleState.Backoff, now, effects); // Its exit was reported before its readiness.
        }
    }

    private void OnAllGone(ICollection<ModuleEffect> effects)
    {
        if (State == ModuleState.Draining)
        {
            TransitionTo(_stopping ? ModuleState.Stopped : ModuleState.Disabled, "");
        }
        else if (State == ModuleState.Starting && _candidate is null)
        {
            Start("", effects);
        }
        else
        {
            StartServe(effects);
            ReloadOnceMore(effects);
        }
    }

    /// <summary>Starts what had to wait. A reload goes before an attach, so that it never waits for a person.</summary>
    private void ReloadOnceMore(ICollection<ModuleEffect> effects)
    {
        if (_candidate is not null || _leaving.Count > 0)
        {
            return;
        }

        if (_reloadAgain)
        {
            OnReload(effects);
        }
        else if (_attachNext)
        {
            StartAttached(effects);
        }
    }

    private void Fail(string reason, TimeSpan now, ICollection<ModuleEffect> effects)
    {
        RestartReason = reason;
        Restarts += ServesStandby ? 0 : 1; // Health is about the active code.
        ReloadProblem = ""; // No older code runs any more.
        _failures.Add(now);
        effects.Add(new ModuleEffect.Withdraw(reason));
        if (_candidate is not null)
        {
            TransitionTo(ModuleState.Starting, reason); // A reload is under way: it is the restart.
        }
        else if (_failures.Count > budget.Restarts)
        {
            TransitionTo(
                ModuleState.Failed,
                $"{reason}; {_failures.Count} failures in {budget.Window.TotalMinutes:0} minutes, "
                    + "so it stays down until it is changed or reloaded ('ceph module reload')");
        }
        else
        {
            TransitionTo(ModuleState.Backoff, reason);
            effects.Add(new ModuleEffect.ArmBackoff(++_lastBackoff, budget.DelayAfter(_failures.Count)));
        }
    }

    private void End(ModuleState state, ShutdownReason cause, ICollection<ModuleEffect> effects)
    {
        var reason = (_stopping, _wanted) switch
        {
            (true, _) => "the manager is stopping",
            (_, true) => "the manager is becoming active",
            _ => "the module is disabled",
        };
        _isHeld = ServesStandby = _attachNext = false;
        if (_candidate is { } candidate)
        {
            _candidate = null;
            effects.Add(new ModuleEffect.Kill(candidate, "it is no longer needed"));
            _reloadAgain = true; // A caller may be waiting for this reload.
        }

        if (_reloadAgain)
        {
            _reloadAgain = false;
            effects.Add(new ModuleEffect.LoadFailed(ModuleEffect.LoadFailed.AnyRun, reason));
        }

        ReloadProblem = BlockedBy = "";
        effects.Add(new ModuleEffect.Withdraw(reason));
        if (_current is { } current)
        {
            // Also while its predecessor drains: that one expects a successor, so only this run can undo the module's changes.
            effects.Add(new ModuleEffect.Retire(current, cause));
            _leaving.Add(current);
            _current = null;
        }

        TransitionTo(_leaving.Count == 0 ? state : ModuleState.Draining, "");
    }

    private void TransitionTo(ModuleState state, string reason)
    {
        State = state;
        Reason = reason;
    }
}
