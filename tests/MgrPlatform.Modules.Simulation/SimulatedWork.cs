using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Features.Jobs;
using ModuleCallException = MgrPlatform.PluginSdk.ModuleCallException;

namespace MgrPlatform.Modules.Simulation;

/// <param name="Id">The protocol's <c>step_id</c>.</param>
internal sealed record SimulatedStep(long Id, string Job, string Name, int Serial);

/// <summary>The jobs of one run. A job changes the cluster three times.</summary>
internal sealed class SimulatedWork(World world, SimulatedRunner run)
{
    public const int ScheduleSeconds = 20;

    private const int LastCount = 3;

    private readonly HashSet<long> _cancelled = [];

    private JobHistory Jobs => world.History.Jobs;

    public async Task StartJobAsync(JsonElement command)
    {
        var serial = Jobs.NextSerial();
        var (name, key) = (command.GetProperty("job").GetString(), command.GetProperty("key").GetString());
        await run.CallHostAsync("start_job", new { name, key, title = $"{serial}", state = new JobState(serial, 0).ToJson() });
        Jobs.Acknowledged(serial);
    }

    public async Task<object> RunStepAsync(JsonElement parameters)
    {
        var job = parameters.GetProperty("job");
        var state = JobState.Parse(job.GetProperty("state"));
        var step = new SimulatedStep(
            parameters.GetProperty("step_id").GetInt64(), $"{job.GetProperty("id")}", $"{job.GetProperty("name")}", state.Serial);
        Jobs.BeginsStep(run, step);
        run.Steps.Add(step);
        try
        {
            return await WorkAsync(step, state, parameters.GetProperty("cleanup").GetBoolean());
        }
        finally
        {
            run.Steps.Remove(step);
        }
    }

    public void Cancel(long stepId)
    {
        _cancelled.Add(stepId);
        if (run.Steps.Find(step => step.Id == stepId) is { } step)
        {
            var job = Jobs.Find(step.Serial);
            var isCancelled = job is null or { Phase: JobRecord.Cancelling or JobRecord.Cancelled };
            world.History.Require(isCancelled || run.Term.WasReplaced, "a step is notified of a cancellation that is not stored", job);
        }
    }

    private async Task<object> WorkAsync(SimulatedStep step, JobState state, bool isCleanup)
    {
        var next = state with { Count = state.Count + 1 };
        var job = Jobs.Find(state.Serial);
        await world.DelayUpToAsync(1);
        await ChangeClusterAsync(next, isCleanup);
        if (!isCleanup && job is { Observed: false } && !Jobs.HasChangedCluster(next))
        {
            world.History.Count("steps that observe mode has held back");
        }

        if (job is { Steps: 0 } && world.RunsMisbehave && world.OneIn(4))
        {
            await world.JobOperator.RestartAsync(run.Term, job);
        }
        else if (job is not null && !isCleanup && world.RunsMisbehave && world.OneIn(10))
        {
            await world.JobOperator.CancelAsync(run.Term, job);
        }

        await world.DelayUpToAsync(1);
        if (isCleanup)
        {
            return new { };
        }

        if (_cancelled.Contains(step.Id))
        {
            world.History.Count("steps that gave up");
            throw new ModuleCallException(-Errno.Canceled, "the job was cancelled");
        }

        if (world.RunsMisbehave && world.OneIn(10))
        {
            world.History.Count("failed jobs");
            return new { result = JobStep.Failed, message = "it cannot count", state = next.ToJson() };
        }

        var isDone = next.Count >= LastCount;
        world.History.Count(isDone ? "finished jobs" : "steps of jobs");
        return new { result = isDone ? JobStep.Done : JobStep.Next, message = "counting", state = next.ToJson(), after_s = 1 };
    }

    private async Task ChangeClusterAsync(JobState next, bool isCleanup)
    {
        var cmd = new { prefix = "osd set", key = "noout", sender = $"@{run.Id}", step = next.ToJson(), cleanup = isCleanup };
        await run.CallHostAsync("send_command", new { cmd, trigger = "job" });
    }
}
