using MgrPlatform.Commands;
using MgrPlatform.Modules.Simulation.Model;
using static MgrPlatform.Modules.Simulation.Scripts.Script;

namespace MgrPlatform.Modules.Simulation.Scripts;

/// <summary>Restores, imports and purges, and the copies that they leave. The operator's model checks the content of each copy.</summary>
internal static class DataScripts
{
    public static IEnumerable<(string, Func<Script, Task>)> All =>
    [
        ("a plain rollback undoes a half-done migration, and keeps it", HalfDoneAsync),
        ("an automatic undo keeps the leftovers of the migration", LeftoversAsync),
        ("an import numbers the half-done migration that it replaces last", ImportOverHalfDoneAsync),
        ("a restore takes the newest readable copy, and keeps what it replaces", RestoreAsync),
        ("failed upgrades do not evict the only copy of newer data", FailedUpgradesAsync),
        ("imports evict the oldest copy, but not the one that a rollback needs", EvictionAsync),
        ("--no-data-copy keeps no copy", NoCopyAsync),
        ("an eviction is named although its write returns an error", EvictionWithErrorAsync),
        ("an import does not replace one that has yet to be made", TwoImportsAsync),
        ("a resent import runs once", ResentImportAsync),
        ("the same file can be imported twice", RepeatedImportAsync),
        ("an import into a plugin directory fails with its migration", FailedImportAsync),
        ("an upgrade that fails on imported, partly migrated data is undone", PartlyMigratedImportAsync),
        ("an import during a purge is not deleted", ImportDuringPurgeAsync),
        ("a module that is enabled during a purge waits for it", EnableDuringPurgeAsync),
        ("a purge survives a failover", InterruptedPurgeAsync),
        ("a purge reports an error of the monitors", FailedPurgeAsync),
    ];

    private static async Task HalfDoneAsync(Script s)
    {
        var (first, second) = (s.Version(), s.FailingMigration(storeVersion: 2));
        await s.InstallAsync(first);
        await s.FailAsync(new Order.Upgrade(second) { WatchSeconds = 0 }, Errno.Invalid);
        var halfDone = (await s.SettleAsync(second)).Data;
        await s.SucceedAsync(new Order.Rollback(Module));
        var seen = await s.SettleAsync(first);
        Expect(seen.Copies.SequenceEqual([seen.Data, halfDone]), "the restored data, and then the partly migrated data", seen);
    }

