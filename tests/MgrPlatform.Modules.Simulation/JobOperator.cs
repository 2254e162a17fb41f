using System.Text.Json.Nodes;
using MgrPlatform.Modules.Features.Actions;
using MgrPlatform.Modules.Features.Jobs;

namespace MgrPlatform.Modules.Simulation;

/// <summary>Sends random commands that concern jobs. In the end, it helps all jobs to finish.</summary>
internal sealed class JobOperator(World world)
{
    public const string Module = "worker";

    private JobHistory Jobs => world.History.Jobs;

    public void Act(Term term)
    {
        var jobs = Jobs.UnfinishedOrFailed;
        var id = jobs.Count > 0 ? world.AnyOf(jobs).Id : "none";
        _ = world.Random.Next(20) switch
        {
            0 => ChangeAsync(term, "pause", id),
            1 or 2 => ChangeAsync(term, "resume", id),
            3 => ChangeAsync(term, "cancel", id),
            4 or 5 => SetModeAsync(term, ModuleModes.Observe),
            6 or 7 or 8 or 9 => SetModeAsync(term, ModuleModes.Act),
            10 => world.Operator.PurgeAsync(Module),
            11 or 12 => Task.WhenAll(Enumerable.Range(0, 4).Select(key => StartAsync(term, world.Wanted[Module].Jobs[^1], $"{key}"))),
            _ => StartAsync(term, world.AnyOf(world.Wanted[Module].Jobs), $"{world.Random.Next(2)}"),
        };
    }

    /// <summary>During a first step, the new job has the same ID and count of steps as the one whose result is about to arrive.</summary>
    public async Task RestartAsync(Term term, JobRecord job)
    {
        if (await ChangeAsync(term, "cancel", job.Id, isForced: true) && await StartAsync(term, job.Name, job.Key))
        {
            world.History.Count("restarts of a job during its step");
        }
    }

    public Task CancelAsync(Term term, JobRecord job) => ChangeAsync(term, "cancel", job.Id);

    public async Task CheckCompletionAsync()
    {
        world.Operator.Enable(Module);
        await new Recovery(world).WaitForRecoveryAsync();
        for (var attempt = 0; attempt < 6 && Jobs.Unfinished.Count > 0 && world.Monitors.Active is { } term; attempt++)
        {
            _ = SetModeAsync(term, ModuleModes.Act);
            foreach (var job in Jobs.Unfinished)
            {
                var hasCode = world.Wanted[Module].Jobs.Contains(job.Name);
                _ = ChangeAsync(term, hasCode && !job.Observed ? "resume" : "cancel", job.Id, isForced: !hasCode);
            }

            await world.Time.AdvanceAsync(15);
        }

        world.History.Require(Jobs.Unfinished.Count == 0, "a job does not finish", Jobs.Unfinished.FirstOrDefault());
        var since = world.Time.Now;
        await world.Time.AdvanceAsync(2 * SimulatedWork.ScheduleSeconds);
        world.History.Require(world.History.LastScheduleRun > since, "the schedule does not resume", Module);
    }

    private Task<bool> StartAsync(Term term, string name, string key) =>
        SendAsync(term, new JsonObject { ["prefix"] = $"{Module} start", ["job"] = name, ["key"] = key });

    private Task<bool> SetModeAsync(Term term, string mode) =>
        SendAsync(term, new JsonObject { ["prefix"] = "module mode", ["module"] = Module, ["mode"] = mode });

    private Task<bool> ChangeAsync(Term term, string subcommand, string id, bool isForced = false)
    {
        var command = new JsonObject { ["prefix"] = $"module job {subcommand}", ["module"] = Module, ["job"] = id };
        if (isForced)
        {
            command["force"] = true;
        }

        return SendAsync(term, command);
    }

    private async Task<bool> SendAsync(Term term, JsonObject command) => (await world.Operator.CallAsync(term, command)).IsSuccess;
}
