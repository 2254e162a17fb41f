using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Simulation.Model;

namespace MgrPlatform.Modules.Simulation;

/// <summary>The random transitions of one seed, in rounds that each end with a <see cref="Recovery"/>.</summary>
internal sealed class Scenario(World world)
{
    public const string Transition = "transitions";

    private const int Rounds = 4;
    private const int TransitionsPerRound = 25;
    private const int MaxPackageCommands = 2;

    private static readonly Code[] Modules =
    [
        new(Recovery.IndependentModule, Traits.ChangesStandbyMode | Traits.SavesInShutdown | Traits.WritesFileWhileLoading),
        new("handing", Traits.HandsOverState | Traits.ThrowsWithoutStorage | Traits.SavesInShutdown | Traits.MigratesStore),
        new("marking", Traits.MayWriteWhileLoading | Traits.SavesInShutdown | Traits.WritesFileInServe),
        new("ported", Traits.Package | Traits.ConvertsWhileLoading | Traits.SavesInShutdown | Traits.WritesFileWhileLoading),
        new("sender", Traits.SendsWhileLoading | Traits.HandsOverState | Traits.WaitsForStorage),
        new(
            "versioned",
            Traits.Package | Traits.MigratesStore | Traits.ChangesStandbyMode | Traits.SavesInShutdown | Traits.MayWriteWhileLoading),
        new("volumes", Traits.PartOfCeph | Traits.WaitsForStorage | Traits.WritesFileWhileLoading),
        new(JobOperator.Module, Traits.Package | Traits.HasWork | Traits.SavesInShutdown | Traits.ChangesStandbyMode),
    ];

    private enum Kind
    {
        Publish,
        PublishDefective,
        RollBack,
        TransferData,
        Purge,
        Reload,
        Toggle,
        InterruptUpgrade,
        Crash,
        Hang,
        Failover,
        UnnoticedFailover,
        CrashAfterJobWrite,
        Restart,
        LoseFiles,
        BreakDisk,
        ToggleStorage,
        ToggleMonitors,
    }

    public async Task RunAsync()
    {
        foreach (var code in Modules.Where(static code => !code.Has(Traits.Package)))
        {
            world.Operator.Publish(code.Next(world));
            world.Monitors.SetEnabled(code.Name, isEnabled: true);
        }

        world.StartManagers();

        // A client that has waited for a module calls it at the moment at which it is reported as running.
        var first = world.Monitors.Active!;
        first.Host.ModuleChanged += status =>
        {
            if (status is { Name: Recovery.IndependentModule, State: ModuleState.Running, Runs: 1 } && world.IsSidecar)
            {
                _ = world.Operator.CallAsync(first, $"{status.Name} peek");
            }
        };
        foreach (var code in Modules.Where(static code => code.Has(Traits.Package)))
        {
            world.Operator.Publish(code.Next(world));
        }

        for (var second = 0; second < 60 && world.Wanted.Count < Modules.Length; second++)
        {
            await world.Time.AdvanceAsync(1);
        }

        for (var round = 0; round < Rounds; round++)
        {
            await RunRoundAsync();
            await new Recovery(world).CheckAsync();
            foreach (var module in world.Models.Keys)
            {
                await new Inspector(world, module).SettleAsync();
                world.Disturb();
            }
        }

        if (world.OneIn(2))
        {
            await new Recovery(world).CheckUnexplainedHangAsync("sender");
        }

        if (world.OneIn(2))
        {
            await new Recovery(world).CheckBadDiskAsync("marking");
        }

        await world.JobOperator.CheckCompletionAsync();
        await new Recovery(world).CheckPendingWriteAsync(Recovery.IndependentModule);
    }

    /// <summary>A round has only some kinds and mostly one module, so that its transitions overlap instead of hiding each other.</summary>
    private async Task RunRoundAsync()
    {
        Kind[] kinds = [Kind.Publish, Kind.Publish, Kind.Reload, .. Enum.GetValues<Kind>().Where(_ => world.OneIn(2))];

        // An upgrade with a migration has the most states.
        var favorite = world.OneIn(3) ? Array.Find(Modules, static code => code.Name == "versioned")! : world.AnyOf(Modules);
        world.RunsMisbehave = true;
        world.Disturb();
        for (var done = 0; done < TransitionsPerRound;)
        {
            var code = world.Wanted[(world.OneIn(3) ? world.AnyOf(Modules) : favorite).Name];
            var kind = world.AnyOf(kinds);
            var manager = world.AnyOf(world.Managers);
            if (world.Runners.Find(static runner => runner.IsMigrating) is { } migrating && world.OneIn(2))
            {
                code = world.Wanted[migrating.Code.Name];
            }

            Call(code);
            if (TryOperate(kind, code, manager) || TryBreak(kind, code, manager))
            {
                world.History.Note($"{kind} ({code.Name}, mgr.{manager.Name})");
                world.History.Count(Transition);
                done++;
            }

            await world.Time.AdvanceAsync(world.Random.NextDouble() * world.AnyOf(0, 0.3, 1));
            Call(code);
            await world.Time.AdvanceAsync(world.Random.NextDouble() * world.AnyOf(0, 0.3, 2, 15));
        }

        world.RunsMisbehave = false;
        world.CrashesAfterJobWrite = false;
    }

