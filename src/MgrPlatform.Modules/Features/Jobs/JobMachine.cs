using System.Collections.Immutable;
using MgrPlatform.Commands;

namespace MgrPlatform.Modules.Features.Jobs;

/// <param name="Now">The time by which steps are due.</param>
/// <param name="Clock">A monotonic time, for retries.</param>
/// <param name="CanRun">The module runs, and the statistics are complete.</param>
/// <param name="IsObserved">The module is in observe mode.</param>
internal readonly record struct JobContext(DateTimeOffset Now, TimeSpan Clock, bool CanRun, bool IsObserved = false);

/// <summary>
/// The jobs of one module, as a pure state machine. It has one store operation and one call in progress at most. A call starts only
/// after the previous result was stored and the monitors have confirmed that this manager is active.
/// </summary>
internal sealed class JobMachine
{
    public const int MaxFinished = 16;

    public static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private const int MaxRequests = 64;

    private readonly Queue<JobRequest> _requests = [];
    private JobEffect? _operation;
    private JobRequest? _savingRequest;
    private JobRecord? _called;
    private JobStep? _unsavedStep;
    private TimeSpan _retryAt;

    /// <summary>As they are stored, oldest first.</summary>
    public ImmutableList<JobRecord> Jobs { get; private set; } = [];

    public bool IsLoaded { get; private set; }

    /// <summary>Why the store cannot be used at the moment, or null.</summary>
    public string? StoreError { get; private set; }

    /// <summary>Nothing is in progress or waits to be stored.</summary>
    public bool IsSettled => _operation is null && _called is null && _requests.Count == 0;

    public DateTimeOffset? NextDue(bool isObserved) => Runnable(isObserved).Min(static job => (DateTimeOffset?)job.NextStep);

    public void Step(JobInput input, JobContext context, List<JobEffect> effects)
    {
        switch (input)
        {
            case JobInput.Requested requested when _requests.Count >= MaxRequests:
                var refusal = CommandResult.Failure(Errno.TryAgain, "too many changes to jobs are waiting to be stored; try again");
                effects.Add(new JobEffect.Reply(requested.Request, refusal));
                break;
            case JobInput.Requested requested:
                _requests.Enqueue(requested.Request);
                break;
            case JobInput.Outdated:
                IsLoaded = false;
                break;
            case JobInput.Loaded loaded:
                Jobs = [.. loaded.Jobs.OrderBy(static job => job.Number)];
                IsLoaded = true;
                _operation = null;
                StoreError = _unsavedStep is null ? null : StoreError; // Monitors may serve reads and still refuse the write.
                break;
            case JobInput.StoreSucceeded:
                CompleteOperation(context, effects);
                break;
            case JobInput.StoreFailed failed:
                FailOperation(failed.Error, context, effects);
                break;
            case JobInput.CallEnded { Step: { } step }:
                _unsavedStep = step;
                break;
            case JobInput.CallEnded:
                _called = null;
                _retryAt = context.Clock + RetryDelay;
                break;
            default:
                break;
        }

        if (_operation is null && (context.Clock >= _retryAt || _requests.Count > 0) && NextOperation(context, effects) is { } next)
        {
            _operation = next;
            effects.Add(next);
        }
    }

    private void CompleteOperation(JobContext context, List<JobEffect> effects)
    {
        switch (_operation)
        {
            case JobEffect.Save { Job: var saved }:
                Jobs = [.. Jobs.Where(job => job.Id != saved.Id).Append(saved).OrderBy(static job => job.Number)];
                break;
            case JobEffect.Remove { Job: var removed }:
                Jobs = Jobs.RemoveAll(job => job.Id == removed.Id);
                break;
            case JobEffect.Confirm when FindDue(context) is { } due:
                _called = due;
                effects.Add(new JobEffect.Call(due));
                break;
            default:
                break;
        }

        StoreError = null;
        EndOperation(CommandResult.Done, effects);
    }

    private void FailOperation(CommandResult error, JobContext context, List<JobEffect> effects)
    {
        IsLoaded = false; // Only a new read shows whether a write was committed.
        StoreError = error.Status;
        _retryAt = context.Clock + RetryDelay;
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

    private JobEffect? NextOperation(JobContext context, List<JobEffect> effects)
    {
        if (!IsLoaded)
        {
            return new JobEffect.Load();
        }

        var finished = Jobs.FindAll(static job => job.IsFinished);
        if (finished.Count > MaxFinished)
        {
            // The highest number must stay, so that it is not used again.
            return new JobEffect.Remove(finished.SkipLast(1).MinBy(static job => job.Updated)!);
        }

        // Requests come first, so that an operator can cancel a job whose result the monitors refuse.
        if ((TakeRequest(context.Now, effects) ?? ApplyUnsavedStep(context.Now)) is { } changed)
        {
            return new JobEffect.Save(changed);
        }

        return FindDue(context) is null ? null : new JobEffect.Confirm();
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

    private JobRecord? ApplyUnsavedStep(DateTimeOffset now)
    {
        if (_unsavedStep is not { } step || _called is not { } called)
        {
            return null;
        }

        var current = Jobs.Find(job => job.Id == called.Id);
        if (current is { IsFinished: false } && current.Number == called.Number && current.Steps == called.Steps)
        {
            return JobRules.Apply(step, current, now);
        }

        // It is stored, or the job was cancelled by force.
        _unsavedStep = null;
        _called = null;
        StoreError = null;
        return null;
    }

    private IEnumerable<JobRecord> Runnable(bool isObserved) => Jobs.Where(job => job.IsActive && !JobModes.MustWait(job, isObserved));

    /// <summary>A job that was updated in the future is due too, because the clock was set back.</summary>
    private JobRecord? FindDue(JobContext context) => context.CanRun && _called is null
        ? Runnable(context.IsObserved).Where(job => job.NextStep <= context.Now || job.Updated > context.Now)
            .MinBy(static job => job.NextStep)
        : null;
}