    private static async Task LeftoversAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first);
        await s.FailAsync(new Order.Upgrade(s.FailingMigration(storeVersion: 2)), Errno.Invalid);
        var seen = await s.SettleAsync(first);
        Expect(seen.Copies is [{ Version: 1 }, { MigratingFrom: 1 }], "the restored data, and then the partly migrated data", seen);
    }

    private static async Task ImportOverHalfDoneAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var before = new StoreContent(s.Keys);
        await s.FailAsync(new Order.Upgrade(s.FailingMigration(storeVersion: 2)) { WatchSeconds = 0 }, Errno.Invalid);
        await s.SettleAsync();
        await s.SucceedAsync(s.Import(storeVersion: 2));
        var seen = await s.SettleAsync();
        Expect(seen.Copies is [var first, { MigratingFrom: 1 }] && first == before, "the data from before the migration first", seen);
    }

    private static async Task RestoreAsync(Script s)
    {
        var (first, second, third) = (s.Version(), s.Version(storeVersion: 2), s.Version(storeVersion: 3));
        await s.InstallAsync(first, second);
        var wanted = s.Keys;
        await s.InstallAsync(third);
        var replaced = s.Keys;
        await s.SucceedAsync(new Order.Rollback(Module) { RestoresData = true });
        var seen = await s.SettleAsync(second);
        Expect(seen.Data.Keys == wanted && seen.Copies[0].Keys == replaced, "the data of version 2, and a copy of version 3", seen);
    }

    private static async Task FailedUpgradesAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first, s.Version(storeVersion: 2));
        var newer = (await s.SettleAsync()).Data;
        await s.SucceedAsync(new Order.Rollback(Module) { RestoresData = true });
        for (var attempt = 0; attempt < 4; attempt++)
        {
            await s.AddAsync();
            await s.FailAsync(new Order.Upgrade(s.FailingMigration(storeVersion: 2)), Errno.Invalid);
            var seen = await s.SettleAsync(first);
            Expect(seen.Copies.Contains(newer), "the copy of the newer data", seen);
            Expect(seen.Copies[0] is { Version: 1, MigratingFrom: null }, "the data from before the migration as copy 1", seen);
        }
    }

    private static async Task EvictionAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first);
        var wanted = s.Keys;
        await s.InstallAsync(s.Version(storeVersion: 2));
        List<StoreContent> replaced = [];
        for (var import = 0; import < 4; import++)
        {
            replaced.Add((await s.SettleAsync()).Data);
            await s.SucceedAsync(s.Import(storeVersion: 2));
        }

        var seen = await s.SettleAsync();
        StoreContent[] expected = [replaced[3], replaced[2], new(wanted)];
        Expect(seen.Copies.SequenceEqual(expected), "the two newest copies and the way back", seen);
        await s.SucceedAsync(new Order.Rollback(Module) { RestoresData = true });
        await s.SettleAsync(first);
        Expect(s.Keys == wanted, "the data of version 1", s.Keys);
    }

    private static async Task NoCopyAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        await s.SucceedAsync(s.Import() with { SkipsCopy = true });
        await s.SucceedAsync(new Order.Upgrade(s.Version(storeVersion: 2)) { SkipsCopy = true });
        var seen = await s.SettleAsync();
        Expect(seen.Copies.Count == 0, "no copy", seen);
        await s.FailAsync(new Order.Rollback(Module) { RestoresData = true }, Errno.PermissionDenied);
    }

    private static async Task EvictionWithErrorAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        for (var import = 0; import < Expectation.MaxCopies; import++)
        {
            await s.SucceedAsync(s.Import());
        }

        await s.SettleAsync();
        s.Hold($"{SetCopies} done").FailOnArrival();
        await s.ReplyAsync(s.Send(s.Import()));
        await s.SettleAsync();
    }

    private static async Task TwoImportsAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var copy = s.Hold(SetCopies);
        _ = s.Send(s.Import());
        await s.ReachAsync(copy);
        var (second, third) = (s.Send(s.Import()), s.Send(s.Import()));
        await s.ReleaseLaterAsync(copy);
        await s.ReplyAsync(second, errno: 0);
        await s.ReplyAsync(third, errno: 0);
        await s.SettleAsync();
    }

    private static async Task ResentImportAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var commit = s.Hold($"{SetChange} done");
        var resend = s.Hold("client: resend");
        var import = s.Send(s.Import());
        await s.ReachAsync(commit);
        s.FailOver();
        commit.Release();
        await s.UntilAsync(() => s.Serving is not null, "a run on the imported data");
        await s.AddAsync();
        var written = s.Keys;
        resend.Release();
        await s.ReplyAsync(import, errno: 0);
        await s.SettleAsync();
        Expect(s.Keys == written, "the write after the import", s.Keys);
    }

    private static async Task RepeatedImportAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var import = s.Import();
        await s.SucceedAsync(import);
        await s.AddAsync();
        await s.SucceedAsync(new Order.Import(Module, import.File));
        await s.SettleAsync();
        Expect(s.Keys == import.Data.Keys, "the file's data", s.Keys);
    }

    private static async Task FailedImportAsync(Script s)
    {
        s.Traits = Traits.MigratesStore;
        var code = s.FailingMigration(storeVersion: 2);
        await s.SucceedAsync(s.Import(storeVersion: 2));
        s.World.Operator.Publish(code);
        s.World.Operator.Enable(Module);
        await s.UntilAsync(() => s.Serving is not null, "a run");
        await s.FailAsync(s.Import(storeVersion: 1), Errno.Invalid);
        await s.SettleAsync();
    }

    private static async Task PartlyMigratedImportAsync(Script s)
    {
        var second = s.Version(storeVersion: 2);
        await s.InstallAsync(second);
        s.World.Operator.Disable(Module);
        await s.SucceedAsync(s.Import(storeVersion: 2, migratingFrom: 1));

        // Only the upgrade of an enabled module is watched, and version 2 must not finish the migration first.
        var load = s.Hold("notes 1 initialize");
        s.World.Operator.Enable(Module);
        await s.ReachAsync(load);
        var commit = s.Hold($"{SetPackage} done");
        var upgrade = s.Send(new Order.Upgrade(s.FailingMigration(storeVersion: 3)));
        await s.ReachAsync(commit);
        commit.Release();
        await s.WaitAsync(1);
        s.World.Disturb();
        load.Fail();
        await s.ReplyAsync(upgrade, Errno.Invalid);
        await s.SettleAsync(second);
    }

    private static async Task ImportDuringPurgeAsync(Script s)
    {
        var (deletion, purge) = await BeginPurgeAsync(s, isSentOnce: false);
        var file = s.Import(storeVersion: 2);
        var import = s.Send(file);
        await s.ReleaseLaterAsync(deletion);
        await s.ReplyAsync(purge, errno: 0);
        await s.ReplyAsync(import, errno: 0);
        var seen = await s.SettleAsync();
        Expect(seen.Data == file.Data, "the imported data", seen);
    }

    private static async Task EnableDuringPurgeAsync(Script s)
    {
        var (deletion, purge) = await BeginPurgeAsync(s, isSentOnce: false);
        s.World.Operator.Enable(Module);
        await s.WaitAsync(5);
        _ = s.Call();
        await s.ReleaseLaterAsync(deletion);
        await s.ReplyAsync(purge, errno: 0);
        await s.SettleAsync();
        Expect(!s.Keys.Contains("file", StringComparison.Ordinal), "none of the purged keys", s.Keys);
    }

    private static async Task InterruptedPurgeAsync(Script s)
    {
        var (deletion, _) = await BeginPurgeAsync(s, isSentOnce: true);
        s.FailOver();
        deletion.Release();
        var seen = await s.SettleAsync();
        Expect(seen is { Option: null, Copies: [] } && seen.Data == StoreContent.Empty, "no option, key or copy", seen);
    }

    private static async Task FailedPurgeAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        s.World.Operator.Disable(Module);
        s.Hold(SetChange).FailOnArrival();
        await s.FailAsync(new Order.Purge(Module), Errno.InputOutput);
        await s.SettleAsync();
    }

    /// <summary>Holds the purge of a migrated store at its second key.</summary>
    private static async Task<(Breakpoints.Breakpoint Deletion, Task<CommandResult> Purge)> BeginPurgeAsync(Script s, bool isSentOnce)
    {
        await s.InstallAsync(s.Version(), s.Version(storeVersion: 2));
        await s.SucceedAsync(s.Import(storeVersion: 2));
        s.World.Operator.Disable(Module);
        await s.SettleAsync();
        var deletion = s.Hold(WriteKey, skip: 1);
        var purge = s.Send(new Order.Purge(Module) { IsSentOnce = isSentOnce });
        await s.ReachAsync(deletion);
        return (deletion, purge);
    }
}
