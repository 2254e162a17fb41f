namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>What passes between the host and one call of a step or clean-up while it runs. None of it is stored. Thread-safe.</summary>
/// <param name="id">The protocol's <c>step_id</c>.</param>
/// <param name="job">The record with which the call has started.</param>
internal sealed class RunningStep(long id, string module, JobRecord job)
{
    private readonly Lock _lock = new();
    private Action? _notify;
    private volatile bool _isCancelled;
    private volatile JobRecord? _reported;

    public long Id => id;

    public string Module => module;

    public JobRecord Job => job;

    public bool IsCancelled => _isCancelled;

    public bool HasReported => _reported is not null;

    public double? Progress => _reported?.Progress;

    /// <summary>Called once the request is sent, because the notification must not precede it.</summary>
    public void OnCancelled(Action notify)
    {
        lock (_lock)
        {
            _notify = notify;
            if (!_isCancelled)
            {
                return;
            }
        }

        notify();
    }

    public void Cancel()
    {
        Action? notify;
        lock (_lock)
        {
            (_isCancelled, notify) = (true, _notify);
        }

        notify?.Invoke();
    }

    /// <param name="progress">Null keeps the progress. The same applies to <paramref name="message"/>.</param>
    public void Report(double? progress, string? message, DateTimeOffset now)
    {
        lock (_lock)
        {
            var last = _reported ?? job;
            _reported = last with
            {
                Progress = progress ?? last.Progress,
                Message = message ?? last.Message,
                Updated = now,
                Baseline = JobRules.NextBaseline(last, progress, now),
            };
        }
    }

    /// <summary>The job's current record with the last report, for display.</summary>
    public JobRecord AddReportTo(JobRecord current) => _reported is not { } report ? current : current with
    {
        Progress = report.Progress,
        Message = report.Message,
        Updated = report.Updated > current.Updated ? report.Updated : current.Updated,
        Baseline = current.Phase == JobRecord.Running ? report.Baseline : null,
    };
}
