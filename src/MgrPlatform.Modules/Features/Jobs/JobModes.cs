namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>A module's mode at one moment.</summary>
/// <param name="HeldBack">How many of its changes observe mode has held back so far.</param>
internal readonly record struct ModeReading(bool IsObserved, long HeldBack);

/// <summary>Keeps real and observed work apart: a job makes steps only in the mode in which it started.</summary>
internal static class JobModes
{
    public const string CannotAct = "it ran in observe mode, so it cannot make real changes; cancel it and start it again";
    public const string CleanupSkipped = "its clean-up was skipped, because it ran in observe mode";

    /// <summary>The job may have changed the cluster, so a step or clean-up without effect would falsify its state.</summary>
    public static bool MustWait(JobRecord job, bool isObserved) => isObserved && !job.Observed;

    /// <param name="call">Calls the step or the clean-up.</param>
    /// <returns>The result to store, or null if the call must be repeated.</returns>
    public static async Task<JobStep?> CallAsync(JobRecord job, Func<ModeReading> readMode, Func<Task<JobStep?>> call)
    {
        var before = readMode();
        if (job.Observed && !before.IsObserved)
        {
            return new JobStep(JobStep.ModeChanged, CannotAct);
        }

        if (MustWait(job, before.IsObserved) || await call() is not { } step)
        {
            return null;
        }

        // The mode may have changed during the call, even twice.
        return job.Observed || readMode() == before ? step : null;
    }
}
