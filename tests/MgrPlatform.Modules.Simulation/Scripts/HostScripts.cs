using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Simulation.Model;
using static MgrPlatform.Modules.Simulation.Scripts.Script;

namespace MgrPlatform.Modules.Simulation.Scripts;

/// <summary>Managers that lack a package, fail over or wait for the monitors, and modules with jobs.</summary>
internal static class HostScripts
{
    public static IEnumerable<(string, Func<Script, Task>)> All =>
    [
        ("a manager that lacks the package runs the previous one with its own options", PreviousPackageAsync),
        ("a previous package gets the options of its own change, which an upgrade has taken over", TakenOverOptionsAsync),
        ("a previous package that has never run may migrate up to the installed store_version", UnusedPreviousPackageAsync),
        ("a previous package does not migrate beyond the installed store_version", NewerPreviousPackageAsync),
        ("an import is judged by the installed package, and not by the previous one", ImportOnPreviousPackageAsync),
        ("a warm run of a package that the cluster has dropped does not start", DroppedPackageAsync),
        ("a run that waits for its predecessor does not start after its rollback", RollbackBeforeStartAsync),
        ("a module fails while 'module wait' waits for the monitors", FailureDuringWaitAsync),
        ("a standby becomes active while its warm run saves old state", WarmShutdownAsync),
        ("a manager with a bad disk decides to fail over during a long monitor outage", YieldInOutageAsync),
        ("a manager crashes between its decision to fail over and the request", CrashBeforeYieldAsync),
        ("an upgrade keeps the code of a job that the manager has not loaded yet", UnscannedJobAsync),
        ("a command for a job arrives during a purge", JobDuringPurgeAsync),
        ("an observed job is resumed and cancelled in act mode", s => ObservedJobAsync(s, isInStep: false)),
        ("an observed job is in a step when its module is switched to act mode", s => ObservedJobAsync(s, isInStep: true)),
        ("a switch to act mode waits for all parallel steps of observed jobs", ParallelObservedStepsAsync),
        ("a job with a free slot is cancelled and started again during a long step", RestartDuringStepAsync),
    ];

