using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Features.Jobs;

/// <param name="Now">The time by which steps are due.</param>
/// <param name="Clock">A monotonic time, for retries.</param>
/// <param name="CanRun">The module runs, and the statistics are complete.</param>
/// <param name="Concurrency">The limit of each kind of job that declares one.</param>
/// <param name="IsObserved">The module is in observe mode.</param>
internal readonly record struct JobContext(
    DateTimeOffset Now, TimeSpan Clock, bool CanRun, IReadOnlyDictionary<string, int> Concurrency, bool IsObserved = false);

/// <summary>
/// The jobs of one module, as a pure state machine. It has at most one store operation in progress, and one call for each ID. A call
/// starts only after the job's previous result was stored and the monitors have confirmed that this manager is active.
/// </summary>
internal sealed class JobMachine
{
    /// <summary>It applies to failed jobs and to the other finished ones separately, so that no success displaces a failure.</summary>
    public const int MaxFinished = 100;

    public static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private const int MaxRequests = 64;

    private readonly Queue<JobRequest> _requests = [];
    private readonly OrderedDictionary<string, JobRecord> _jobs = new(StringComparer.Ordinal);

    /// <summary>By ID. A call keeps its slot until its result is stored.</summary>
    private readonly OrderedDictionary<string, Call> _calls = new(StringComparer.Ordinal);
    private JobEffect.StoreOperation? _operation;
    private JobRequest? _savingRequest;
    private TimeSpan _retryStoreAt;
    private TimeSpan _retryCallsAt;

    /// <summary>As they are stored, oldest first.</summary>
    public IReadOnlyList<JobRecord> Jobs => _jobs.Values;

    public bool IsLoaded { get; private set; }

    /// <summary>Why the store cannot be used at the moment, or null.</summary>
    public string? StoreError { get; private set; }

    /// <summary>The store is in use, or something waits to be stored.</summary>
    public bool IsStoring => _operation is not null || _requests.Count > 0 || HasUnsavedStep;

    /// <summary>Nothing is in progress or waits to be stored.</summary>
    public bool IsSettled => !IsStoring && _calls.Count == 0;

    private bool HasUnsavedStep => _calls.Values.Any(static call => call.Result is not null);

    public JobRecord? Find(string id) => _jobs.GetValueOrDefault(id);

    /// <summary>The record with which a call has started that is in progress or not stored yet.</summary>
    public JobRecord? FindCalled(string id) => _calls.GetValueOrDefault(id)?.Job;

    /// <summary>It omits the jobs that are due and wait for a slot, because only the end of a call can start them.</summary>
    public DateTimeOffset? NextDue(JobContext context)
    {
        var slots = CountSlots(context);
        return Runnable(context)
            .Where(job => !job.IsDue(context.Now) || slots.HasRoomFor(job))
            .Min(static job => (DateTimeOffset?)job.NextStep);
    }

    public JobSlots CountSlots(JobContext context) => new(context.Concurrency, _calls.Values.Select(static call => call.Job));

    public void Step(JobInput input, JobContext context, List<JobEffect> effects)
    {
        Action? action = input switch
        {
            JobInput.Requested requested => () => Enqueue(requested.Request, effects),
            JobInput.Outdated => () => IsLoaded = false,
            JobInput.Loaded loaded => () => Load(loaded.Jobs),
            JobInput.StoreSucceeded => () => CompleteOperation(context, effects),
            JobInput.StoreFailed failed => () => FailOperation(failed.Error, context, effects),
            JobInput.CallEnded { Step: { } step } ended => () => _calls[ended.Id].Result = step,
            JobInput.CallEnded ended => () => RetryCallLater(ended.Id, context),
            JobInput.Tick => null,
        };
        action?.Invoke();

        NotifyCancelledSteps(effects);
        if (_operation is null && (context.Clock >= _retryStoreAt || _requests.Count > 0) && NextOperation(context, effects) is { } next)
        {
            _operation = next;
            effects.Add(next);
        }
    }

    private void Enqueue(JobRequest request, List<JobEffect> effects)
    {
        if (_requests.Count >= MaxRequests)
        {
            var refusal = CommandResult.Failure(Errno.TryAgain, "too many changes to jobs are waiting to be stored; try again");
            effects.Add(new JobEffect.Reply(request, refusal));
        }
        else
        {
            _requests.Enqueue(request);
        }
    }

    private void RetryCallLater(string id, JobContext context)
    {
        _calls.Remove(id);
        _retryCallsAt = context.Clock + RetryDelay;
    }

    private void Load(IReadOnlyList<JobRecord> jobs)
    {
        _jobs.Clear();
        foreach (var job in jobs.OrderBy(static job => job.Number))
        {
            _jobs.Add(job.Id, job);
        }

        IsLoaded = true;
        _operation = null;
        StoreError = HasUnsavedStep ? StoreError : null; // Monitors may serve reads and still refuse the write.
    }

    private void CompleteOperation(JobContext context, List<JobEffect> effects)
    {
        switch (_operation)
        {
            case JobEffect.Save { Job: var saved }:
                if (Find(saved.Id)?.Number != saved.Number)
                {
                    _jobs.Remove(saved.Id); // It replaces a finished job, and belongs at the end.
                }

                _jobs[saved.Id] = saved;
                break;
            case JobEffect.Remove { Job: var removed }:
                _jobs.Remove(removed.Id);
                break;
            case JobEffect.Confirm:
                StartCalls(context, effects);
                break;
            default:
                break;
        }

        StoreError = null;
        EndOperation(CommandResult.Done, effects);
    }

