using System.Text.Json;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Background;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>Sends <c>job</c> requests to modules.</summary>
internal sealed class JobCaller(
    HostEnvironment env, WorkOptions options, ModuleDirectory modules, ActionTriggers triggers, ModuleModes modes, ActionLog actions)
{
    private static readonly TimeSpan StepTimeout = TimeSpan.FromMinutes(10);

    /// <summary>The step of a cancelled job has thrown or returned nothing. The clean-up gets the previous state.</summary>
    private static readonly JobStep GaveUp = new(JobStep.Next, "");

    /// <summary>It has a space, so that it differs from the name of every schedule.</summary>
    public static string FailureKey(JobRecord job) => $"job {job.Name}";

    /// <param name="run">The run whose declarations have allowed the call. Its successor may allow fewer at once.</param>
    /// <returns>Null if the call must be repeated through no fault of the module.</returns>
    public Task<JobStep?> CallAsync(RunningStep step, ModuleRun run)
    {
        var (module, job) = (step.Module, step.Job);
        return job.Observed ? modes.DelayActAsync(module, CallInModeAsync) : CallInModeAsync();

        Task<JobStep?> CallInModeAsync() => JobModes.CallAsync(
            job, () => new ModeReading(modes.IsObserved(module), actions.ObservedCount(module)), () => SendAsync(step, run));
    }

    private static JobStep AddProgress(JobStep result, RunningStep step) => result with { Progress = result.Progress ?? step.Progress };

    private async Task<JobStep?> SendAsync(RunningStep step, ModuleRun run)
    {
        var (module, job) = (step.Module, step.Job);
        if (modules.Find(module) is not { } agent || agent.Current != run || run.Phase != RunPhase.Serving)
        {
            return null;
        }

        var isCleanup = job.Phase == JobRecord.Cancelling;
        var work = new WorkItem("job", job.Id, FailureKey(job), StepTimeout, isCleanup ? " (clean-up)" : "");
        var call = new WorkCall(env, options, triggers, agent, run, work)
        {
            Sent = () => step.OnCancelled(() => run.Runner.Notify("job_cancelled", writer => writer.WriteNumber("step_id", step.Id))),
            MayGiveUp = () => step.IsCancelled,
        };
        if (!JobDeclaration.IsIn(run.Declarations, job.Name))
        {
            return new JobStep(JobStep.Error, call.ReportFailure(UnfinishedJobs.NotDeclared(job)));
        }

        var result = await call.RunAsync(writer =>
        {
            writer.WriteBoolean("cleanup", isCleanup);
            writer.WriteNumber("step_id", step.Id);
            writer.WritePropertyName("job");
            new JobStatus(module, job, IsInStep: true).WriteWithState(writer);
        });
        try
        {
            return result switch
            {
                null or { Error: WorkCall.Stopped } => null,
                { Error.Length: > 0 } => new JobStep(JobStep.Error, result.Error),
                _ when isCleanup => new JobStep(JobStep.CleanedUp, ""),
                { Value.ValueKind: JsonValueKind.Undefined } => GaveUp,
                _ => AddProgress(JobStep.Read(result.Value, agent.Secrets.Apply), step),
            };
        }
        catch (FormatException) when (step.IsCancelled)
        {
            return GaveUp;
        }
        catch (FormatException error)
        {
            return new JobStep(JobStep.Error, call.ReportFailure(error.Message));
        }
    }
}
