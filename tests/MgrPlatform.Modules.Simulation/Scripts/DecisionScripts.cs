using MgrPlatform.Commands;
using MgrPlatform.Modules.Simulation.Model;
using static MgrPlatform.Modules.Simulation.Scripts.Script;

namespace MgrPlatform.Modules.Simulation.Scripts;

/// <summary>What a change to older code decides about the data, and which runs it stops for that.</summary>
internal static class DecisionScripts
{
    public static IEnumerable<(string, Func<Script, Task>)> All =>
    [
        ("a forced rollback restores no copy, and leaves a migration due", ForcedHalfDoneAsync),
        ("a forced rollback lets a running migration finish", ForcedDuringMigrationAsync),
        ("only the copy of the unfinished migration is restored without a flag", OlderCopyAsync),
        ("a refused rollback does not stop the module", RefusalAsync),
        ("a refused undo does not stop the module", RefusedUndoAsync),
        ("a second failed migration keeps the copy of the first", TwoFailedMigrationsAsync),
        ("a restore is not watched", UnwatchedRestoreAsync),
        ("a restore stays although its code does not load", BrokenRestoreAsync),
        ("code that does not load leaves the old run running", BrokenUpgradeAsync),
        ("a restore prefers whole data to newer leftovers", WholeCopyAsync),
        ("a damaged copy is not restored", DamagedCopyAsync),
        ("no copy is restored for a package that the manager lacks", MissingPreviousAsync),
        ("a store above the limit is not migrated or replaced without its flag", LargeStoreAsync),
        ("a migration that has filled the store is undone", FilledStoreAsync),
        ("a waiver applies only to its own command", WaiverAsync),
        ("a rollback does not wait for a load that hangs", HangingLoadAsync),
        ("the watch waits for the last write of a crashed run", LastWriteAsync),
        ("newer code that arrives during a rollback does not start", ArrivalAsync),
        ("a run whose package is lost does not migrate during a rollback", LostPackageAsync),
        ("a directory's newer run does not migrate while an older package is installed", NewerRunAsync),
        ("an upgrade is not undone if the version of the data is unknown", UnknownVersionAsync),
        ("a rollback sees a late write of the last manager", LateVersionAsync),
        ("a plugin directory with a lower store_version does not start", OlderDirectoryAsync),
    ];

