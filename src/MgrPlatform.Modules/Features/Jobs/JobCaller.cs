using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Background;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>Sends <c>job</c> requests to modules.</summary>
internal sealed class JobCaller(
    HostEnvironment env, WorkOptions options, ModuleDirectory modules, ActionTriggers triggers, ModuleModes modes, ActionLog actions)
{
    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(10);

    /// <summary>It has a space, so that it differs from the name of every schedule.</summary>
    public static string FailureKey(JobRecord job) => $"job {job.Name}";

    /// <returns>Null if the call must be repeated through no fault of the module.</returns>
    public Task<JobStep?> CallAsync(string module, JobRecord job)
    {
        return job.Observed ? modes.DelayActAsync(module, CallInModeAsync) : CallInModeAsync();

        Task<JobStep?> CallInModeAsync() => JobModes.CallAsync(
            job, () => new ModeReading(modes.IsObserved(module), actions.ObservedCount(module)), () => SendAsync(module, job));
    }

    private async Task<JobStep?> SendAsync(string module, JobRecord job)
    {
        if (modules.Find(module) is not { Current: { Phase: RunPhase.Serving } run } agent)
        {
            return null;
        }

        var isCleanup = job.Phase == JobRecord.Cancelling;
        var work = new WorkItem("job", job.Id, FailureKey(job), StepTimeout, isCleanup ? " (clean-up)" : "");
        var call = new WorkCall(env, options, triggers, agent, run, work);
        if (!JobDeclaration.IsIn(run.Declarations, job.Name))
        {
            return new JobStep(JobStep.Failed, call.ReportFailure(UnfinishedJobs.NotDeclared(job)));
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
                _ => JobStep.Read(result.Value, agent.Secrets.Apply),
            };
        }
        catch (FormatException error)
        {
            return new JobStep(JobStep.Failed, call.ReportFailure(error.Message));
        }
    }
}
