using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Simulation.Model;
using static MgrPlatform.Modules.Simulation.Scripts.Script;

namespace MgrPlatform.Modules.Simulation.Scripts;

/// <summary>Commands wait for each other, and check again what has changed meanwhile.</summary>
internal static class LockScripts
{
    public static IEnumerable<(string, Func<Script, Task>)> All =>
    [
        ("an upgrade waits for the lock", static s => WaitsAsync(s, () => s.Send(new Order.Upgrade(s.Version())))),
        ("a rollback waits for the lock", static s => WaitsAsync(s, () => s.Send(new Order.Rollback(Module)))),
        ("an import waits for the lock", static s => WaitsAsync(s, () => s.Send(s.Import()))),
        ("a purge waits for the lock", static s => WaitsAsync(s, () => s.Send(new Order.Purge(Module)))),
        ("a removal waits for the lock", static s => WaitsAsync(s, () => s.Command("module remove"))),
        ("a rollback waits for the end of a watch", WatchEndAsync),
        ("an upgrade waits for a watch", SecondUpgradeAsync),
        ("a resent upgrade that was undone meanwhile does not run again", ResentUpgradeAsync),
        ("a resent upgrade does not restore code that an operator has rolled back", ResentAfterRollbackAsync),
        ("a resent upgrade reports its watch, and does not load the package again", ResentDuringWatchAsync),
        ("a resent rollback does not undo a later upgrade", ResentRollbackAsync),
        ("a rollback during an undo that the next manager finishes goes back once", UndoAfterFailoverAsync),
        ("a rollback after an upgrade that did not load keeps the version", RollbackAfterRefusalAsync),
        ("a rollback does not undo another version that is installed while it waits", ReinstalledAsync),
        ("a package that loses its trust during the command is not committed", TrustAsync),
        ("a rollback does not load a package that is no longer trusted", UntrustedRollbackAsync),
        ("a module that is enabled while a purge waits for the lock keeps running", EnabledBeforePurgeAsync),
        ("a module that is enabled while it stops for a purge is not purged", EnabledWhileStoppingAsync),
        ("a module that is enabled just before the commit of a purge waits for it", EnabledAtCommitAsync),
        ("a purge waits for a write of the action log", static s => PurgeDuringWriteAsync(s, @"set mgr/\.actions/worker/\S+")),
        ("a purge waits for the record of a schedule", static s => PurgeDuringWriteAsync(s, @"set mgr/\.schedules/worker/\S+")),
        ("a purge deletes jobs before keys", JobsFirstAsync),
    ];

    private static async Task WaitsAsync(Script s, Func<Task<CommandResult>> send)
    {
        await s.InstallAsync(s.Version(), s.Version());
        s.World.Operator.Disable(Module);
        var upload = s.Hold(@"config-key set mgrp/store-copies/\S+");
        _ = s.Send(s.Import());
        await s.ReachAsync(upload);
        var command = send();
        await s.WaitAsync(10);
        Expect(!command.IsCompleted, "no reply during the import");
        upload.Release();
        await s.ReplyAsync(command, errno: 0);
    }

