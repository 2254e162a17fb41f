using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance;

/// <summary>The result of <c>rebalance plan</c>. Its properties are the members of the JSON output.</summary>
/// <param name="Commands">Empty if the sizes are estimates and the operator has not allowed that.</param>
internal sealed record PlanReport(
    long Epoch,
    long BytesToMove,
    int ShardsToMove,
    int PgsToMove,
    IReadOnlyList<SpaceEstimate> Space,
    IReadOnlyList<PoolSpace> Pools,
    IReadOnlyList<string> Limits,
    IReadOnlyList<string> Warnings,
    IReadOnlyList<OsdUsage> Osds,
    IReadOnlyList<string> Commands,
    PlanSummary Summary)
{
    public static async Task<PlanReport> CreateAsync(
        ModuleHost host, PlacementModel model, PlanOptions options, PrintedCommands printing, CancellationToken cancellationToken)
    {
        PlanInput.Validate(model, options);
        await printing.RequireMeasuredSizesAsync(host, cancellationToken);
        var plan = BalancePlanner.Plan(model, options, cancellationToken);

        // The host derives the upmap pairs, and checks them with the monitors' own code.
        var outcome = await model.WhatIfAsync(PgMove.ToChange(plan.Moves), cancellationToken);
        var refusals = outcome.Refused.Select(static pg => $"PG {pg.Key} is left out, so the gain may be lower: {pg.Value}.");
        var moves = plan.Moves.Where(move => !outcome.Refused.ContainsKey(move.Pg.Id)).ToList();
        var hasCommands = printing.AllowsEstimates || !await PlanInput.AreSizesEstimatedAsync(host, cancellationToken);
        var bytes = moves.Sum(static move => move.Bytes);
        var jobs = (await host.Jobs.ListAsync(cancellationToken)).Where(static job => !job.IsFinished).Select(static job =>
            $"This plan ignores the moves that the job '{job.Title}' has queued. 'rebalance usage' shows their result.");
        return new PlanReport(
            model.Epoch,
            bytes,
            moves.Sum(static move => move.Transfers.Count),
            outcome.Commands.Count,
            plan.Space,
            PoolSpace.Of(plan.Space.SelectMany(static space => space.Pools).Select(name => model.Pools[name]), outcome),
            plan.Limits,
            [.. jobs, .. refusals, .. await PlanInput.ListWarningsAsync(host, model, cancellationToken)],
            plan.Osds,
            hasCommands ? await printing.FormatAsync(host, outcome, cancellationToken) : [],
            PlanSummary.Of(model, plan.Space, bytes));
    }
}
