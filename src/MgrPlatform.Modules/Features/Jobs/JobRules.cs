using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>How requests and steps change a job's record.</summary>
internal static class JobRules
{
    public const int MaxUnfinished = 1000;

    private const double FirstRetrySeconds = 10;
    private const double MaxRetrySeconds = 600;

    /// <exception cref="CommandException">The request is refused.</exception>
    public static JobRecord Apply(JobRequest request, IReadOnlyList<JobRecord> jobs, DateTimeOffset now) => request switch
    {
        JobRequest.Start start => Start(start, jobs, now),
        JobRequest.Pause pause => Pause(FindUnfinished(jobs, pause.Id), now),
        JobRequest.Resume resume => Resume(FindUnfinished(jobs, resume.Id), now),
        JobRequest.Cancel cancel => Cancel(FindCancellable(jobs, cancel), cancel.SkipsCleanup, now),
    };

    /// <param name="job">The current record. An operator may have paused or cancelled the job during the step.</param>
    public static JobRecord Apply(JobStep step, JobRecord job, DateTimeOffset now)
    {
        job = job with { Steps = job.Steps + 1, Updated = now };
        if (step.Result == JobStep.Error)
        {
            var seconds = Math.Min(FirstRetrySeconds * Math.Pow(2, job.Failures), MaxRetrySeconds);
            return job with { Failures = job.Failures + 1, Error = step.Message, NextStep = now.AddSeconds(seconds), Baseline = null };
        }

        if (step.Result == JobStep.ModeChanged && job.Phase == JobRecord.Cancelling)
        {
            step = new JobStep(JobStep.CleanedUp, JobModes.CleanupSkipped); // It would undo changes that were never made.
        }

        var phase = (step.Result, job.Phase) switch
        {
            (JobStep.CleanedUp, _) => JobRecord.Cancelled,
            (JobStep.ModeChanged, _) => JobRecord.Paused,
            (_, JobRecord.Cancelling) => JobRecord.Cancelling,
            (JobStep.Done, _) => JobRecord.Done,
            (JobStep.Failed, _) => JobRecord.Failed,
            (_, JobRecord.Paused) => JobRecord.Paused,
            (JobStep.Blocked, _) => JobRecord.Blocked,
            _ => JobRecord.Running,
        };
        var isFailed = phase == JobRecord.Failed;
        return job with
        {
            Format = isFailed ? JobRecord.FailedFormat : JobRecord.BaseFormat,
            Phase = phase,
            State = step.State ?? job.State,
            Progress = phase == JobRecord.Done ? 1 : step.Progress ?? job.Progress,
            Message = isFailed ? "" : step.Message,
            NextStep = phase == JobRecord.Cancelling ? now : now + step.After,
            Failures = 0,
            Error = !isFailed ? "" : step.Message.Length > 0 ? step.Message : "no reason given",
            Baseline = phase == JobRecord.Running ? NextBaseline(job, step.Progress, now) : null,
        };
    }

    public static CommandException NotFound(string id) =>
        new(Errno.NotFound, $"the module has no job '{ModuleText.Printable(id)}'; 'ceph module job ls' lists the jobs");

    public static JobBaseline? NextBaseline(JobRecord job, double? progress, DateTimeOffset now) =>
        progress is { } value && (job.Baseline is null || value < job.Progress) ? new JobBaseline(now, value) : job.Baseline;

    private static JobRecord Start(JobRequest.Start start, IReadOnlyList<JobRecord> jobs, DateTimeOffset now)
    {
        var number = jobs.Select(static other => other.Number).DefaultIfEmpty().Max() + 1;
        var job = new JobRecord(
            JobRecord.BaseFormat, start.Name, start.Key, start.Title, now, now, now, JobRecord.Running, start.State, number,
            Observed: start.Observed);
        if (jobs.FirstOrDefault(other => !other.IsFinished && other.Name == job.Name && other.Key == job.Key) is { } same)
        {
            throw new CommandException(Errno.Busy, $"the job '{job.Id}' already exists and is {same.Phase}; see 'ceph module job ls'");
        }

        RequireRoom(jobs);
        return job.Title.Length > 0 ? job : job with { Title = job.Id };
    }

    private static void RequireRoom(IReadOnlyList<JobRecord> jobs)
    {
        if (jobs.Count(static job => !job.IsFinished) >= MaxUnfinished)
        {
            throw new CommandException(Errno.Busy, $"the module already has {MaxUnfinished} unfinished jobs; wait for one or cancel one");
        }
    }

    private static JobRecord Pause(JobRecord job, DateTimeOffset now) => job.Phase == JobRecord.Cancelling
        ? throw new CommandException(Errno.Busy, $"the job '{job.Id}' is being cancelled; cancel it with --force to skip its clean-up")
        : job with { Phase = JobRecord.Paused, Updated = now, Baseline = null };

    /// <summary>A job that already waits for a slot keeps its place in the queue.</summary>
    private static JobRecord Resume(JobRecord job, DateTimeOffset now) => job with
    {
        Phase = job.Phase == JobRecord.Paused ? JobRecord.Running : job.Phase,
        Updated = now,
        NextStep = job.IsActive && job.NextStep < now ? job.NextStep : now,
    };

    private static JobRecord Cancel(JobRecord job, bool skipsCleanup, DateTimeOffset now) => job with
    {
        Format = JobRecord.BaseFormat,
        Phase = skipsCleanup ? JobRecord.Cancelled : JobRecord.Cancelling,
        Message = skipsCleanup ? "its clean-up was skipped" : "",
        Updated = now,
        NextStep = now,
        Failures = 0,
        Error = "",
        Baseline = null,
    };

    /// <summary>Cancelling a failed job is how an operator cleans up after it and dismisses it.</summary>
    private static JobRecord FindCancellable(IReadOnlyList<JobRecord> jobs, JobRequest.Cancel cancel)
    {
        if (jobs.FirstOrDefault(job => job.Phase == JobRecord.Failed && job.Id == cancel.Id) is not { } failed)
        {
            return FindUnfinished(jobs, cancel.Id);
        }

        if (!cancel.SkipsCleanup)
        {
            RequireRoom(jobs);
        }

        return failed;
    }

    private static JobRecord FindUnfinished(IReadOnlyList<JobRecord> jobs, string id)
    {
        var job = jobs.FirstOrDefault(job => job.Id == id) ?? throw NotFound(id);
        var state = job.Phase == JobRecord.Failed ? "has failed; to retry it, start it again" : $"is already {job.Phase}";
        return job.IsFinished ? throw new CommandException(Errno.Invalid, $"the job '{id}' {state}") : job;
    }
}