    private static async Task PreviousPackageAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version());
        s.Standby.Disk.Unfetchable.Add(second.Version);
        await s.InstallAsync(first, second);
        s.FailOver(isFinal: true);
        await s.UntilAsync(() => s.Serving?.Code == first, "the start of version 1");
    }

    private static async Task TakenOverOptionsAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version());
        var third = s.Version(change: code => code with { Option = first.Option });
        s.Standby.Disk.Unfetchable.Add(third.Version);
        await s.InstallAsync(first, second);
        var writes = Enumerable.Range(0, 2).Select(_ => s.Hold(@"config mgr/notes/\S+")).ToList(); // One for each manager.
        _ = s.Send(new Order.Rollback(Module, second));
        await s.ReachAsync(writes[0]);
        var upgraded = s.Hold(@"rm mgr/\.changes/notes/\S+");
        _ = s.Send(new Order.Upgrade(third));
        await s.ReachAsync(upgraded);
        s.FailOver(isFinal: true);
        await s.UntilAsync(() => s.Serving?.Code == first, "the start of version 1");
    }

    private static async Task UnusedPreviousPackageAsync(Script s)
    {
        var (first, second, third) = (s.Version(), s.Version(storeVersion: 2), s.Version(storeVersion: 2));
        s.Standby.Disk.Unfetchable.Add(third.Version);
        await s.InstallAsync(first);
        s.World.Operator.Disable(Module);
        await s.SucceedAsync(new Order.Upgrade(second));
        await s.SucceedAsync(new Order.Upgrade(third));
        s.FailOver(isFinal: true);
        s.World.Operator.Enable(Module);
        await s.UntilAsync(() => s.Serving?.Code == second, "the start of version 2");
    }

    /// <summary>After a downgrade of <c>store_version</c>, a manager that has only the newer, previous package becomes active.</summary>
    /// <param name="meanwhile">What happens before that manager can fetch the installed package.</param>
    private static async Task WithNewerPreviousPackageAsync(Script s, Func<Task> meanwhile)
    {
        var (first, second, third) = (s.Version(), s.Version(storeVersion: 2), s.Version());
        var disk = s.Standby.Disk;
        disk.Unfetchable.Add(third.Version);
        await s.InstallAsync(first, second);
        await s.SucceedAsync(new Order.Upgrade(third) { RestoresData = true });
        s.FailOver(isFinal: true);
        await meanwhile();
        disk.Unfetchable.Clear();
        await s.SettleAsync(third);
    }

    private static Task NewerPreviousPackageAsync(Script s) => WithNewerPreviousPackageAsync(s, () => s.WaitAsync(60));

    private static Task ImportOnPreviousPackageAsync(Script s) => WithNewerPreviousPackageAsync(s, async () =>
    {
        await s.WaitAsync(10);
        await s.FailAsync(s.Import(storeVersion: 2), Errno.PermissionDenied);
    });

    private static async Task DroppedPackageAsync(Script s)
    {
        var (first, second, third) = (s.Version(change: static code => code with { Standby = "warm" }), s.Version(), s.Version());
        s.Standby.Disk.Unfetchable.UnionWith([second.Version, third.Version]);
        await s.InstallAsync(first, second, third);
        s.FailOver(isFinal: true);
        await s.WaitAsync(30);
        Expect(s.Serving is null, "no run", s.Serving);
    }

    private static async Task RollbackBeforeStartAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var shutdown = s.Hold("notes 1 shutdown");
        _ = s.Send(new Order.Upgrade(s.Version(change: static code => code with { Option = "1" })) { WatchSeconds = 0 });
        await RollBackAtAsync(s, shutdown);
    }

    /// <summary>Version 1 is slow to load, so version 2 could start meanwhile. The rule for dropped versions applies.</summary>
    private static async Task RollBackAtAsync(Script s, Breakpoints.Breakpoint held)
    {
        await s.ReachAsync(held);
        var (commit, load) = (s.Hold($"{SetPackage} done"), s.Hold("notes 1 initialize"));
        var rollback = s.Send(new Order.Rollback(Module));
        await s.ReachAsync(commit);
        commit.Release();
        await s.ReleaseLaterAsync(held, seconds: 0.5);
        await s.ReleaseLaterAsync(load);
        await s.ReplyAsync(rollback, errno: 0);
        await s.SettleAsync();
    }

    private static async Task FailureDuringWaitAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var question = s.Hold("get_command_descriptions");
        var wait = s.Call(new JsonObject { ["prefix"] = "module wait", ["module"] = Module });
        await s.ReachAsync(question);
        s.Serving!.Crash();
        await s.ReleaseLaterAsync(question, seconds: 2.5);
        if ((await s.ReplyAsync(wait)).IsSuccess)
        {
            s.World.Upgrades.CheckSuccessfulWait(Module);
        }
    }

    private static async Task WarmShutdownAsync(Script s)
    {
        s.Traits = Traits.SavesInShutdown;
        await s.SaveAsync(s.Version(change: static code => code with { Standby = "warm" }));

        // Only on the standby, so that the run on the active manager keeps counting.
        var shutdown = s.Hold("mgr.y: notes 1 shutdown");
        s.Standby.Disk.Save(s.Version());
        await s.ReachAsync(shutdown);
        await s.AddAsync();
        await s.AddAsync();
        s.FailOver();
        await s.ReleaseLaterAsync(shutdown, seconds: 0.5);
        await s.UntilAsync(() => s.Serving is not null, "a run on the next manager");
        await s.AddAsync();
    }

    private static async Task YieldInOutageAsync(Script s)
    {
        var (bad, decision) = await BreakDiskAsync(s, "mgr.x: set mgr/.disks/x");
        await s.ReleaseLaterAsync(decision, seconds: 900);
        await s.UntilAsync(() => s.World.Monitors.Active?.Manager != bad, "a failover");
        await ReturnToAsync(s, bad);
    }

    private static async Task CrashBeforeYieldAsync(Script s)
    {
        var (bad, request) = await BreakDiskAsync(s, "mgr.x: mgr fail");
        s.FailOver();
        request.Release();
        await ReturnToAsync(s, bad);
    }

    private static async Task<(Manager Bad, Breakpoints.Breakpoint Held)> BreakDiskAsync(Script s, string pattern)
    {
        s.Traits = Traits.WritesFileWhileLoading;
        await s.SaveAsync(s.Version());
        var (bad, held) = (s.Active.Manager, s.Hold(pattern));
        bad.Disk.WriteError = Disk.ReadOnly;
        s.Serving!.Crash();
        await s.ReachAsync(held);
        return (bad, held);
    }

    /// <summary>The manager is made active again. It must keep the interval between its failovers, and then fail over again.</summary>
    private static async Task ReturnToAsync(Script s, Manager bad)
    {
        await s.WaitAsync(20);
        s.FailOver();
        await s.WaitAsync(Term.YieldInterval.TotalSeconds / 2);
        Expect(s.Active.Manager == bad, "no second failover yet");
        await s.UntilAsync(() => s.World.Monitors.Active?.Manager != bad, "a second failover", seconds: 400);
    }

    private static async Task UnscannedJobAsync(Script s)
    {
        var first = await StartJobAsync(s);

        // After a restart without its packages, the manager gets the upgrade before its own download of version 1 has ended.
        var disk = s.Standby.Disk;
        disk.Unfetchable.Add(first.Version);
        disk.Keep(new HashSet<string>());
        s.Standby.Term!.End(isFailover: false);
        await s.WaitAsync(10);
        s.FailOver(isFinal: true);
        await s.FailAsync(new Order.Upgrade(Worker(s, "new")), Errno.Busy);
    }

    private static async Task JobDuringPurgeAsync(Script s)
    {
        await StartJobAsync(s);
        var job = s.World.History.Jobs.Unfinished[0].Id;
        s.World.Operator.Disable(JobOperator.Module);

        // The next manager stores the job under a new key, which the purge has not listed.
        s.FailOver();
        await s.WaitAsync(10);
        var deletion = s.Hold(@"rm mgr/\.jobs/\S+");
        var purge = s.Send(new Order.Purge(JobOperator.Module));
        await s.ReachAsync(deletion);
        var write = s.Hold(@"set mgr/\.jobs/\S+");
        _ = s.Call(new JsonObject { ["prefix"] = "module job resume", ["module"] = JobOperator.Module, ["job"] = job });
        await s.ReachAsync(write);
        deletion.Release();
        await s.ReleaseLaterAsync(write);
        await s.ReplyAsync(purge, errno: 0);
        await s.WaitAsync(10);
    }

    private static async Task ObservedJobAsync(Script s, bool isInStep)
    {
        await s.SucceedAsync(new Order.Upgrade(Worker(s, "old")) { IsFirst = true });
        await s.ReplyAsync(Send("module mode", "mode", "observe"), errno: 0);
        var step = s.Hold($@"{JobOperator.Module} \d+ job");
        await s.ReplyAsync(s.Call(new JsonObject { ["prefix"] = $"{JobOperator.Module} start", ["job"] = "old", ["key"] = "0" }), errno: 0);
        await s.ReachAsync(step);
        if (!isInStep)
        {
            await s.ReplyAsync(Send("module job pause", "job", "old/0"), errno: 0);
            step.Release();
            await s.WaitAsync(5);
        }

        var act = Send("module mode", "mode", "act");
        await s.ReleaseLaterAsync(step);
        await s.ReplyAsync(act, errno: 0);
        foreach (var subcommand in (string[])["resume", "resume", "cancel"])
        {
            await s.WaitAsync(5);
            await s.ReplyAsync(Send($"module job {subcommand}", "job", "old/0"));
        }

        await s.UntilAsync(() => s.World.History.Jobs.Unfinished.Count == 0, "the end of the job");

        Task<CommandResult> Send(string prefix, string name, string value) =>
            s.Call(new JsonObject { ["prefix"] = prefix, ["module"] = JobOperator.Module, [name] = value });
    }

    private static async Task ParallelObservedStepsAsync(Script s)
    {
        var code = Worker(s, "new", concurrency: 2);
        await s.SucceedAsync(new Order.Upgrade(code) { IsFirst = true });
        await s.ReplyAsync(SetMode("observe"), errno: 0);
        List<Breakpoints.Breakpoint> steps = [];
        foreach (var key in (string[])["0", "1"])
        {
            steps.Add(s.Hold($@"{code.Name} \d+ job"));
            await s.ReplyAsync(s.Call(new JsonObject { ["prefix"] = $"{code.Name} start", ["job"] = "new", ["key"] = key }), errno: 0);
            await s.ReachAsync(steps[^1]);
        }

        var act = SetMode("act");
        await s.ReleaseLaterAsync(steps[1]);
        await s.ReleaseLaterAsync(steps[0]);
        await s.ReplyAsync(act, errno: 0);
        await s.UntilAsync(() => s.World.History.Jobs.Unfinished.Count(static job => job.Phase == "paused") == 2, "two paused jobs");

        Task<CommandResult> SetMode(string mode) =>
            s.Call(new JsonObject { ["prefix"] = "module mode", ["module"] = code.Name, ["mode"] = mode });
    }

    private static async Task RestartDuringStepAsync(Script s)
    {
        await s.SucceedAsync(new Order.Upgrade(Worker(s, "new", concurrency: 2)) { IsFirst = true });
        var change = s.Hold("osd set");
        await StartAsync();
        await s.ReachAsync(change);
        var cancel = new JsonObject { ["prefix"] = "module job cancel", ["module"] = JobOperator.Module, ["job"] = "new/0" };
        await s.ReplyAsync(s.Call(cancel), errno: 0);
        await s.WaitAsync(2);
        var force = cancel.DeepClone().AsObject();
        force["force"] = true;
        await s.ReplyAsync(s.Call(force), errno: 0);
        await StartAsync();
        await s.ReleaseLaterAsync(change);
        await s.UntilAsync(() => s.World.History.Jobs.Unfinished.Count == 0, "the end of the job");

        Task StartAsync() =>
            s.ReplyAsync(s.Call(new JsonObject { ["prefix"] = $"{JobOperator.Module} start", ["job"] = "new", ["key"] = "0" }), errno: 0);
    }

    private static Code Worker(Script s, string job, int? concurrency = null) => s.Version(change: code => code with
    {
        Name = JobOperator.Module,
        Traits = Traits.Package | Traits.HasWork,
        Jobs = [job],
        Concurrency = concurrency,
        Option = null,
    });

    /// <summary>Installs a module with a paused job.</summary>
    public static async Task<Code> StartJobAsync(Script s)
    {
        var code = Worker(s, "old");
        await s.SucceedAsync(new Order.Upgrade(code) { IsFirst = true });
        await s.ReplyAsync(s.Call(new JsonObject { ["prefix"] = $"{code.Name} start", ["job"] = "old", ["key"] = "0" }), errno: 0);
        var job = s.World.History.Jobs.Unfinished[0].Id;
        await s.ReplyAsync(s.Call(new JsonObject { ["prefix"] = "module job pause", ["module"] = code.Name, ["job"] = job }), errno: 0);
        await s.WaitAsync(5);
        return code;
    }
}
