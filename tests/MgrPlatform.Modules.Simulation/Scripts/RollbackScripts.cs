using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Simulation.Model;
using static MgrPlatform.Modules.Simulation.Scripts.Script;

namespace MgrPlatform.Modules.Simulation.Scripts;

/// <summary>Which version and which options a rollback leaves.</summary>
internal static class RollbackScripts
{
    public static IEnumerable<(string, Func<Script, Task>)> All =>
    [
        ("a rollback during the commit of an undo goes back once", static s => DuringUndoAsync(s, SetPackage, skip: 1)),
        ("a rollback just after the commit of an undo goes back once", static s => DuringUndoAsync(s, $"{SetPackage} done", skip: 1)),
        ("a rollback during the restore of an undo goes back once", static s => DuringUndoAsync(s, "rm mgr/notes/count.3", skip: 0)),
        ("a rollback during the start after an undo goes back once", static s => DuringUndoAsync(s, "notes 2 start", skip: 0)),
        ("a rollback that waits for an upgrade does nothing", static s => WaitsForUpgradeAsync(s, isReadFirst: true)),
        ("a rollback that arrives during the commit of an upgrade does nothing", static s => WaitsForUpgradeAsync(s, isReadFirst: false)),
        ("a rollback after a finished undo keeps the restored version", AfterUndoAsync),
        ("a rollback after an undo whose command has returned keeps the restored version", AfterLostCommandAsync),
        ("a rollback acts only on the version that it names", FromAsync),
        ("a rollback without --from is refused, also after a failover", WithoutFromAsync),
        ("a rollback during a watch ends it", DuringWatchAsync),
        ("a rollback keeps an option that was changed after the upgrade", KeepsOptionAsync),
        ("an undo keeps an option that was changed during the watch", UndoKeepsOptionAsync),
        ("an upgrade is refused if the manager's section overrides its option", OverriddenOptionAsync),
        ("a rollback restores an option that the manager's section overrides", RestoresOverriddenOptionAsync),
        ("a rollback does not switch the sandbox off again without --grant", SandboxOptionAsync),
        ("a rollback is refused for an invalid option that the manager has not seen yet", InvalidOptionAsync),
        ("an undo is not refused for an invalid option, and health names it", UndoWithInvalidOptionAsync),
        ("a forced rollback lowers the version of the data", ForcedAsync),
    ];

    private static async Task DuringUndoAsync(Script s, string pattern, int skip)
    {
        var (first, second, third) = (s.Version(), s.Version(storeVersion: 2), s.FailingMigration(storeVersion: 3));
        await s.InstallAsync(first, second);
        var before = s.Keys;
        var undo = s.Hold(pattern, skip);
        var upgrade = s.Send(new Order.Upgrade(third));
        await s.ReachAsync(undo);
        var rollback = s.Send(new Order.Rollback(Module, From: third) { RestoresData = true });
        await s.ReleaseLaterAsync(undo);
        await s.ReplyAsync(upgrade, Errno.Invalid);
        await s.ReplyAsync(rollback);
        await s.SettleAsync(second);
        Expect(s.Keys == before, "the data of version 2", s.Keys);
    }

    private static async Task WaitsForUpgradeAsync(Script s, bool isReadFirst)
    {
        await s.InstallAsync(s.Version(), s.Version());
        var third = s.Version();
        var commit = s.Hold(SetPackage);
        _ = s.Send(new Order.Upgrade(third) { WatchSeconds = 0 });
        await s.ReachAsync(commit);
        var read = s.Hold("read mgr/.packages/");
        var rollback = s.Send(new Order.Rollback(Module));
        await s.ReleaseLaterAsync(isReadFirst ? read : commit, seconds: 0);
        await s.WaitAsync(2);
        commit.Release();
        read.Release();
        var reply = await s.ReplyAsync(rollback);
        await s.SettleAsync(third);
        Expect($"{reply.OutputText}{reply.Status}".Contains("nothing", StringComparison.Ordinal), "a reply that says so", reply.Status);
    }

    private static async Task AfterUndoAsync(Script s)
    {
        var (first, second, third) = (s.Version(), s.Version(), s.FailingMigration(storeVersion: 2));
        await s.InstallAsync(first, second);
        await s.FailAsync(new Order.Upgrade(third), Errno.Invalid);
        await s.SettleAsync(second);
        await s.SucceedAsync(new Order.Rollback(Module, From: third));
        await s.SettleAsync(second);
    }