    private static async Task WatchEndAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version());
        await s.InstallAsync(first);
        _ = s.Send(new Order.Upgrade(second) { WatchSeconds = 10 });
        await s.UntilAsync(() => s.Serving?.Code == second, "the start of version 2");
        await s.WaitAsync(5);
        var conclusion = s.Hold("mgr.x: read mgr/.packages/ done");
        await s.ReachAsync(conclusion);
        var rollback = s.Send(new Order.Rollback(Module));
        await s.ReleaseLaterAsync(conclusion, seconds: 10);
        await s.ReplyAsync(rollback, errno: 0);
        await s.SettleAsync(first);
    }

    private static async Task SecondUpgradeAsync(Script s)
    {
        await s.BeginWatchedMigrationAsync(seconds: 20);
        var third = s.Version(storeVersion: 2);
        await s.SucceedAsync(new Order.Upgrade(third));
        await s.SettleAsync(third);
    }

    private static async Task ResentUpgradeAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first);
        var resend = s.Hold("client: resend");
        await s.FailOverAtAsync($"{SetPackage} done", new Order.Upgrade(s.FailingMigration(storeVersion: 2)));
        await s.WaitAsync(15);
        var commit = s.Hold(SetPackage);
        resend.Release();
        await s.WaitAsync(10);
        Expect(commit.Event is null, "no second commit");
        await s.SettleAsync(first);
    }

    private static async Task ResentAfterRollbackAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version());
        await s.InstallAsync(first);
        var resend = s.Hold("client: resend");
        await s.FailOverAtAsync($"{SetPackage} done", new Order.Upgrade(second) { WatchSeconds = 60 });
        await s.UntilAsync(() => s.Serving?.Code == second, "the start of version 2");
        await s.SucceedAsync(new Order.Rollback(Module) { From = second });
        resend.Release();
        await s.WaitAsync(10);
        await s.SettleAsync(first);
    }

    private static async Task ResentDuringWatchAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version());
        await s.InstallAsync(first);
        var resend = s.Hold("client: resend");
        await s.FailOverAtAsync($"{SetPackage} done", new Order.Upgrade(second) { WatchSeconds = 60 });
        await s.UntilAsync(() => s.Serving?.Code == second, "the start of version 2");
        var trial = s.Hold("notes 2 describe"); // If it failed, the command would claim that nothing was changed.
        resend.Release();
        await s.WaitAsync(10);
        Expect(trial.Event is null, "no trial load");
        s.Serving!.Crash();
        await s.SettleAsync(first);
    }

    private static async Task ResentRollbackAsync(Script s)
    {
        var (first, second, third) = (s.Version(), s.Version(), s.Version());
        await s.InstallAsync(first, second);
        var resend = s.Hold("client: resend");
        await s.FailOverAtAsync($"{SetPackage} done", new Order.Rollback(Module));
        await s.UntilAsync(() => s.Serving?.Code == first, "the start of version 1");
        await s.SucceedAsync(new Order.Upgrade(third));
        resend.Release();
        await s.WaitAsync(10);
        await s.SettleAsync(third);
    }

    private static async Task UndoAfterFailoverAsync(Script s)
    {
        var second = s.Version();
        await s.InstallAsync(s.Version(), second);
        var attempt = s.Hold(@"mgr.y: read mgr/\.changes/notes/\S+");
        var third = s.FailingMigration(storeVersion: 2);
        await s.FailOverAtAsync("rm mgr/notes/layout", new Order.Upgrade(third) { IsSentOnce = true });
        await s.ReachAsync(attempt);
        var rollback = s.Send(new Order.Rollback(Module, From: third));
        await s.ReleaseLaterAsync(attempt);
        await s.ReplyAsync(rollback);
        await s.SettleAsync(second);
    }

    private static async Task RollbackAfterRefusalAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version());
        await s.InstallAsync(first, second);
        var broken = s.Version(change: static code => code with { IsBroken = true });
        await s.FailAsync(new Order.Upgrade(broken), Errno.Invalid);
        await s.FailAsync(new Order.Rollback(Module, From: broken), Errno.Stale);
        await s.SettleAsync(second);
        await s.SucceedAsync(new Order.Rollback(Module) { From = second });
        await s.SettleAsync(first);
    }

    private static async Task ReinstalledAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version(storeVersion: 2));
        await s.InstallAsync(first, second);
        var restore = s.Hold(WriteKey);
        _ = s.Send(new Order.Rollback(Module) { RestoresData = true });
        await s.ReachAsync(restore);
        _ = s.Send(new Order.Upgrade(second));
        await s.WaitAsync(2);
        var rollback = s.Send(new Order.Rollback(Module) { RestoresData = true });
        await s.ReleaseLaterAsync(restore, seconds: 2);
        await s.ReplyAsync(rollback, Errno.Stale);
        await s.SettleAsync(second);
    }

    private static async Task TrustAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first);
        var trial = s.Hold("notes 2 describe");
        var upgrade = s.Send(new Order.Upgrade(s.Version()));
        await s.ReachAsync(trial);
        await s.ReplyAsync(s.Call(new JsonObject { ["prefix"] = "module trust require", ["state"] = "on" }), errno: 0);
        await s.ReleaseLaterAsync(trial, seconds: 0);
        await s.ReplyAsync(upgrade, Errno.PermissionDenied);
        await s.SettleAsync(first);
    }

    private static async Task UntrustedRollbackAsync(Script s)
    {
        await s.InstallAsync(s.Version(), s.Version());
        await s.ReplyAsync(s.Call(new JsonObject { ["prefix"] = "module trust require", ["state"] = "on" }), errno: 0);
        s.World.Disturb(); // The model knows no signatures.
        var runs = s.World.History.Runs.Count;
        await s.FailAsync(new Order.Rollback(Module), Errno.PermissionDenied);
        Expect(s.World.History.Runs.Count == runs, "no trial load");
    }

    private static async Task EnabledBeforePurgeAsync(Script s)
    {
        await s.InstallAsync(s.Version(), s.Version());
        s.World.Operator.Disable(Module);
        var trial = s.Hold("notes 1 describe");
        _ = s.Send(new Order.Rollback(Module));
        await s.ReachAsync(trial);
        var purge = s.Send(new Order.Purge(Module));
        await s.WaitAsync(1);
        s.World.Operator.Enable(Module);
        await s.UntilAsync(() => s.Serving is not null, "a run");
        var run = s.Serving;
        trial.Fail();
        await s.ReplyAsync(purge, Errno.Busy);
        await s.SettleAsync();
        Expect(s.Serving == run, "the same run", s.Serving);
    }

    private static async Task EnabledWhileStoppingAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var (run, shutdown) = (s.Serving!, s.Hold("notes 1 shutdown"));
        Breakpoints.Breakpoint[] notifications = [s.Hold("modules changed"), s.Hold("modules changed")];
        s.World.Operator.Disable(Module);
        var purge = s.Send(new Order.Purge(Module));
        await s.ReachAsync(shutdown);
        Array.ForEach(notifications, static notification => notification.Release());
        Expect(run.ShutdownReason == "disable", "the reason 'disable'", run.ShutdownReason);
        s.World.Operator.Enable(Module);
        await s.ReleaseLaterAsync(shutdown, seconds: 1);
        await s.ReplyAsync(purge, Errno.Busy);
        await s.SettleAsync();
    }

    private static async Task EnabledAtCommitAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        s.World.Operator.Disable(Module);
        await s.SettleAsync();
        var commit = s.Hold(SetChange);
        _ = s.Send(new Order.Purge(Module));
        await s.ReachAsync(commit);
        s.World.Operator.Enable(Module);
        await s.ReleaseLaterAsync(commit);
        await s.SettleAsync();
    }

    private static async Task PurgeDuringWriteAsync(Script s, string pattern)
    {
        var write = s.Hold(pattern);
        await HostScripts.StartJobAsync(s);
        await s.ReachAsync(write);
        s.World.Operator.Disable(JobOperator.Module);
        var purge = s.Send(new Order.Purge(JobOperator.Module));
        await s.ReleaseLaterAsync(write, seconds: 10);
        await s.ReplyAsync(purge, errno: 0);
        await s.WaitAsync(5);
        var left = s.World.Monitors.Store.Keys.FirstOrDefault(static key => key.Contains("/worker/", StringComparison.Ordinal));
        Expect(left is null, "no key of the module", left);
    }

    private static async Task JobsFirstAsync(Script s)
    {
        await HostScripts.StartJobAsync(s);
        await s.ReplyAsync(s.Call($"{JobOperator.Module} add"), errno: 0);
        s.World.Operator.Disable(JobOperator.Module);
        var deletion = s.Hold(@"rm mgr/worker/\S+");
        var purge = s.Send(new Order.Purge(JobOperator.Module));
        await s.ReachAsync(deletion);
        Expect(s.World.History.Jobs.Unfinished.Count == 0, "no job");
        deletion.Release();
        await s.ReplyAsync(purge, errno: 0);
    }
}
