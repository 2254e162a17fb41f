using System.Text.Json;
using MgrPlatform.Modules.Features.Jobs;

namespace MgrPlatform.Modules.Simulation;

/// <summary>The jobs of one run. A job changes the cluster three times.</summary>
internal sealed class SimulatedWork(World world, SimulatedRunner run)
{
    public const int ScheduleSeconds = 20;

    private const int LastCount = 3;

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
        var state = JobState.Parse(parameters.GetProperty("job").GetProperty("state"));
        var next = state with { Count = state.Count + 1 };
        var isCleanup = parameters.GetProperty("cleanup").GetBoolean();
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

        await world.DelayUpToAsync(1);
        if (isCleanup)
        {
            return new { };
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
