using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.Modules.Control.Lifecycle.Machine;

/// <summary>The part of <see cref="ModuleMachine"/> that decides whether and when a failed run or load is retried.</summary>
internal sealed class RetryTimer(RestartBudget budget, List<ModuleEffect> effects)
{
    private readonly RecentFailures _failures = new(budget.Window);
    private readonly RecentFailures _blocks = new(budget.Window);
    private int _failedReloads;
    private int _suspectedBlocks;
    private int _attemptsWhileFailed;
    private int _lastNumber;
    private bool _isArmed;

    public string WhyGivenUp => _failures.Count > budget.Restarts
        ? $"{_failures.Count} failures in {budget.Window.TotalMinutes:0} minutes, so it is retried only from time to time"
        : "it is retried from time to time";

    /// <summary>Why the module is failed. It stays set during the later attempts, until one of them works.</summary>
    public string? Failure { get; set; }

    /// <summary>Whether the run that last caused a <see cref="Failure"/> had loaded before it failed.</summary>
    public bool HadLoaded { get; private set; }

    /// <summary>The attempts that only a suspected obstacle excuses would have spent the restart budget.</summary>
    public bool HasTooManySuspectedBlocks => _suspectedBlocks > budget.Restarts;

    /// <summary>How many runs have ended in failure over the module's lifetime.</summary>
    public int Restarts { get; private set; }

    /// <summary>Why the last of these runs ended.</summary>
    public string RestartReason { get; private set; } = "";

    public void CountRestart(ModuleInput.Failure failure, ModuleRole role)
    {
        RestartReason = failure.Reason;
        Restarts += role == ModuleRole.ServesStandby ? 0 : 1; // Health is about the active code.
    }

    /// <summary>Counts consecutive failures with a suspected obstacle.</summary>
    public void CountBlock(Obstacle? previous, Obstacle? current) =>
        _suspectedBlocks = current is { IsSuspected: true } && current == previous ? _suspectedBlocks + 1 : 1;

    public void ForgetFailures()
    {
        Failure = null;
        _attemptsWhileFailed = 0;
        _suspectedBlocks = 0;
        _failures.Clear();
        _blocks.Clear();
    }

    public void ForgetFailedReloads() => _failedReloads = 0;

    public void CountFailure(TimeSpan now) => _failures.Add(now);

    /// <returns>False if the restart budget is spent.</returns>
    public bool TryArmRestart()
    {
        var isArmed = Failure is null && TryArm(_failures.Count);
        _attemptsWhileFailed = isArmed ? 0 : _attemptsWhileFailed;
        return isArmed;
    }

    /// <summary>The host cannot recognize every obstacle, such as a nearly full disk, so a failed module is always retried.</summary>
    public void ArmFailed(string reason, bool hadLoaded)
    {
        (Failure, HadLoaded) = (reason, hadLoaded);
        Arm(budget.DelayBeforeAttempt(++_attemptsWhileFailed));
    }

    /// <summary>New code that crashes while it loads has its own budget, because the old code that still runs is not at fault.</summary>
    /// <returns>The text that follows the failure's reason.</returns>
    public string ArmReload(ModuleInput.Failure failure, bool isPermanent, TimeSpan now)
    {
        if (failure.Obstacle is { } obstacle)
        {
            ArmBlocked(obstacle, now);
            var cause = failure.Reason.Contains(obstacle.Text, StringComparison.Ordinal) ? "" : $", because {obstacle.Text}";
            return $"; the reload is retried automatically{cause}";
        }

        if (!isPermanent)
        {
            TryArm(++_failedReloads);
        }

        return "";
    }

    public void ArmBlocked(Obstacle obstacle, TimeSpan now)
    {
        _blocks.Add(now);
        var delay = budget.DelayAfter(_blocks.Count);
        var limit = obstacle.IsDisk ? budget.BlockedDelay : budget.OutageDelay;
        Arm(delay < limit ? delay : limit);
    }

    public void Cancel() => _isArmed = false;

    /// <summary>The driver cancels no timer, so an earlier one can still elapse.</summary>
    public bool IsArmed(int number) => _isArmed && number == _lastNumber;

    private bool TryArm(int failures)
    {
        Cancel();
        if (failures <= budget.Restarts)
        {
            Arm(budget.DelayAfter(failures));
        }

        return _isArmed;
    }

    private void Arm(TimeSpan delay)
    {
        _isArmed = true;
        effects.Add(new ModuleEffect.ArmBackoff(++_lastNumber, delay));
    }
}