    private static async Task ForcedHalfDoneAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version(storeVersion: 2));
        var third = s.Version(storeVersion: 3, static code => code with { Migration = Migration.FailsAtOnce });
        await s.InstallAsync(first);
        await s.UpgradeDisabledAsync(second, third);
        await s.SettleAsync(third);
        s.World.Operator.Disable(Module);
        await s.SucceedAsync(new Order.Rollback(Module) { IsForced = true });
        var seen = await s.SettleAsync(second);
        Expect(seen.Data is { Version: 2, MigratingFrom: 1 }, "data that version 2 has yet to migrate", seen);
    }

    private static async Task ForcedDuringMigrationAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var step = s.Hold("notes 2 migrate_store");
        _ = s.Send(new Order.Upgrade(s.Version(storeVersion: 2)));
        await s.ReachAsync(step);
        var rollback = s.Send(new Order.Rollback(Module) { IsForced = true });
        await s.ReleaseLaterAsync(step, seconds: 20);
        await s.ReplyAsync(rollback, errno: 0);
        Expect(!s.Keys.Contains("count.1", StringComparison.Ordinal), "wholly converted data", s.Keys);
    }

    private static async Task OlderCopyAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first, s.Version(storeVersion: 2));
        await s.FailAsync(new Order.Upgrade(s.FailingMigration(storeVersion: 3)) { WatchSeconds = 0 }, Errno.Invalid);
        await s.FailAsync(new Order.Upgrade(first), Errno.PermissionDenied);
    }

    private static async Task RefusalAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        await s.SucceedAsync(new Order.Upgrade(s.Version(storeVersion: 2)));
        var run = s.Serving;
        await s.FailAsync(new Order.Rollback(Module), Errno.PermissionDenied);
        await s.SettleAsync();
        Expect(s.Serving == run, "the same run", s.Serving);
    }

    private static async Task RefusedUndoAsync(Script s)
    {
        var (upgrade, second) = await s.BeginWatchedMigrationAsync();
        await s.AddAsync();
        var decision = s.Hold("mgr.x: read mgr/.packages/");
        var run = await s.RestartAsync();
        decision.Release();
        await s.ReplyAsync(upgrade, Errno.Invalid);
        await s.SettleAsync(second);
        Expect(s.Serving == run, "the same run", s.Serving);
    }

    private static async Task TwoFailedMigrationsAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first);
        await s.FailAsync(new Order.Upgrade(s.FailingMigration(storeVersion: 2)) { WatchSeconds = 0 }, Errno.Invalid);
        await s.FailAsync(new Order.Upgrade(s.FailingMigration(storeVersion: 3)) { WatchSeconds = 0 }, Errno.Invalid);
        var seen = await s.SettleAsync();
        Expect(seen is { Data.Version: 3, Copies: [{ Version: 1 }] }, "only the copy of the first attempt", seen);
        await s.SucceedAsync(new Order.Upgrade(first));
        await s.SettleAsync(first);
    }

    private static async Task UnwatchedRestoreAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first, s.Version(storeVersion: 2));
        var upgrade = s.Send(new Order.Upgrade(first) { RestoresData = true, WatchSeconds = 60 });
        await s.UntilAsync(() => s.Serving?.Code == first, "the start of version 1");
        await s.RestartAsync();
        await s.ReplyAsync(upgrade);
        await s.SettleAsync(first);
    }

    private static async Task BrokenRestoreAsync(Script s)
    {
        await s.InstallAsync(s.Version(), s.Version(storeVersion: 2));
        var broken = s.Version(change: static code => code with { IsBroken = true });
        await s.ReplyAsync(s.Send(new Order.Upgrade(broken) { RestoresData = true }));
        await s.SettleAsync(broken);
    }

    private static async Task BrokenUpgradeAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first);
        var run = s.Serving;
        var broken = s.Version(storeVersion: 2, static code => code with { IsBroken = true });
        var commit = s.Hold(SetPackage, skip: 1);
        var upgrade = s.Send(new Order.Upgrade(broken) { WatchSeconds = 0 });
        await s.UntilAsync(() => commit.Event is not null || upgrade.IsCompleted, "the end of the load");
        Expect(s.Serving == run, "the same run", s.Serving);
        commit.Release();
        await s.ReplyAsync(upgrade, Errno.Invalid);
        await s.SettleAsync(first);
    }

    private static async Task WholeCopyAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var whole = s.Keys;
        await s.FailAsync(new Order.Upgrade(s.FailingMigration(storeVersion: 2)), Errno.Invalid);
        s.World.Operator.Disable(Module);
        await s.SucceedAsync(new Order.Upgrade(s.Version(storeVersion: 2)));
        await s.SucceedAsync(new Order.Upgrade(s.Version(storeVersion: 3)));
        await s.SucceedAsync(s.Import(storeVersion: 3) with { SkipsCopy = true });
        await s.SucceedAsync(new Order.Rollback(Module) { RestoresData = true });
        Expect(s.Keys == whole, "the data from before the failed migration", s.Keys);
    }

    private static async Task DamagedCopyAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var piece = s.Hold(@"config-key set mgrp/store-copies/\S+ done");
        var step = s.Hold("notes 2 migrate_store");
        var upgrade = s.Send(new Order.Upgrade(s.FailingMigration(storeVersion: 2)));
        await s.ReachAsync(piece);
        piece.Release();
        await s.ReachAsync(step);

        // The content is a valid export, so only the checksum shows that it is not the copy.
        s.World.Models[Module].Abandon();
        s.World.Monitors.RunKeyCommand("config-key set", piece.Event!.Split(' ')[^2], s.Import().File);
        step.Release();
        var reply = await s.ReplyAsync(upgrade, Errno.Invalid);
        Expect(reply.Status.Contains("not rolled back", StringComparison.Ordinal), "no undo", reply.Status);
        await s.FailAsync(new Order.Rollback(Module) { RestoresData = true }, Errno.InputOutput);
    }

    private static async Task MissingPreviousAsync(Script s)
    {
        var (first, second) = (s.Version(), s.FailingMigration(storeVersion: 2));
        await s.InstallAsync(first);
        var step = s.Hold("notes 2 migrate_store");
        var upgrade = s.Send(new Order.Upgrade(second));
        await s.ReachAsync(step);
        s.World.Models[Module].Abandon();
        s.Active.Manager.Disk.Unfetchable.UnionWith([first.Version, second.Version]);
        s.Active.Manager.Disk.Keep(new HashSet<string>());
        s.Hold(@"mgr.x: config-key get mgrp/packages/\S+").FailOnArrival();
        step.Release();
        var reply = await s.ReplyAsync(upgrade, Errno.Invalid);
        Expect(reply.Status.Contains("cannot read the store_version of 1", StringComparison.Ordinal), "no undo", reply.Status);
    }

    private static async Task LargeStoreAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first);
        s.World.Operator.Disable(Module);
        await s.SucceedAsync(new Order.Upgrade(s.Version(storeVersion: 2)));
        var file = ExportFile.Of(Module, storeVersion: 1, number: 1, padding: StoreContent.MaxCopyBytes);
        await s.SucceedAsync(new Order.Import(Module, file));
        s.World.Disturb(); // The model refuses nothing for its size.
        await s.FailAsync(s.Import(), Errno.FileTooBig);
        await s.FailAsync(new Order.Upgrade(s.Version(storeVersion: 3)), Errno.FileTooBig);
        s.World.Operator.Enable(Module);
        var seen = await s.SettleAsync(mayBeDown: true);
        Expect(seen.Data.Version == 1, "no migration", seen.Data.Version);
    }

    private static async Task FilledStoreAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first);
        var write = s.Hold("set mgr/notes/layout");
        var upgrade = s.Send(new Order.Upgrade(s.FailingMigration(storeVersion: 2)));
        await s.ReachAsync(write);
        _ = s.World.Runners.Find(static run => run.IsMigrating)!.WriteAsync("padding", new string('x', StoreContent.MaxCopyBytes));
        await s.ReleaseLaterAsync(write, seconds: 1);
        await s.ReplyAsync(upgrade, Errno.Invalid);
        await s.SettleAsync(first);
    }

    private static async Task WaiverAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        s.World.Operator.Disable(Module);
        await s.SucceedAsync(new Order.Upgrade(s.Version(storeVersion: 2)) { SkipsCopy = true });
        await s.UpgradeDisabledAsync(s.Version(storeVersion: 2));
        var seen = await s.SettleAsync();
        Expect(seen.Copies.Count == 1, "a copy", seen);
    }

    private static async Task HangingLoadAsync(Script s)
    {
        await s.InstallAsync(s.Version(), s.Version(storeVersion: 2));
        var load = s.Hold("notes 2 initialize");
        s.Serving!.Crash();
        await s.ReachAsync(load);
        var rollback = s.Send(new Order.Rollback(Module) { RestoresData = true });
        await s.WaitAsync(15);
        Expect(rollback.IsCompleted, "a reply before the timeout of the load");
    }

    private static async Task LastWriteAsync(Script s)
    {
        var (upgrade, second) = await s.BeginWatchedMigrationAsync();
        var write = s.Hold(WriteKey);
        _ = s.Call();
        await s.ReachAsync(write);
        s.Serving!.Crash();
        await s.ReleaseLaterAsync(write, seconds: 10);
        await s.ReplyAsync(upgrade, Errno.Invalid);
        await s.SettleAsync(second);
    }

    private static async Task ArrivalAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version(storeVersion: 2));
        var disk = s.Standby.Disk;
        disk.Unfetchable.Add(second.Version);
        await s.InstallAsync(first);
        var step = s.Hold("notes 2 migrate_store");
        _ = s.Send(new Order.Upgrade(second) { WatchSeconds = 0, IsSentOnce = true });
        await s.ReachAsync(step);
        s.FailOver(isFinal: true);
        step.Fail();
        var commit = s.Hold(SetChange);
        var rollback = s.Send(new Order.Rollback(Module));
        await s.ReachAsync(commit);
        disk.Unfetchable.Clear();
        await s.WaitAsync(40);
        Expect(s.Serving is null, "no run before the commit", s.Serving);
        commit.Release();
        await s.ReplyAsync(rollback, errno: 0);
        await s.SettleAsync(first);
    }

    private static async Task LostPackageAsync(Script s)
    {
        var (first, second) = (s.Version(), s.Version(storeVersion: 2));
        await s.InstallAsync(first);
        var copy = s.Hold(SetCopies);
        await s.UpgradeDisabledAsync(second);
        await s.ReachAsync(copy);
        var disk = s.Active.Manager.Disk;
        disk.Unfetchable.Add(second.Version);
        disk.Keep(new HashSet<string>());
        await s.WaitAsync(5);
        var commit = s.Hold(SetChange);
        var rollback = s.Send(new Order.Rollback(Module));
        await s.ReleaseLaterAsync(copy, seconds: 3);
        await s.ReleaseLaterAsync(commit, seconds: 10);
        await s.ReplyAsync(rollback);
        await s.SettleAsync(first);
    }

    private static async Task NewerRunAsync(Script s)
    {
        s.Traits = Traits.MigratesStore;
        await s.SaveAsync(s.Version());
        s.World.Models[Module].Abandon(); // It does not follow a change from a directory to a package.
        var copy = s.Hold(SetCopies);
        s.World.Operator.Publish(s.Version(storeVersion: 2));
        _ = s.World.Operator.ReloadAsync(s.Active, Module);
        await s.ReachAsync(copy);

        // The directory gets older code again, which does not load.
        s.World.Operator.Publish(s.Version(change: static code => code with { IsBroken = true }));
        _ = s.World.Operator.ReloadAsync(s.Active, Module);
        await s.WaitAsync(2);
        s.Traits = Migrating;
        var (package, commit) = (s.Version(), s.Hold(SetPackage));
        _ = s.Send(new Order.Upgrade(package) { IsFirst = true });
        await s.ReleaseLaterAsync(copy, seconds: 3);
        await s.ReleaseLaterAsync(commit);
        await s.UntilAsync(() => s.Serving?.Code == package, "the start of the package");
    }

    private static async Task UnknownVersionAsync(Script s)
    {
        var (upgrade, _) = await s.BeginWatchedMigrationAsync();
        s.World.Models[Module].Abandon();
        s.World.Monitors.Set($"mgr/.store-versions/{Module}", "damaged");
        s.Serving!.Crash();
        var reply = await s.ReplyAsync(upgrade, Errno.Invalid);
        Expect(reply.Status.Contains("not rolled back", StringComparison.Ordinal), "no undo", reply.Status);
    }

    private static async Task LateVersionAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first);
        var begin = s.Hold(SetStoreVersion);
        await s.UpgradeDisabledAsync(s.Version(storeVersion: 2));
        await s.ReachAsync(begin);
        s.World.Monitors.AcceptsLateWrites = true;
        s.World.Operator.Disable(Module);
        s.FailOver();
        var trial = s.Hold("notes 1 describe");
        var rollback = s.Send(new Order.Rollback(Module));
        await s.ReachAsync(trial);
        await s.WaitAsync(5);
        s.World.ViewLag = 60;
        begin.Release();
        await s.ReleaseLaterAsync(trial, seconds: 1);
        await s.ReplyAsync(rollback, errno: 0);
        await s.SettleAsync(first);
    }

    private static async Task OlderDirectoryAsync(Script s)
    {
        s.Traits = Traits.MigratesStore;
        await s.SaveAsync(s.Version(storeVersion: 2));
        s.Active.Manager.Disk.Save(s.Version());
        s.Serving!.Crash();
        await s.WaitAsync(30);
        Expect(s.Serving is null, "no run", s.Serving);
    }
}