    /// <summary>Clean-ups come first, so that a cancellation does not wait for the whole queue.</summary>
    private void StartCalls(JobContext context, List<JobEffect> effects)
    {
        var slots = CountSlots(context);
        var queue = FindStartable(context).OrderBy(static job => job.Phase != JobRecord.Cancelling).ThenBy(static job => job.NextStep);
        foreach (var job in queue.ToList().Where(slots.HasRoomFor))
        {
            slots.Take(job);
            _calls[job.Id] = new Call(job);
            effects.Add(new JobEffect.Call(job));
        }
    }

    /// <summary>It follows the stored records, because a step must not give up for a cancellation that may still be lost.</summary>
    private void NotifyCancelledSteps(List<JobEffect> effects)
    {
        foreach (var (id, call) in _calls)
        {
            var isCancelled = Find(id) is not { } job || job.Number != call.Job.Number || job.Phase == JobRecord.Cancelled
                || (job.Phase == JobRecord.Cancelling && call.Job.Phase != JobRecord.Cancelling);
            if (isCancelled && call is { IsNotified: false, Result: null })
            {
                call.IsNotified = true;
                effects.Add(new JobEffect.NotifyCancelled(id));
            }
        }
    }

    private void FailOperation(CommandResult error, JobContext context, List<JobEffect> effects)
    {
        IsLoaded = false; // Only a new read shows whether a write was committed.
        StoreError = error.Status;
        _retryStoreAt = context.Clock + RetryDelay;
        EndOperation(error, effects);
        while (_requests.TryDequeue(out var request))
        {
            effects.Add(new JobEffect.Reply(request, error));
        }
    }

    private void EndOperation(CommandResult result, List<JobEffect> effects)
    {
        if (_savingRequest is { } request)
        {
            effects.Add(new JobEffect.Reply(request, result));
        }

        _savingRequest = null;
        _operation = null;
    }

    private JobEffect.StoreOperation? NextOperation(JobContext context, List<JobEffect> effects)
    {
        if (!IsLoaded)
        {
            return new JobEffect.Load();
        }

        ReleaseStoredCalls();
        if ((FindSurplus(isFailed: false) ?? FindSurplus(isFailed: true)) is { } surplus)
        {
            return new JobEffect.Remove(surplus);
        }

        // Requests come first, so that an operator can cancel a job whose result the monitors refuse.
        if ((TakeRequest(context.Now, effects) ?? ApplyUnsavedStep(context.Now)) is { } changed)
        {
            return new JobEffect.Save(changed);
        }

        return FindStartable(context).Any() ? new JobEffect.Confirm() : null;
    }

    private JobRecord? FindSurplus(bool isFailed)
    {
        var finished = Jobs.Where(job => job.IsFinished && job.Phase == JobRecord.Failed == isFailed).ToList();

        // The highest number must stay, so that it is not used again.
        return finished.Count > MaxFinished ? finished.SkipLast(1).MinBy(static job => job.Updated) : null;
    }

    private JobRecord? TakeRequest(DateTimeOffset now, List<JobEffect> effects)
    {
        while (_requests.TryDequeue(out var request))
        {
            try
            {
                var job = JobRules.Apply(request, Jobs, now);
                _savingRequest = request;
                return job;
            }
            catch (CommandException error)
            {
                effects.Add(new JobEffect.Reply(request, CommandResult.Failure(error.Errno, error.Message)));
            }
        }

        return null;
    }

    /// <summary>Frees the slots of the calls whose result is stored, or whose job was cancelled by force.</summary>
    private void ReleaseStoredCalls()
    {
        foreach (var call in _calls.Values.Where(static call => call.Result is not null).ToList())
        {
            if (Find(call.Job.Id) is not { IsFinished: false } job || !job.IsAtStepOf(call.Job))
            {
                _calls.Remove(call.Job.Id);
                StoreError = HasUnsavedStep ? StoreError : null;
            }
        }
    }

    private JobRecord? ApplyUnsavedStep(DateTimeOffset now) =>
        _calls.Values.FirstOrDefault(static call => call.Result is not null) is { Result: { } step } ended
            ? JobRules.Apply(step, _jobs[ended.Job.Id], now)
            : null;

    private IEnumerable<JobRecord> Runnable(JobContext context) =>
        Jobs.Where(job => job.IsActive && !JobModes.MustWait(job, context.IsObserved) && !_calls.ContainsKey(job.Id));

    private IEnumerable<JobRecord> FindStartable(JobContext context)
    {
        var slots = CountSlots(context);
        return context.CanRun && context.Clock >= _retryCallsAt
            ? Runnable(context).Where(job => job.IsDue(context.Now) && slots.HasRoomFor(job))
            : [];
    }

    private sealed class Call(JobRecord job)
    {
        public JobRecord Job => job;

        /// <summary>Null until the call has ended.</summary>
        public JobStep? Result { get; set; }

        public bool IsNotified { get; set; }
    }
}
