namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>
/// One schedule on one manager, as a pure machine. A run is claimed in the cluster before it starts, so no manager starts it again. After
/// the claim the manager confirms that it is still active: a successor reads the record later, and so finds the claim. A claim that does
/// not lead to a run is released, and the run stays due.
/// </summary>
internal sealed class ScheduleMachine
{
    public const string Interrupted = "it was interrupted, because the manager that started it stopped before it stored a result";

    /// <summary>How long the previous manager has to finish its run and to store the result.</summary>
    public static readonly TimeSpan FailoverGrace = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private Phase _phase = Phase.Unloaded;
    private Claim? _claim;
    private DateTimeOffset _retryAt;
    private DateTimeOffset? _waitingSince;
    private bool _isUnsaved;
    private bool _isRequested;
    private bool _isReleasing;
    private bool _isReplaced;

    private enum Phase
    {
        Unloaded,
        Loading,
        Idle,
        Saving,
        Claiming,
        Running,
    }

    /// <summary>Null until it has been loaded.</summary>
    public ScheduleRecord? Record { get; private set; }

    /// <summary>Why the record cannot be read or written, or null. It stays until a run starts or none is due.</summary>
    public string? StoreError { get; private set; }

    /// <summary>When the machine needs its next <see cref="ScheduleInput.Tick"/>, if nothing else happens before.</summary>
    public DateTimeOffset? WakeAt { get; private set; }

    /// <summary>A run is requested or in progress, here or on the previous manager.</summary>
    public bool IsBusy => _isRequested || Record is { IsRunning: true };

    /// <summary>Nothing is lost if the machine is dropped now.</summary>
    public bool IsSettled => _phase is Phase.Unloaded or Phase.Idle && !_isUnsaved && !_isRequested;

    public void Step(ScheduleInput input, ScheduleSettings settings, DateTimeOffset now, ICollection<ScheduleEffect> effects)
    {
        Action? action = input switch
        {
            ScheduleInput.Loaded loaded => () => OnLoaded(loaded.Record, settings, now),
            ScheduleInput.Saved saved when _phase == Phase.Claiming => () => OnClaimed(saved.IsReplaced, settings, effects),
            ScheduleInput.Saved => () => OnSaved(now),
            ScheduleInput.StoreFailed failed => () => OnStoreFailed(failed.Error, now),
            ScheduleInput.Requested => () => _isRequested = true,
            ScheduleInput.Withdrawn => () => _isRequested = false,
            ScheduleInput.NotStarted => () => Release(),
            ScheduleInput.Finished finished => () => OnFinished(finished.Error, now),
            ScheduleInput.Tick => null,
        };
        action?.Invoke();

        WakeAt = _phase is Phase.Unloaded or Phase.Idle ? Advance(settings, now, effects) : null;
    }

    private void OnFinished(string error, DateTimeOffset now)
    {
        _isRequested &= !_claim!.Run.IsManual;
        var seconds = Math.Max(0, (now - Record!.LastStart!.Value).TotalSeconds);
        Change(Record with { IsRunning = false, DurationSeconds = seconds, Error = error });
    }

    private void OnLoaded(ScheduleRecord? stored, ScheduleSettings settings, DateTimeOffset now)
    {
        (Record, _phase) = (stored, Phase.Idle);
        if (stored is null)
        {
            Change(ScheduleRecord.First(settings.Timing?.Rule ?? "", now));
        }
        else if (stored.IsRunning && (now - (_waitingSince ??= now)).Duration() < FailoverGrace)
        {
            (_phase, _retryAt) = (Phase.Unloaded, now + PollInterval);
            return;
        }
        else if (stored.IsRunning)
        {
            Change(stored with { IsRunning = false, DurationSeconds = null, Error = Interrupted });
        }

        _waitingSince = null;
    }

    private void OnClaimed(bool isReplaced, ScheduleSettings settings, ICollection<ScheduleEffect> effects)
    {
        var isWanted = _claim!.Run.IsManual ? _isRequested : settings is { IsPaused: false, Timing: not null };
        _isReplaced = isReplaced;
        if (isReplaced || !isWanted || !settings.IsReady)
        {
            Release();
            return;
        }

        _phase = Phase.Running;
        StoreError = null;
        effects.Add(_claim.Run);
    }

    private void OnSaved(DateTimeOffset now)
    {
        // A replaced manager's record is stale. It cannot load another, so it makes no further claim.
        _phase = _isReplaced ? Phase.Unloaded : Phase.Idle;
        _retryAt = _isReleasing ? now + PollInterval : default;
        _isUnsaved = _isReleasing = _isReplaced = false;
    }

    private void OnStoreFailed(string error, DateTimeOffset now)
    {
        StoreError = error;
        if (_phase == Phase.Claiming)
        {
            Release();
            return;
        }

        _phase = _phase == Phase.Loading ? Phase.Unloaded : Phase.Idle;
        _retryAt = now + RetryDelay;
    }

    private void Release()
    {
        _isReleasing = true;
        Change(_claim!.Before);
    }

    private void Change(ScheduleRecord record)
    {
        Record = record;
        _phase = Phase.Idle;
        _isUnsaved = true;
    }

    /// <returns>When to check again.</returns>
    private DateTimeOffset? Advance(ScheduleSettings settings, DateTimeOffset now, ICollection<ScheduleEffect> effects)
    {
        if (now < _retryAt && _retryAt - now <= RetryDelay)
        {
            return _retryAt;
        }

        _retryAt = default;
        if (_phase == Phase.Unloaded)
        {
            if (settings.IsReady)
            {
                _phase = Phase.Loading;
                effects.Add(new ScheduleEffect.Load());
            }

            return null;
        }

        var record = Record!;
        if (settings.Timing is { } timing && (timing.Rule != record.Rule || timing.IsTooFarAhead(record.Cursor, now)))
        {
            Change(record = record with { Rule = timing.Rule, Cursor = now });
        }

        if (_isUnsaved)
        {
            _phase = Phase.Saving;
            effects.Add(new ScheduleEffect.Save(record));
            return null;
        }

        return settings.IsReady ? ClaimIfDue(record, settings, now, effects) : null;
    }

    private DateTimeOffset? ClaimIfDue(
        ScheduleRecord record, ScheduleSettings settings, DateTimeOffset now, ICollection<ScheduleEffect> effects)
    {
        var next = settings.At(now).NextAfter(record);
        if (!_isRequested && (next is null || next > now))
        {
            StoreError = null;
            return next;
        }

        if (settings.Obstacle is not null)
        {
            return now + PollInterval;
        }

        var due = _isRequested ? now : settings.Timing!.Latest(next!.Value, now);
        _claim = new Claim(new ScheduleEffect.Start(due, record.LastDue, IsManual: _isRequested), record);
        _phase = Phase.Claiming;
        Record = record with { Cursor = _isRequested ? record.Cursor : due, LastDue = due, LastStart = now, IsRunning = true };
        effects.Add(new ScheduleEffect.Save(Record));
        return null;
    }

    /// <param name="Before">The record to go back to if the run does not start.</param>
    private sealed record Claim(ScheduleEffect.Start Run, ScheduleRecord Before);
}