    private static async Task AfterLostCommandAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version());
        await s.InstallAsync(first, second);
        s.Hold(SetPackage, skip: 1).FailOnArrival();
        var start = s.Hold("notes 2 start");
        var broken = s.Version(change: static code => code with { IsBroken = true });
        await s.FailAsync(new Order.Upgrade(broken), Errno.InputOutput);
        await s.ReachAsync(start);
        var rollback = s.Send(new Order.Rollback(Module, From: broken));
        await s.ReleaseLaterAsync(start);
        await s.ReplyAsync(rollback, errno: 0);
        await s.SettleAsync(second);
    }

    private static async Task FromAsync(Script s)
    {
        var (first, second, third) = (s.Version(), s.Version(), s.FailingMigration(storeVersion: 2));
        await s.InstallAsync(first, second);
        await s.FailAsync(new Order.Upgrade(third), Errno.Invalid);
        await s.SucceedAsync(new Order.Rollback(Module, From: third));
        await s.SettleAsync(second);
        await s.SucceedAsync(new Order.Rollback(Module, From: second));
        await s.SucceedAsync(new Order.Rollback(Module, From: second));
        await s.SettleAsync(first);
    }

    private static async Task WithoutFromAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version());
        await s.InstallAsync(first, second);
        await s.ReplyAsync(s.Command("module rollback"), Errno.Invalid);
        s.FailOver();
        await s.SettleAsync(second);
        var reply = await s.ReplyAsync(s.Command("module rollback"), Errno.Invalid);
        Expect(reply.Status.EndsWith("'ceph module rollback notes --from 2'", StringComparison.Ordinal), "the line to run", reply.Status);
        await s.SettleAsync(second);
    }

    private static async Task InvalidOptionAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version());
        await s.InstallAsync(first, second);
        s.World.ViewLag = 3;
        s.World.Disturb(); // The model knows no types.
        s.World.Operator.SetOption(Module, "365d");
        await s.FailAsync(new Order.Rollback(Module), Errno.Invalid);
        s.World.Operator.SetOption(Module, "365");
        await s.SucceedAsync(new Order.Rollback(Module));
        await s.SettleAsync(first);
    }

    private static async Task UndoWithInvalidOptionAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version());
        await s.InstallAsync(first);
        var upgrade = s.Send(new Order.Upgrade(second) { WatchSeconds = 60 });
        await s.UntilAsync(() => s.Serving?.Code == second, "the start of version 2");
        await s.WaitAsync(2);
        s.World.Operator.SetOption(Module, "365d");
        s.Serving!.Crash();
        await s.ReplyAsync(upgrade, Errno.Invalid);
        await s.SettleAsync(first);
        s.FailOver();
        await s.SettleAsync(first);
        Expect(s.Active.Checks.ContainsKey("MGR_MODULE_OPTION"), "the health check");
        await s.ReplyAsync(s.Command("module wait"), Errno.Invalid);
    }

    private static async Task DuringWatchAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version());
        await s.InstallAsync(first);
        var upgrade = s.Send(new Order.Upgrade(second) { WatchSeconds = 60 });
        await s.UntilAsync(() => s.Serving?.Code == second, "the start of version 2");
        await s.SucceedAsync(new Order.Rollback(Module));
        await s.ReplyAsync(upgrade, Errno.Canceled);
        await s.SettleAsync(first);
    }

    private static async Task KeepsOptionAsync(Script s)
    {
        await s.InstallAsync(s.Version(), s.Version());
        s.World.Operator.SetOption(Module, "365");
        await s.SucceedAsync(new Order.Rollback(Module));
        var seen = await s.SettleAsync();
        Expect(seen.Option == "365", "the operator's value", seen);
    }

    private static async Task UndoKeepsOptionAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version());
        await s.InstallAsync(first);
        var upgrade = s.Send(new Order.Upgrade(second) { WatchSeconds = 60 });
        await s.UntilAsync(() => s.Serving?.Code == second, "the start of version 2");
        await s.WaitAsync(2);
        s.World.Operator.SetOption(Module, "365");
        s.Serving!.Crash();
        await s.ReplyAsync(upgrade, Errno.Invalid);
        var seen = await s.SettleAsync(first);
        Expect(seen.Option == "365", "the operator's value", seen);
    }

    private static async Task OverriddenOptionAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first);
        s.Active.Manager.OwnOptions[StoreKey.Of(Module, Code.OptionName)] = first.Option!;
        s.World.Disturb(); // The model does not know the manager's section.
        var reply = await s.ReplyAsync(s.Send(new Order.Upgrade(s.Version())));
        Expect(!reply.IsSuccess && reply.Status.Contains("mgr.x", StringComparison.Ordinal), "an error with the section", reply.Status);
        await s.SettleAsync(first);
    }

    private static async Task RestoresOverriddenOptionAsync(Script s)
    {
        var (first, key) = (s.Version(), StoreKey.Of(Module, Code.OptionName));
        await s.InstallAsync(first, s.Version());
        s.Active.Manager.OwnOptions[key] = first.Option!;
        s.World.Disturb();
        var rollback = s.Call(new JsonObject { ["prefix"] = "module rollback", ["module"] = Module, ["from"] = "2" });
        await s.UntilAsync(() => s.World.Monitors.Options[key] == first.Option, "the earlier value in the section mgr");
        s.Active.Manager.OwnOptions.Clear();
        await s.ReplyAsync(rollback);
    }

    private static async Task SandboxOptionAsync(Script s)
    {
        await s.SucceedAsync(new Order.Upgrade(s.Version()) { IsFirst = true, OtherOptions = [("sandbox", "off")] });
        await s.SucceedAsync(new Order.Upgrade(s.Version()) { OtherOptions = [("sandbox", null)] });
        await s.SucceedAsync(new Order.Rollback(Module));
        Expect(!s.World.Monitors.Options.ContainsKey(StoreKey.Of(Module, "sandbox")), "no value of the option");
    }

    private static async Task ForcedAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first, s.Version(storeVersion: 2));
        var before = s.Keys;
        await s.FailAsync(new Order.Rollback(Module), Errno.PermissionDenied);
        await s.SucceedAsync(new Order.Rollback(Module) { IsForced = true });
        var seen = await s.SettleAsync(first);
        Expect(seen.Data == new StoreContent(before), "unchanged keys of version 1", seen);
    }
}
