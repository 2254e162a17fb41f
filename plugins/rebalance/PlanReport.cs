using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rebalance;

/// <summary>The result of <c>rebalance plan</c>. Its properties are the members of the JSON output.</summary>
internal sealed record PlanReport(
    long Epoch,
    long BytesToMove,
    int ShardsToMove,
    IReadOnlyList<SpaceEstimate> Space,
    IReadOnlyList<string> Limits,
    IReadOnlyList<string> Warnings,
    IReadOnlyList<OsdUsage> Osds,
    IReadOnlyList<string> Commands)
{
    public static async Task<PlanReport> CreateAsync(ModuleHost host, PlanOptions options, CancellationToken cancellationToken)
    {
        var model = await host.GetPlacementModelAsync(cancellationToken);
        PlanInput.Validate(model, options);
        var plan = BalancePlanner.Plan(model, options, cancellationToken);

        // The host derives the upmap pairs, and checks them with the monitors' own code.
        var outcome = await model.WhatIfAsync(PgMove.ToChange(plan.Moves), cancellationToken);
        var warnings = outcome.Refused.Select(static pg => $"PG {pg.Key} is left out, so the gain may be lower: {pg.Value}.").ToList();
        if (!model.IsComplete)
        {
            warnings.Add("Some statistics are missing or out of date.");
        }

        if (await host.GetAsync("data_source", cancellationToken) is { } source && source.Root.GetProperty("sizes_estimated").GetBoolean())
        {
            warnings.Add("The sizes of PGs and OSDs are estimates. Plan on the cluster or on a snapshot before you move data.");
        }

        var moves = plan.Moves.Where(move => !outcome.Refused.ContainsKey(move.Pg.Id)).ToList();
        return new PlanReport(
            model.Epoch,
            moves.Sum(static move => move.Bytes),
            moves.Sum(static move => move.Transfers.Count),
            plan.Space,
            plan.Limits,
            warnings,
            plan.Osds,
            [.. outcome.Commands.Select(CommandLine)]);
    }

    private static string CommandLine(JsonObject command) =>
        $"ceph {command["prefix"]} {command["pgid"]} {string.Join(' ', command["id"]?.AsArray() ?? [])}".TrimEnd();
}
