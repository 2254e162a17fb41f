using System.Text.Json.Nodes;
using MgrPlatform.Modules.Simulation.Model;

namespace MgrPlatform.Modules.Simulation;

/// <summary>
/// The random commands of one seed for a single package that migrates its store. Each episode sends a command, stops it at some of its
/// events, and lets a fault or another command happen there. The operator's model then judges the result.
/// </summary>
internal sealed class DataScenario(World world)
{
    public const string Episode = "episodes";

    private const string Module = "notes";
    private const int Episodes = 10;

    /// <summary>The events that commit something are rare among all events, and most faults matter only there.</summary>
    private const string Commit = @": (set|rm|config) mgr/(\.(packages/modules|changes|store-versions|store-copies)/)?notes\b";

    private readonly List<Code> _published = [];
    private int _files;

    private Code Installed => world.Wanted[Module];

    private Operator Operator => world.Operator;

    public async Task RunAsync()
    {
        var traits = Traits.Package | Traits.MigratesStore | Traits.ChangesStandbyMode | Traits.MayWriteWhileLoading;
        var first = new Code(Module, traits | (world.OneIn(3) ? Traits.SavesInShutdown : Traits.None));
        var inspector = new Inspector(world, Module);
        world.StartManagers();
        _ = Operator.SendAsync(new Order.Upgrade(Publish(first.Next(world))) { IsFirst = true });
        for (var episode = 0; await inspector.SettleAsync() is not null && episode < Episodes; episode++)
        {
            Operator.RequireReplies();
            if (world.History.Violations.Count > 0)
            {
                return;
            }

            world.History.Count(Episode);
            await RunEpisodeAsync();
        }
    }

    private async Task RunEpisodeAsync()
    {
        world.ViewLag = world.AnyOf(0, 0, 0.05, 3);
        if (world.OneIn(6))
        {
            Operator.SetOption(Module, $"{1000 + world.Random.Next(1000)}");
            await world.Time.AdvanceAsync(world.ViewLag);
        }

        if (world.OneIn(world.Monitors.Enabled.Contains(Module) ? 10 : 1) && !world.OneIn(4))
        {
            Toggle();
            await world.Time.AdvanceAsync(3);
        }

        Call();
        await world.Time.AdvanceAsync(world.AnyOf(0, 0.5));
        var stops = world.AnyOf(0, 1, 1, 1, 2, 3);
        var breakpoint = stops > 0 ? NextBreakpoint(isFirst: true) : null;
        SendCommand();
        for (var stop = 1; breakpoint is not null; stop++)
        {
            var held = breakpoint;
            await world.Time.AdvanceUntilAsync(() => held.Event is not null || Operator.CommandsFor(Module) == 0, seconds: 120);
            breakpoint = stop < stops && held.Event is not null ? NextBreakpoint(isFirst: false) : null;
            await InterfereAsync(held);
            held.Release();
        }
    }

    private Breakpoints.Breakpoint NextBreakpoint(bool isFirst) => world.OneIn(3)
        ? world.Breakpoints.Add("^(mgr|client)", skip: world.Random.Next(isFirst ? 70 : 20))
        : world.Breakpoints.Add(Commit, skip: world.Random.Next(isFirst ? world.AnyOf(8, 26) : 8));

    private async Task InterfereAsync(Breakpoints.Breakpoint held)
    {
        if (held.Event is null)
        {
            return;
        }

        world.Disturb();
        world.History.Count("stops at an event");
        switch (world.Random.Next(12))
        {
            case 0 or 1:
                held.Fail();
                return;
            case 2 or 3 when world.Monitors.Active is { } term:
                world.Monitors.Fail(term);
                return;
            case 4 when !world.IsSidecar && world.Monitors.Active is { } term:
                _ = world.Monitors.FailUnnoticedAsync(term);
                break;
            case 5:
                world.Runners.FindAll(static run => run.Term.IsActive).ForEach(static run => run.Crash());
                break;
            case 6:
                Toggle();
                break;
            case 7:
                Call();
                break;
            default:
                SendCommand();
                break;
        }

        await world.Time.AdvanceAsync(world.AnyOf(0, 0.3, 2, 8));
        if (world.OneIn(2))
        {
            Call();
        }
    }

    private void SendCommand()
    {
        var (restores, skipsCopy, isSentOnce) = (world.OneIn(2), world.OneIn(12), world.OneIn(6));
        var kind = world.Random.Next(20);
        Order order = kind switch
        {
            < 5 => Upgrade(Publish(Installed.Next(world))),
            < 9 => Upgrade(Publish(Installed.NextDefective(world))),
            < 10 => Upgrade(world.AnyOf(_published)) with { RestoresData = restores },
            < 15 => new Order.Rollback(Module, world.AnyOf(null, null, Installed, _published[^1])) { RestoresData = restores },
            < 19 => new Order.Import(Module, NextFile()),
            _ => new Order.Purge(Module),
        };
        if (order is Order.Purge)
        {
            Operator.Disable(Module);
        }

        _ = Operator.SendAsync(order with { SkipsCopy = skipsCopy && order is not Order.Purge, IsSentOnce = isSentOnce });
    }

    private Order.Upgrade Upgrade(Code code) => new(code) { WatchSeconds = world.AnyOf(0L, 1L, 1L, 1L, 5L) };

    private Code Publish(Code code)
    {
        // A slow step has its own rule in the other seeds, and would take most of the time here.
        _published.Add(Operator.Register(code.Migration == Migration.IsSlow ? code with { Migration = Migration.Works } : code));
        return _published[^1];
    }

    private byte[] NextFile()
    {
        var version = Math.Max(1, Installed.StoreVersion + world.AnyOf(-1, 0, 0, 0, 0, 1));
        return ExportFile.Of(Module, version, number: 100 * ++_files, version > 1 && world.OneIn(6) ? version - 1 : null);
    }

    private void Toggle()
    {
        if (world.Monitors.Enabled.Contains(Module))
        {
            Operator.Disable(Module);
        }
        else
        {
            Operator.Enable(Module);
        }
    }

    private void Call()
    {
        // Its reply is not awaited, because a call to a module that is down can outlast the episode.
        if (world.Monitors.Active is { IsEnding: false } term)
        {
            _ = term.ExecuteAsync(new JsonObject { ["prefix"] = $"{Module} add" });
        }
    }
}
