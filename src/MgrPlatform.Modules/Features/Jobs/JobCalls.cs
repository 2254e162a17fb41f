using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Guards;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Runs.Logs;
using MgrPlatform.Modules.Runs.Runtimes.Rpc;
using Microsoft.Extensions.Logging;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Features.Jobs;

/// <summary>Handles <c>start_job</c>, <c>list_jobs</c> and <c>job_progress</c>. A module reaches only its own jobs.</summary>
internal sealed class JobCalls(JobDriver driver, ActionLog actions, ActionTriggers triggers, ModuleModes modes) : IHostFeature
{
    private const int MaxTitleLength = 200;

    public void Register(FeatureRegistry registry)
    {
        registry.Calls.AddPlanned("start_job", CallEffect.OwnData, Needs.Nothing, PlanStart);
        registry.Calls.Add("list_jobs", CallEffect.Read, Needs.Nothing, ListAsync);
        registry.Notifications.Add("job_progress", ReportProgress);
    }

    private static JobRequest.Start ReadStart(ModuleCalls caller, JsonElement parameters)
    {
        var name = CallParameters.Text(parameters, "name");
        if (!caller.Agent.Runs.TryFind(caller.Run, out var run))
        {
            throw new ModuleCallException(-Errno.TryAgain, "a job cannot be started while the module is loading");
        }

        if (!JobDeclaration.IsIn(run.Declarations, name))
        {
            throw new ModuleCallException(-Errno.NotFound, $"the module declares no job '{ModuleText.Printable(name)}'");
        }

        var key = CallParameters.OptionalText(parameters, "key") ?? "";
        if (!JobRecord.IsValidKey(key))
        {
            throw new ModuleCallException(
                -Errno.Invalid, $"the job's key is '{ModuleText.Printable(key)}'; use up to 128 letters, digits and _.,:=+@-");
        }

        var title = caller.Agent.Secrets.Apply(CallParameters.OptionalText(parameters, "title") ?? "");
        try
        {
            return new JobRequest.Start(name, key, ModuleText.Cut(title, MaxTitleLength), JobStep.ReadState(parameters));
        }
        catch (FormatException error)
        {
            throw new ModuleCallException(-Errno.Invalid, error.Message);
        }
    }

    private void ReportProgress(ModuleCalls caller, JsonElement parameters)
    {
        try
        {
            var (progress, message) = JobStep.ReadProgress(parameters, caller.Agent.Secrets.Apply);
            driver.Report(caller.Agent.Name, CallParameters.Number(parameters, "step_id"), progress, message);
        }
        catch (FormatException error)
        {
            caller.Agent.Log.Write(LogLevel.Warning, ModuleLog.HostSource, $"the progress of a job was ignored: {error.Message}");
        }
    }

    private CallPlan PlanStart(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        var start = ReadStart(caller, parameters);
        return new CallPlan.OwnChange("starts a job", () => StartAsync(caller, start, parameters, cancellationToken));
    }

    private async Task<RpcReply> StartAsync(
        ModuleCalls caller, JobRequest.Start start, JsonElement parameters, CancellationToken cancellationToken)
    {
        start = start with { Observed = modes.IsObserved(caller.Agent.Name) };
        var trigger = triggers.Describe(caller.Agent, caller.Run, parameters);
        var result = await driver.RequestAsync(caller.Agent.Name, start, cancellationToken);
        if (!result.IsSuccess)
        {
            throw new ModuleCallException(result.Code, result.Status);
        }

        actions.Add(caller.Agent.Name, trigger, $"job start {JobRecord.IdOf(start.Name, start.Key)}", ModuleAction.Succeeded);
        return default;
    }

    private async Task<Action<Utf8JsonWriter>?> ListAsync(ModuleCalls caller, JsonElement parameters, CancellationToken cancellationToken)
    {
        List<JobStatus> jobs;
        if (CallParameters.OptionalText(parameters, "name") is { } name)
        {
            var id = JobRecord.IdOf(name, CallParameters.OptionalText(parameters, "key") ?? "");
            jobs = await driver.FindAsync(caller.Agent.Name, id, cancellationToken) is { } found ? [found] : [];
        }
        else
        {
            jobs = await driver.ListAsync([caller.Agent], cancellationToken);
        }

        return writer =>
        {
            writer.WriteStartArray("jobs");
            jobs.ForEach(job => job.WriteWithState(writer));
            writer.WriteEndArray();
        };
    }
}
