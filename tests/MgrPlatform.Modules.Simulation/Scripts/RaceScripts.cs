using MgrPlatform.Commands;
using MgrPlatform.Modules.Simulation.Model;
using static MgrPlatform.Modules.Simulation.Scripts.Script;

namespace MgrPlatform.Modules.Simulation.Scripts;

/// <summary>A run writes or migrates just while a command or the watch decides about its data.</summary>
internal static class RaceScripts
{
    public static IEnumerable<(string, Func<Script, Task>)> All =>
    [
        ("a command writes while the watch decides to restore the copy", WriteDuringDecisionAsync),
        ("a constructor writes while the watch commits a restore", ConstructorDuringRestoreAsync),
        ("a migration begins while the watch decides to undo", MigrationDuringUndoAsync),
        ("a migration finishes while a rollback prepares to restore its copy", MigrationEndsDuringRollbackAsync),
        ("older code is committed just before a migration begins and the manager fails over", OlderCodeBeforeMigrationAsync),
        ("a constructor converts the store while the old run writes", ConvertingConstructorAsync),
        ("a constructor converts the store between two calls of the old run", IdleConversionAsync),
        ("a constructor in a plugin directory waits for a call of the old run", DirectoryConversionAsync),
        ("an upgrade and a reload lose no call", NoLostCallAsync),
    ];

    private static async Task WriteDuringDecisionAsync(Script s)
    {
        var (upgrade, second) = await s.BeginWatchedMigrationAsync();

        // The watch is slow after the crash, so that the module is restarted and gets a command.
        var decision = s.Hold("mgr.x: read mgr/.packages/");
        await s.RestartAsync();
        var write = s.Hold(WriteKey);
        var commit = s.Hold(SetPackage);
        var call = s.Call();
        await s.ReachAsync(write);
        decision.Release();
        await s.ReleaseLaterAsync(write, seconds: 2);
        await s.ReleaseLaterAsync(commit, seconds: 2);
        await s.ReplyAsync(call, errno: 0);
        await s.ReplyAsync(upgrade, Errno.Invalid);
        await s.SettleAsync(second);
    }

    private static async Task ConstructorDuringRestoreAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first);
        var second = s.Version(storeVersion: 2, static code => code with { WritesWhileLoading = true });

        // The load after the migration crashes before its write. The next one is under way when the watch commits.
        var failure = s.Hold("notes 2 initialize", skip: 1);
        var commit = s.Hold(SetPackage, skip: 1);
        var upgrade = s.Send(new Order.Upgrade(second));
        await s.ReachAsync(failure);
        failure.Fail();
        await s.ReachAsync(commit);
        await s.ReleaseLaterAsync(commit, seconds: 20);
        await s.ReplyAsync(upgrade, Errno.Invalid);
        await s.SettleAsync(first);
    }

    private static async Task MigrationDuringUndoAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first);

        // The first run crashes before the version of the data is raised. The watch's commit then waits while the module is restarted.
        var copy = s.Hold(SetCopies);
        var commit = s.Hold(SetPackage, skip: 1);
        var upgrade = s.Send(new Order.Upgrade(s.Version(storeVersion: 2)));
        await s.ReachAsync(copy);
        s.World.Runners.FindAll(static run => run.Term.IsActive).ForEach(static run => run.Crash());
        await s.ReleaseLaterAsync(copy, seconds: 3);
        await s.ReachAsync(commit);
        await s.ReleaseLaterAsync(commit, seconds: 20);
        await s.ReplyAsync(upgrade, Errno.Invalid);
        await s.SettleAsync(first);
    }

    private static async Task MigrationEndsDuringRollbackAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        var second = s.Version(storeVersion: 2);
        var step = s.Hold("notes 2 migrate_store done");
        _ = s.Send(new Order.Upgrade(second) { WatchSeconds = 60 });
        await s.ReachAsync(step);
        var trial = s.Hold("notes 1 describe");
        var rollback = s.Send(new Order.Rollback(Module));
        await s.ReachAsync(trial);
        step.Release();
        await s.UntilAsync(() => s.Serving?.Code == second, "the start of version 2");
        await s.AddAsync();
        trial.Release();
        await s.ReplyAsync(rollback, Errno.PermissionDenied);
        await s.SettleAsync(second);
    }

    private static async Task OlderCodeBeforeMigrationAsync(Script s)
    {
        var first = s.Version();
        await s.InstallAsync(first);
        s.World.Operator.Disable(Module);
        await s.SucceedAsync(new Order.Upgrade(s.Version(storeVersion: 2)));
        var copy = s.Hold($"{SetCopies} done");
        s.World.Operator.Enable(Module);
        await s.ReachAsync(copy);
        var commit = s.Hold($"{SetPackage} done");
        _ = s.Send(new Order.Rollback(Module) { IsSentOnce = true });
        await s.World.Time.AdvanceUntilAsync(() => commit.Event is not null, seconds: 5);
        copy.Release();
        await s.WaitAsync(5);
        s.FailOver();
        commit.Release();
        await s.SettleAsync();
    }

    private static async Task ConvertingConstructorAsync(Script s)
    {
        s.Traits = Traits.Package | Traits.ConvertsWhileLoading;
        await s.SucceedAsync(new Order.Upgrade(s.Version()) { IsFirst = true });
        await s.AddAsync();
        var command = s.Hold("notes 1 command");
        var call = s.Call();
        await s.ReachAsync(command);
        var load = s.Hold("notes 2 initialize");
        var upgrade = s.Send(new Order.Upgrade(s.Version()));
        await s.ReachAsync(load);
        load.Release();
        await s.ReleaseLaterAsync(command, seconds: 3);
        await s.ReplyAsync(call, errno: 0);
        await s.ReplyAsync(upgrade, errno: 0);
        await s.AddAsync(); // It counts on from what it has read, so the rule for lost writes applies.
    }

    private static async Task IdleConversionAsync(Script s)
    {
        s.Traits = Traits.Package | Traits.ConvertsWhileLoading;
        await s.SucceedAsync(new Order.Upgrade(s.Version()) { IsFirst = true });
        var load = s.Hold("notes 2 initialize done");
        var upgrade = s.Send(new Order.Upgrade(s.Version()));
        await s.ReachAsync(load);
        var call = s.Call();
        await s.ReleaseLaterAsync(load, seconds: 1);
        await s.ReplyAsync(call, errno: 0);
        await s.ReplyAsync(upgrade, errno: 0);
        await s.AddAsync();
    }

    private static async Task DirectoryConversionAsync(Script s)
    {
        s.Traits = Traits.ConvertsWhileLoading;
        await s.SaveAsync(s.Version());
        var command = s.Hold("notes 1 command");
        var call = s.Call();
        await s.ReachAsync(command);
        s.World.Operator.Publish(s.Version());
        _ = s.World.Operator.ReloadAsync(s.Active, Module);
        await s.ReleaseLaterAsync(command, seconds: 3);
        await s.ReplyAsync(call, errno: 0);
        await s.UntilAsync(() => s.Serving?.Code.Version == 2, "the start of version 2");
        await s.AddAsync();
    }

    private static async Task NoLostCallAsync(Script s)
    {
        await s.InstallAsync(s.Version());
        List<Task<CommandResult>> calls = [];
        await CallDuringAsync(s.Send(new Order.Upgrade(s.Version())));
        await CallDuringAsync(s.Send(new Order.Upgrade(s.Version(storeVersion: 2))));
        await CallDuringAsync(s.Send(new Order.Rollback(Module) { RestoresData = true }));
        await CallDuringAsync(s.World.Operator.ReloadAsync(s.Active, Module));
        foreach (var call in calls)
        {
            await s.ReplyAsync(call, errno: 0);
        }

        await s.SettleAsync();

        async Task CallDuringAsync(Task change)
        {
            while (!change.IsCompleted)
            {
                calls.Add(s.Call());
                await s.WaitAsync(0.4);
            }
        }
    }
}
