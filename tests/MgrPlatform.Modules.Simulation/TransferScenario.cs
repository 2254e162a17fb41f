using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Stores;
using MgrPlatform.Modules.Data.Storage;
using MgrPlatform.Modules.Simulation.Model;
using static MgrPlatform.Modules.Simulation.SimulatedBank;

namespace MgrPlatform.Modules.Simulation;

/// <summary>
/// The random faults of one seed for a module that makes transactions. Each episode starts transfers, stops them at some of their
/// events, and lets a fault or a command happen there.
/// </summary>
internal sealed class TransferScenario(World world)
{
    private const int Episodes = 10;
    private const string StoreEvent = @": (set|rm|read) mgr/(\.changes/|\.transactions/)?bank/";

    private byte[]? _export;
    private bool _hasImported;

    private Term? Active => world.Monitors.Active is { IsEnding: false } term ? term : null;

    private IEnumerable<KeyValuePair<string, string>> Stored => world.Monitors.Store.Below(StoreKey.PrefixOf(Module));

    private bool HasRecords => TransactionRecord.Records.Names(world.Monitors.Store).Any();

    public async Task RunAsync()
    {
        world.MaxCopyBytes = 1 << 20;
        world.StartManagers();
        var first = new Code(Module, Traits.Package | Traits.Transfers) { Standby = world.AnyOf("cold", "warm", "serve") };
        _ = world.Operator.SendAsync(new Order.Upgrade(world.Operator.Register(first)) { IsFirst = true });
        for (var episode = 0; await SettleAsync() && episode < Episodes; episode++)
        {
            world.History.Count(DataScenario.Episode);
            await RunEpisodeAsync();
        }
    }

    private async Task RunEpisodeAsync()
    {
        world.ViewLag = world.AnyOf(0, 0, 0.05, 3);
        for (var stops = world.AnyOf(1, 1, 2, 3); stops > 0; stops--)
        {
            var held = world.Breakpoints.Add(StoreEvent, skip: world.Random.Next(16));
            Call();
            await world.Time.AdvanceUntilAsync(() => held.Event is not null, seconds: 8);
            if (held.Event is not null)
            {
                world.History.Count(HasRecords ? "stops in a commit" : "other stops");
                await InterfereAsync(held);
            }

            held.Release();
        }

        Call();
    }

    private async Task InterfereAsync(Breakpoints.Breakpoint held)
    {
        switch (world.Random.Next(12))
        {
            case 0 or 1:
                held.Fail();
                return;
            case 2 or 3 when Active is { } term:
                world.Monitors.Fail(term);
                break;
            case 4 when !world.IsSidecar && Active is { } term:
                _ = world.Monitors.FailUnnoticedAsync(term);
                break;
            case 5:
                world.Runners.FindAll(static run => run.Term.IsActive).ForEach(static run => run.Crash());
                break;
            case 6:
                _ = Active?.ExecuteAsync(new JsonObject { ["prefix"] = "module reload", ["module"] = Module });
                break;
            case 7:
                var installed = world.Wanted[Module];
                var next = installed with { Version = world.Versions.Count + 1, StoreVersion = installed.StoreVersion + world.AnyOf(0, 1) };
                _ = world.Operator.SendAsync(new Order.Upgrade(world.Operator.Register(next)) { WatchSeconds = 0 });
                break;
            case 8:
                await InterruptMonitorsAsync(held);
                break;
            case 9 when _export is not null:
                _hasImported = true;
                _ = world.Operator.SendAsync(new Order.Import(Module, _export));
                if (world.OneIn(2))
                {
                    held.Fail();
                }

                break;
            default:
                _export = await ExportAsync(copy: null) ?? _export;
                break;
        }

        await world.Time.AdvanceAsync(world.AnyOf(0, 0.3, 2, 8));
    }

    private async Task InterruptMonitorsAsync(Breakpoints.Breakpoint held)
    {
        world.History.Count("monitor outages");
        world.Monitors.Outage.Begin();
        held.Release();
        Call();
        await world.Time.AdvanceAsync(world.AnyOf(2, 45));
        world.Monitors.Outage.End();
        world.Monitors.UpdateManagerMap();
    }

    /// <returns>Null if the command fails or does not end, as during a replacement of the data.</returns>
    private async Task<byte[]?> ExportAsync(long? copy)
    {
        var command = new JsonObject { ["prefix"] = "module export", ["module"] = Module };
        if (copy is not null)
        {
            command["copy"] = copy;
        }

        var reply = Active?.ExecuteAsync(command) ?? Task.FromResult(CommandResult.Failure(Errno.TryAgain, "no manager is active"));
        await world.Time.AdvanceUntilAsync(() => reply.IsCompleted, seconds: 5);
        if (!reply.IsCompletedSuccessfully || await reply is not { IsSuccess: true } result)
        {
            return null;
        }

        world.History.Count(copy is not null ? "checked copies" : HasRecords ? "exports during a commit" : "other exports");
        var values = JsonNode.Parse(result.Output.Span)!["values"]!.AsObject();
        var pairs = values.Select(static pair => KeyValuePair.Create(pair.Key, (string)pair.Value!));
        Check(world, pairs, copy is null ? "an export" : "a copy");
        return result.Output.ToArray();
    }

    /// <summary>Waits until the host has finished every transaction by itself, and checks the keys that the monitors have.</summary>
    private async Task<bool> SettleAsync()
    {
        bool IsQuiet() => world.Operator.CommandsFor(Module) == 0 && Active is { } term && !term.Checks.ContainsKey("MGR_MODULE_CHANGE")
            && world.Runners.Exists(run => run.Term == term && run.HasStarted)
            && !world.Monitors.Store.Below(PendingChange.Records.Prefix).Concat(PiecesLeft()).Any();

        // Longer than the longest delay before the host restarts a module.
        await world.Time.AdvanceAsync(2);
        await world.Time.AdvanceUntilAsync(IsQuiet, seconds: 1200);
        world.History.Require(IsQuiet(), "a transaction stays unfinished, or the module stays down", Module);
        Check(world, Stored, "the monitors' store");

        // An import drops the receipts that its file lacks.
        var lost = world.Receipts.Except(Stored.Select(static pair => pair.Key)).ToList();
        world.History.Require(_hasImported || lost.Count == 0, "an acknowledged transfer is lost", string.Join(' ', lost));
        world.Receipts.ExceptWith(lost);
        _hasImported = false;
        await ExportAsync(copy: 1);
        return world.History.Violations.Count == 0;

        IEnumerable<KeyValuePair<string, string>> PiecesLeft() => world.Monitors.Store.Below(TransactionRecord.PieceRecords.Prefix);
    }

    // The reply is not awaited, because a call to a module that is down can outlast the episode.
    private void Call() => _ = Active?.ExecuteAsync(new JsonObject { ["prefix"] = $"{Module} add" });
}
