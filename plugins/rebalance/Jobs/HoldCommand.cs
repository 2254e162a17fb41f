using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Documents;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary><c>rebalance hold</c>. It can be repeated, also after an interruption.</summary>
internal static class HoldCommand
{
    private const int MaxListed = 10;
    private const int MaxPolls = 15;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    public static async Task<CommandReply> RunAsync(ModuleHost host, CancellationToken cancellationToken)
    {
        // This returns once the manager has the newest map, with the change that the operator has just made.
        await host.SendCommandAsync(CephTarget.Mon, new JsonObject { ["prefix"] = "osd stat" }, cancellationToken);
        Preconditions.RequireUpmaps(await host.GetAsync<OsdMapDocument>(cancellationToken));
        var model = await WaitForReportsAsync(host, cancellationToken);
        var (holds, unheld) = await PlanAsync(model, cancellationToken);
        var failures = await Upmaps.ApplyAsync(host, model, holds, cancellationToken);

        var held = holds.Count(hold => !failures.ContainsKey(hold.Pg) && !unheld.ContainsKey(hold.Pg));
        var output = $"Pinned {Wording.Count(held, "PG")} where their data is.\n";
        if (unheld.Count > 0)
        {
            output += $"{Wording.Count(unheld.Count, "PG")} will still move{(unheld.Count > MaxListed ? ", such as" : "")}:\n"
                + string.Concat(unheld.Take(MaxListed).Select(static pg => $"  {pg.Key}: {pg.Value}\n"));
        }

        if (failures.Count > 0)
        {
            return new CommandReply(-ErrorCode.InputOutput, output, Upmaps.Describe(failures));
        }

        return Waits.ForStatistics(model) is { } wait
            ? new CommandReply(-ErrorCode.TryAgain, output, $"timed out {wait}; run the command again")
            : CommandReply.Success(output);
    }

    private static async Task<PlacementModel> WaitForReportsAsync(ModuleHost host, CancellationToken cancellationToken)
    {
        for (var poll = 0; ; poll++)
        {
            var model = await host.GetPlacementModelAsync(cancellationToken);
            if (poll == MaxPolls || Waits.ForStatistics(model) is null)
            {
                return model;
            }

            await Task.Delay(PollInterval, host.Time, cancellationToken);
        }
    }

    /// <summary>Tries each whole acting set first, because it can be legal although no single shard can return by itself.</summary>
    private static async Task<(List<Remap> Holds, Dictionary<string, string> Unheld)> PlanAsync(
        PlacementModel model, CancellationToken cancellationToken)
    {
        var candidates = model.Pgs.Where(HoldPlanner.CanHold).ToList();
        var unheld = (await Upmaps.CheckAsync(model, candidates.Select(HoldWhole), cancellationToken)).Refused.ToDictionary();
        var holds = candidates.ConvertAll(pg => unheld.ContainsKey(pg.Id) ? HoldPlanner.HoldShards(pg) : HoldWhole(pg));
        holds.RemoveAll(static hold => hold.To.SequenceEqual(hold.From));
        foreach (var pg in model.Pgs.Where(static pg => pg.IsMoving && !HoldPlanner.CanHold(pg)))
        {
            unheld[pg.Id] = $"it is {pg.State}";
        }

        return (holds, unheld);

        static Remap HoldWhole(PlacementPg pg) => new(pg.Id, pg.Mapped, pg.Acting);
    }
}
