using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Background;
using MgrPlatform.Modules.Lifecycle;
using MgrPlatform.Modules.Settings;

namespace MgrPlatform.Modules.Jobs;

/// <summary>Sends <c>job</c> requests to modules.</summary>
internal sealed class JobCaller(
    HostEnvironment env, WorkOptions options, ModuleDirectory modules, ActionTriggers triggers, ModuleModes modes)
{
    private const string ModeChangedMessage =
        "its changes in observe mode were not made; cancel it with --force and start it again, or resume it";

    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(10);

    /// <summary>It has a space, so that it differs from the name of every schedule.</summary>
    public static string FailureKey(JobRecord job) => $"job {job.Name}";

    /// <returns>Null if the call must be repeated through no fault of the module.</returns>
    public async Task<JobStep?> CallAsync(string module, JobRecord job)
    {
        if (modules.Find(module) is not { Current: { HasStarted: true } run } agent)
        {
            return null;
        }

        var isObserved = modes.IsObserved(module);
        if (job.Observed && !isObserved)
        {
            return new JobStep(JobStep.ModeChanged, ModeChangedMessage);
        }

        var isCleanup = job.Phase == JobRecord.Cancelling;
        var work = new WorkItem("job", job.Id, FailureKey(job), StepTimeout, isCleanup ? " (clean-up)" : "");
        var call = new WorkCall(env, options, triggers, agent, run, work);
        if (!JobDeclaration.IsIn(run.Declarations, job.Name))
        {
            var problem = $"the module no longer declares the job '{job.Name}'; restore it, or cancel the job with --force";
            return new JobStep(JobStep.Failed, call.ReportFailure(problem));
        }

        var result = await call.RunAsync(writer =>
        {
            writer.WriteBoolean("cleanup", isCleanup);
            writer.WritePropertyName("job");
            new JobStatus(module, job).WriteWithState(writer);
        });
        try
        {
            return result switch
            {
                null or { Error: WorkCall.Stopped } => null,
                { Error.Length: > 0 } => new JobStep(JobStep.Failed, result.Error),
                _ when isCleanup => new JobStep(JobStep.CleanedUp, ""),
                _ => JobStep.Read(result.Value, agent.Secrets.Apply) with { Observed = isObserved || modes.IsObserved(module) },
            };
        }
        catch (FormatException error)
        {
            return new JobStep(JobStep.Failed, call.ReportFailure(error.Message));
        }
    }
}
