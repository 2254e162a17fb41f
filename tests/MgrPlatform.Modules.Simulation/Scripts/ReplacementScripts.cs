using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Simulation.Model;
using static MgrPlatform.Modules.Simulation.Scripts.Script;

namespace MgrPlatform.Modules.Simulation.Scripts;

/// <summary>A change of options or data is recorded, and then interrupted, overtaken or seen late.</summary>
internal static class ReplacementScripts
{
    private const string RemoveChange = @"rm mgr/\.changes/notes/\S+";

    public static IEnumerable<(string, Func<Script, Task>)> All =>
    [
        ("equal data is kept once, and not at all if it stays", EqualDataAsync),
        ("half-replaced data is not kept as a copy", HalfReplacedAsync),
        ("a restore that evicts its own copy survives a failover", EvictedDuringRestoreAsync),
        ("data that is written before an interrupted replacement begins is kept", WrittenMeanwhileAsync),
        ("a second copy of one replacement is numbered after the first, and evicted before it", SecondCopyAsync),
        ("an import discards the state that the module hands over", HandOverAsync),
        ("an import stops the module before its commit", StopBeforeImportAsync),
        ("an import of a later version or during a watch is refused", RefusedImportAsync),
        ("an import that is resent before it is made runs once", ResentEarlyAsync),
        ("a resent import that was never finished runs again", ResentUnfinishedAsync),
        ("an import takes over from a failed restore, also after a failover", TakeOverAsync),
        ("an import that the last manager commits late stops the module", LateImportAsync),
        ("a finished change is not repeated on a lagging view", FinishedChangeAsync),
        ("no run starts before the end of an attempt", AttemptAsync),
        ("a previous package does not start on data that is to be replaced", PreviousPackageAsync),
        ("a change that was never committed has no effect, and is deleted", UncommittedAsync),
        ("an upgrade takes over options that are not stored yet", static s => UnstoredOptionsAsync(s, isRollback: false)),
        ("a rollback undoes options that are not stored yet", static s => UnstoredOptionsAsync(s, isRollback: true)),
        ("a plugin directory does not get the options of the package that replaces it", DirectoryOptionsAsync),
        ("commands are refused while a replacement fails", FailedReplacementAsync),
    ];

    private static async Task EqualDataAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var (one, other) = (s.Import(), s.Import());
        await s.SucceedAsync(one with { SkipsCopy = true });
        await s.SucceedAsync(new Order.Import(Module, one.File));
        Expect((await s.SettleAsync()).Copies.Count == 0, "no copy");
        foreach (var import in new[] { other, one, other })
        {
            await s.SucceedAsync(new Order.Import(Module, import.File));
        }

