using MgrPlatform.Modules.Actions;
using MgrPlatform.Modules.Administration;
using MgrPlatform.Modules.Declarations;
using MgrPlatform.Modules.Jobs;

namespace MgrPlatform.Manager.Tests.Simulation;

/// <summary>Sends one term random commands that concern jobs, one at a time. In the end, it helps all jobs to finish.</summary>
internal sealed class SimulatedOperator(HostSimulation world, SimulatedJobs jobs)
{
    private const string Module = SimulatedJobs.Module;

    private static readonly string[][] Versions = [["old"], ["old", "new"], ["new"]];

    private JobHistory History => world.History.Jobs;

    public async Task ActAsync()
    {
        try
        {
            await (world.AreJobsFinishing ? FinishJobsAsync() : ActRandomlyAsync());
        }
        catch (Exception error) when (SimulatedJobs.IsRefusal(error))
        {
            world.History.Note($"a command failed: {error.Message}");
        }
    }

    private Task ActRandomlyAsync()
    {
        var unfinished = UnfinishedJobs.Of(jobs, Module);
        var id = unfinished.Count > 0 ? unfinished[world.Random.Next(unfinished.Count)].Id : "none";
        return world.Random.Next(16) switch
        {
            0 => jobs.RequestAsync(new JobRequest.Pause(id)),
            1 or 2 => jobs.RequestAsync(new JobRequest.Resume(id)),
            3 => jobs.RequestAsync(new JobRequest.Cancel(id, SkipsCleanup: false)),
            4 or 5 => SetModeAsync(isObserved: true),
            6 or 7 or 8 => SetModeAsync(isObserved: false),
            9 or 10 => UpgradeAsync(Versions[world.Random.Next(Versions.Length)]),
            11 => PurgeAsync(),
            _ => jobs.StartAsync(world.Random.GetItems(jobs.DeclaredNames, 1)[0], $"{world.Random.Next(2)}"),
        };
    }

    private async Task FinishJobsAsync()
    {
        await SetModeAsync(isObserved: false);
        foreach (var job in UnfinishedJobs.Of(jobs, Module))
        {
            var hasCode = jobs.DeclaredNames.Contains(job.Name);
            await jobs.RequestAsync(hasCode ? new JobRequest.Resume(job.Id) : new JobRequest.Cancel(job.Id, SkipsCleanup: true));
        }
    }

    private Task SetModeAsync(bool isObserved) =>
        ModuleModes.Records.PutAsync(jobs, Module, isObserved ? ModuleModes.Observe : null, CancellationToken.None);

    private async Task UpgradeAsync(string[] names)
    {
        var declarations = ModuleDeclarations.None with
        {
            Items = [.. names.Select(static name => (JobDeclaration.Section.Name, (IDeclaredItem)new JobDeclaration(name, "")))],
        };
        if (UnfinishedJobs.MissingFrom(declarations, jobs, Module).Count > 0)
        {
            History.Seen.Add(JobEvent.UpgradeRefused);
            return;
        }

        var started = History.Started;
        await jobs.SetStoreAsync(SimulatedJobs.VersionKey, string.Join(' ', names), CancellationToken.None);
        History.Seen.Add(JobEvent.UpgradeAccepted);
        History.Upgraded(names, started);
    }

    /// <summary>Disables the module, purges it, and enables it again.</summary>
    private async Task PurgeAsync()
    {
        var wasInStep = jobs.IsInStep;
        jobs.IsEnabled = false;
        try
        {
            if (!await PurgeSteps.WaitForWritersAsync(() => Task.FromResult(jobs.IsSettled), world.Time, CancellationToken.None))
            {
                return;
            }

            jobs.DropMachine();
            var purged = UnfinishedJobs.Of(jobs, Module).ConvertAll(JobState.SerialOf);
            History.PurgeBegan(purged);
            await PurgeSteps.DeleteRecordsAsync(jobs, [ModuleModes.Records, JobStore.Records], Module, CancellationToken.None);
            History.PurgeSucceeded(purged);
            if (wasInStep)
            {
                History.Seen.Add(JobEvent.PurgeDuringStep);
            }
        }
        finally
        {
            jobs.IsEnabled = true;
        }
    }
}
