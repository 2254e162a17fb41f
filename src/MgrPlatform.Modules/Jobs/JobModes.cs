namespace MgrPlatform.Modules.Jobs;

/// <summary>A module's mode at one moment.</summary>
/// <param name="HeldBack">How many of its changes observe mode has held back so far.</param>
internal readonly record struct ModeReading(bool IsObserved, long HeldBack);

/// <summary>Keeps real and observed work apart: a job makes steps only in the mode in which it started.</summary>
internal static class JobModes
{
    private const string ModeChangedMessage =
        "its changes in observe mode were not made; cancel it with --force and start it again, or resume it";

    /// <summary>The job may have changed the cluster, so a step or clean-up without effect would falsify its state.</summary>
    public static bool MustWait(JobRecord job, bool isObserved) => isObserved && !job.Observed;

    /// <param name="call">Calls the step or the clean-up.</param>
    /// <returns>The result to store, or null if the call must be repeated.</returns>
    public static async Task<JobStep?> CallAsync(JobRecord job, Func<ModeReading> readMode, Func<Task<JobStep?>> call)
    {
        var before = readMode();
        if (job.Observed && !before.IsObserved)
        {
            return new JobStep(JobStep.ModeChanged, ModeChangedMessage);
        }

        if (MustWait(job, before.IsObserved) || await call() is not { } step)
        {
            return null;
        }

        if (job.Observed)
        {
            return step with { Observed = true };
        }

        // The mode may have changed during the call, even twice.
        return readMode() == before ? step : null;
    }
}