    private void Call(Code code)
    {
        if (world.Monitors.Active is { IsEnding: false } term && world.OneIn(2))
        {
            _ = world.Operator.CallAsync(term, $"{code.Name} {world.AnyOf("add", "add", "peek")}");
        }

        if (world.Monitors.Active is { IsEnding: false } active && world.OneIn(3))
        {
            world.JobOperator.Act(active);
        }
    }

    private bool TryOperate(Kind kind, Code code, Manager manager)
    {
        var monitors = world.Monitors;
        var hasQuorum = !monitors.Outage.IsDown;
        var mayChange = !code.Has(Traits.PartOfCeph) && world.Operator.CommandsFor(code.Name) < MaxPackageCommands;
        switch (kind)
        {
            case Kind.Publish when mayChange:
                world.Operator.Publish(code.Next(world));
                return true;
            case Kind.PublishDefective when mayChange:
                world.Operator.Publish(code.NextDefective(world));
                return true;
            case Kind.RollBack when mayChange && code.Has(Traits.Package):
                _ = world.Operator.SendAsync(new Order.Rollback(code.Name) { RestoresData = world.OneIn(2) });
                return true;
            case Kind.TransferData when mayChange && code.Has(Traits.MigratesStore):
                world.Operator.TransferData(code.Name);
                return true;
            case Kind.Purge when mayChange && code.Has(Traits.MigratesStore):
                _ = world.Operator.PurgeAsync(code.Name);
                return true;
            case Kind.InterruptUpgrade when mayChange && monitors.Enabled.Contains(code.Name):
                world.Operator.Publish(code.Next(world));
                _ = InterruptAsync(code.Name, world.Versions.Count);
                return true;
            case Kind.Reload when monitors.Active is { IsEnding: false } term:
                _ = world.Operator.ReloadAsync(term, code.Name);
                return true;
            case Kind.Toggle when hasQuorum && monitors.Enabled.Contains(code.Name):
                world.Operator.Disable(code.Name);
                return true;
            case Kind.Toggle when hasQuorum:
                world.Operator.Enable(code.Name);
                return true;
            case Kind.Failover when hasQuorum && !world.IsSidecar && monitors.Active is { } term:
                monitors.Fail(term);
                return true;
            case Kind.UnnoticedFailover when hasQuorum && !world.IsSidecar && monitors.Active is { } term:
                _ = monitors.FailUnnoticedAsync(term);
                return true;
            case Kind.CrashAfterJobWrite when !world.CrashesAfterJobWrite:
                world.CrashesAfterJobWrite = true;
                return true;
            case Kind.Restart when manager.Term is { IsEnding: false } term:
                term.End(isFailover: false);
                return true;
            default:
                return false;
        }
    }

    /// <summary>Disables and enables a module shortly after a version has loaded, as one does with a module that seems stuck.</summary>
    private async Task InterruptAsync(string module, int version)
    {
        while (world.RunsMisbehave && !world.Runners.Exists(IsLoaded))
        {
            await world.DelayUpToAsync(0.5);
        }

        await world.DelayUpToAsync(world.AnyOf(0.3, 1, 10));
        if (world.RunsMisbehave && !world.Monitors.Outage.IsDown)
        {
            world.Operator.Disable(module);
            await world.DelayUpToAsync(2);
            await world.Monitors.CommitAsync(() => world.Operator.Enable(module));
        }

        bool IsLoaded(SimulatedRunner run) => run.Code.Version == version && run is { IsLoading: false, Start.Run: > 0 };
    }

    private bool TryBreak(Kind kind, Code code, Manager manager)
    {
        var runners = world.Runners.FindAll(runner => runner.Code.Name == code.Name);
        switch (kind)
        {
            case Kind.Crash when runners.Count > 0:
                world.AnyOf(runners).Crash();
                return true;
            case Kind.Hang when runners.Count > 0:
                world.AnyOf(runners).Hang();
                return true;
            case Kind.LoseFiles when code.Has(Traits.Package):
                manager.Disk.Keep(new HashSet<string>());
                return true;
            case Kind.LoseFiles:
                manager.Disk.Missing.SymmetricExceptWith([code.Name]);
                return true;
            case Kind.BreakDisk:
                manager.Disk.IsNearlyFull = world.OneIn(4);
                manager.Disk.WriteError = manager.Disk.IsNearlyFull ? 0 : world.AnyOf(0, Disk.Full, Disk.ReadOnly);
                return true;
            case Kind.ToggleStorage:
                Toggle(world.Storage);
                return true;
            case Kind.ToggleMonitors:
                Toggle(world.Monitors.Outage);
                return true;
            default:
                return false;
        }
    }

    private void Toggle(Outage outage)
    {
        if (outage.IsDown)
        {
            outage.End();
        }
        else
        {
            outage.Begin();
        }

        world.Monitors.UpdateHealth();
        world.Monitors.UpdateManagerMap();
    }
}