        var seen = await s.SettleAsync();
        Expect(seen.Copies.SequenceEqual([one.Data, other.Data]), "one copy of each file", seen);
    }

    private static async Task HalfReplacedAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        await s.FailOverAtAsync(WriteKey, s.Import(), seconds: 1);
        await s.SettleAsync();
    }

    private static async Task EvictedDuringRestoreAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first, s.Version(storeVersion: 2));
        await s.SucceedAsync(s.Import(storeVersion: 2));
        await s.SucceedAsync(s.Import(storeVersion: 2));
        await s.SettleAsync();
        await s.FailOverAtAsync(WriteKey, new Order.Rollback(Module) { RestoresData = true });
        await s.SettleAsync(first);
    }

    private static async Task WrittenMeanwhileAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var import = s.Import();
        var first = new StoreContent(s.Keys);
        await s.SucceedAsync(import);
        await InterruptWithWriteAsync(s, new Order.Import(Module, import.File));
        var seen = await s.SettleAsync();
        Expect(seen.Copies[0].Keys.Contains("other=", StringComparison.Ordinal), "the newest copy with that write", seen);
        Expect(seen.Copies[1] == first, "the copy of the first import as copy 2", seen);
    }

    private static async Task SecondCopyAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var whole = new StoreContent(s.Keys);
        await InterruptWithWriteAsync(s, s.Import());
        var interrupted = await s.SettleAsync();
        Expect(interrupted.Copies is [var first, _] && first == whole, "the first copy as copy 1", interrupted);
        await s.SucceedAsync(s.Import());
        await s.SucceedAsync(s.Import());
        var seen = await s.SettleAsync();
        Expect(seen.Copies.Contains(whole), "the first copy", seen);
    }

    /// <summary>A manager of an earlier release is active for a moment, and changes a key before the data is marked.</summary>
    private static async Task InterruptWithWriteAsync(Script s, Order order)
    {
        var mark = s.Hold(SetStoreVersion);
        var reply = s.Send(order);
        await s.ReachAsync(mark);
        s.World.Models[Module].Abandon();
        s.World.Monitors.Set(StoreKey.Of(Module, "other"), "1");
        s.FailOver();
        mark.Release();
        await s.ReplyAsync(reply, errno: 0);
    }

    private static async Task HandOverAsync(Script s)
    {
        s.Traits = Migrating | Traits.HandsOverState;
        await s.InstallAsync(s.Version());
        await s.SucceedAsync(s.Import());
        await s.AddAsync();
        Expect(s.Keys.Contains("count.1=101@", StringComparison.Ordinal), "a count that continues from the file's", s.Keys);
    }

    private static async Task StopBeforeImportAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var commit = s.Hold(SetChange);
        _ = s.Send(s.Import());
        await s.ReachAsync(commit);
        var call = s.Call();
        await s.ReleaseLaterAsync(commit, seconds: 2);
        await s.ReplyAsync(call, errno: 0);
        await s.SettleAsync();
        Expect(s.Keys.Contains("count.1=101@", StringComparison.Ordinal), "the call's write in the imported data", s.Keys);
    }

    private static async Task RefusedImportAsync(Script s)
    {
        await s.BeginWatchedMigrationAsync();
        await s.FailAsync(s.Import(storeVersion: 2), Errno.Busy);
        await s.SettleAsync();
        await s.FailAsync(s.Import(storeVersion: 3), Errno.PermissionDenied);
    }

    private static async Task ResentEarlyAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var attempt = s.Hold(@"mgr.y: read mgr/\.changes/notes/\S+");
        await s.FailOverAtAsync($"{SetChange} done", s.Import());
        await s.WaitAsync(10);
        var again = s.Hold($"mgr.y: {SetChange}");
        attempt.Release();
        await s.WaitAsync(20);
        Expect(again.Event is null, "no second import");
        await s.SettleAsync();
    }

    private static async Task ResentUnfinishedAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        s.World.Operator.Disable(Module);
        var resend = s.Hold("client: resend");
        s.Hold($"mgr.y: {WriteKey}").FailOnArrival();
        var first = s.Import();
        await s.FailOverAtAsync($"{SetChange} done", first);
        await s.SucceedAsync(s.Import());
        resend.Release();
        var seen = await s.SettleAsync();
        Expect(seen.Data == first.Data, "the data of the resent import", seen);
    }

    private static async Task TakeOverAsync(Script s)
    {
        await s.InstallAsync(s.Version(), s.Version(storeVersion: 2));
        s.World.Operator.Disable(Module);
        s.Hold(SetCopies).FailOnArrival();
        await s.FailAsync(new Order.Rollback(Module) { RestoresData = true }, Errno.Invalid);
        var import = s.Import();
        await s.FailOverAtAsync($"{SetChange} done", import);
        var seen = await s.SettleAsync();
        Expect(seen.Data == import.Data, "the imported data", seen);
    }

    private static async Task LateImportAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var import = s.Import() with { IsSentOnce = true };
        var commit = s.Hold(SetChange);
        _ = s.Send(import);
        await s.ReachAsync(commit);
        s.World.Monitors.AcceptsLateWrites = true;
        s.FailOver();
        await s.UntilAsync(() => s.Serving is not null, "a run on the next manager");
        await s.AddAsync();
        commit.Release();
        var seen = await s.SettleAsync();
        Expect(seen.Data == import.Data, "the imported data", seen);
    }

    private static async Task FinishedChangeAsync(Script s)
    {
        await s.InstallAsync(s.Version(), s.Version(storeVersion: 2));
        s.World.Operator.Disable(Module);
        s.World.ViewLag = 30;
        var end = s.Hold($"{RemoveChange} done");
        _ = s.Send(new Order.Rollback(Module) { RestoresData = true, IsSentOnce = true });
        await s.ReachAsync(end);
        s.FailOver();
        s.World.Operator.SetOption(Module, "365");
        end.Release();
        await s.WaitAsync(s.World.ViewLag);
        await s.SettleAsync();
    }

    private static async Task AttemptAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        s.World.Operator.Disable(Module);
        await s.SettleAsync();
        var end = s.Hold($"{RemoveChange} done");
        _ = s.Send(s.Import());
        await s.ReachAsync(end);
        s.World.Operator.Enable(Module);
        await s.WaitAsync(5);
        Expect(s.Serving is null, "no run", s.Serving);
    }

    private static async Task PreviousPackageAsync(Script s)
    {
        var (first, second, third) = (s.Version(), s.Version(storeVersion: 2), s.Version());
        var disk = s.Standby.Disk;
        disk.Unfetchable.Add(third.Version);
        await s.InstallAsync(first, second);
        var attempt = s.Hold(@"mgr.y: read mgr/\.changes/notes/\S+");
        s.Active.Manager.IsFinished = true;
        var upgrade = new Order.Upgrade(third) { RestoresData = true, IsSentOnce = true };
        await s.FailOverAtAsync($"{SetPackage} done", upgrade);
        await s.ReachAsync(attempt);
        attempt.Fail();
        await s.WaitAsync(8);
        Expect(s.Serving is null, "no run", s.Serving);
        disk.Unfetchable.Clear();
        await s.SettleAsync(third);
    }

    private static async Task UncommittedAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first);
        s.World.Operator.Disable(Module);
        s.Hold(SetPackage).FailOnArrival();
        await s.FailAsync(new Order.Upgrade(s.Version()), Errno.InputOutput);
        await s.SettleAsync(first);
        await s.SucceedAsync(new Order.Upgrade(s.Version()));
        await s.SettleAsync();
        Expect(!s.World.Monitors.Store.Below("mgr/.changes/").Any(), "no record of a change");
    }

    private static async Task UnstoredOptionsAsync(Script s, bool isRollback)
    {
        await s.InstallAsync(s.Version());
        s.World.Operator.Disable(Module);
        await s.SettleAsync();
        s.Hold(@"config mgr/notes/\S+").FailOnArrival();
        await s.SucceedAsync(new Order.Upgrade(s.Version()));
        await s.SucceedAsync(
            isRollback ? new Order.Rollback(Module) : new Order.Upgrade(s.Version(change: static code => code with { Option = "2" })));
        await s.SettleAsync();
    }

    private static async Task DirectoryOptionsAsync(Script s)
    {
        s.Traits = Traits.None;
        await s.SaveAsync(s.Version());
        s.Traits = Traits.Package;
        var package = s.Version();
        s.Standby.Disk.Unfetchable.Add(package.Version);
        s.Active.Manager.IsFinished = true;
        await s.FailOverAtAsync($"{SetPackage} done", new Order.Upgrade(package) { IsFirst = true, IsSentOnce = true });
        await s.WaitAsync(30); // The rule for the options of a run applies.
    }

    private static async Task FailedReplacementAsync(Script s)
    {
        await s.InstallAsync(s.Version(), s.Version());
        s.World.Operator.Disable(Module);
        s.Hold(WriteKey).FailOnArrival();
        await s.FailAsync(s.Import(), Errno.Invalid);
        await s.FailAsync(new Order.Rollback(Module), Errno.Busy);
        await s.FailAsync(new Order.Upgrade(s.Version()), Errno.Busy);
        await s.ReplyAsync(s.Command("module export"), Errno.Busy);
        await s.ReplyAsync(s.Command("module remove"), Errno.Busy);
        await s.SettleAsync();
    }
}
