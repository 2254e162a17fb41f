using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Documents;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary><c>rebalance hold</c>. It can be repeated, also after an interruption.</summary>
/// <param name="names">Selects the PGs that move to or from these OSDs or buckets; empty for all.</param>
/// <param name="pool">Selects the PGs of this pool.</param>
internal sealed class HoldCommand(ModuleHost host, string[] names, string? pool, PrintedCommands printing)
{
    public const string JournalName = "hold";

    private const int MaxListed = 10;
    private const int MaxPolls = 15;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    public async Task<CommandReply> RunAsync(CancellationToken cancellationToken)
    {
        // This returns once the manager has the newest map, with the change that the operator has just made. A file does not change.
        var barrier = await host.SendCommandAsync(CephTarget.Mon, new JsonObject { ["prefix"] = "osd stat" }, cancellationToken);
        Preconditions.RequireUpmaps(await host.GetAsync<OsdMapDocument>(cancellationToken));
        var model = await WaitForReportsAsync(-barrier.Code == ErrorCode.NotSupported ? 0 : MaxPolls, cancellationToken);
        var plan = await HoldPlan.CreateAsync(model, Select(model), ReadJobMoves(), cancellationToken);
        if (printing.IsWanted)
        {
            var outcome = await Upmaps.CheckAsync(model, plan.Holds, cancellationToken);
            var text = $"The commands pin {Wording.Count(plan.CountWhole(), "PG")} where their data is.\n{DescribeUnheld(plan)}";
            var printed = PrintedCommands.Reply(await printing.FormatAsync(host, outcome, cancellationToken), text);
            return plan.Unheld.Count > 0 ? printed with { Code = -ErrorCode.Busy } : printed;
        }

        var failures = await Upmaps.ApplyAsync(host, model, plan.Holds, new Journal(host, JournalName), cancellationToken);
        var held = plan.CountWhole() - failures.Keys.Count(pg => !plan.Unheld.ContainsKey(pg));
        var output = $"Pinned {Wording.Count(held, "PG")} where their data is.\n{DescribeUnheld(plan)}";
        if (failures.Count > 0)
        {
            return new CommandReply(-ErrorCode.InputOutput, output, Upmaps.Describe(failures));
        }

        var selected = Select(model);
        var peering = selected.Where(pg => plan.Unheld.ContainsKey(pg.Id) && MayStillPeer(model, pg));
        var scope = new JobScope(selected.SelectMany(static pg => pg.Osds()));
        if ((Waits.ForStatistics(model, scope) ?? Waits.ForPgs(model, "PGs to peer and report", peering)) is { } wait)
        {
            return new CommandReply(-ErrorCode.TryAgain, output, $"timed out {wait.Reason}; run the command again");
        }

        var error = $"{Wording.Count(plan.Unheld.Count, "PG")} could not be pinned; to let them move, unset nobackfill and norebalance";
        return plan.Unheld.Count > 0 ? new CommandReply(-ErrorCode.Busy, output, error) : CommandReply.Success(output);
    }

    private static string DescribeUnheld(HoldPlan plan)
    {
        if (plan.Unheld.Count == 0)
        {
            return "";
        }

        var amount = $"{Wording.Count(plan.ShardsLeft, "shard")}, {ByteSize.Format(plan.BytesLeft)}";
        var more = plan.Unheld.Count > MaxListed ? ", such as" : "";
        return $"{Wording.Count(plan.Unheld.Count, "PG")} will still move ({amount}){more}:\n"
            + string.Concat(plan.Unheld.Take(MaxListed).Select(static pg => $"  {pg.Key}: {pg.Value}\n"));
    }

    private List<PlacementPg> Select(PlacementModel model)
    {
        PlanInput.Validate(model, new PlanOptions { Pool = pool });
        var osds = OsdNames.Resolve(model, names);
        return [.. (pool is null ? model.Pgs : model.Pools[pool].Pgs).Where(IsSelected)];

        // Which shard moves is not known before a PG has peered.
        bool IsSelected(PlacementPg pg) => names.Length == 0
            || (pg.IsPeering() && pg.Uses(osds))
            || pg.PendingTransfers().Any(transfer => osds.Contains(transfer.Source) || osds.Contains(transfer.Target));
    }

    private Dictionary<string, Remap> ReadJobMoves() => RebalanceModule.JobNames
        .SelectMany(job => new Journal(host, job).Read())
        .GroupBy(static entry => entry.Remap.Pg)
        .ToDictionary(static pg => pg.Key, static pg => pg.OrderBy(static entry => entry.Time).Last().Remap);

    private async Task<PlacementModel> WaitForReportsAsync(int maxPolls, CancellationToken cancellationToken)
    {
        for (var poll = 0; ; poll++)
        {
            var model = await host.GetPlacementModelAsync(cancellationToken);
            if (poll == maxPolls || !Select(model).Exists(pg => MayStillPeer(model, pg)))
            {
                return model;
            }

            await Task.Delay(PollInterval, host.Time, cancellationToken);
        }
    }

    // A PG that needs an OSD at its limit will not become active, and its clients are waiting.
    private static bool MayStillPeer(PlacementModel model, PlacementPg pg) =>
        pg.IsPeering() && (pg.IsUnreported() || HoldPlan.FindCrowdedOsd(model, pg) is null);
}
