using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary><c>rebalance drain</c> and <c>rebalance undrain</c>.</summary>
internal sealed class DrainCommands(ModuleHost host, JobRunner runner)
{
    private const int NoSpace = 28;

    public async Task<CommandReply> DrainAsync(DrainRequest request, CancellationToken cancellationToken)
    {
        var model = await host.GetPlacementModelAsync(cancellationToken);
        var options = await PlanInput.ReadOptionsAsync(host, model, cancellationToken);
        var osds = OsdNames.Resolve(model, request.Names);
        await request.Printing.RequireMeasuredSizesAsync(host, cancellationToken);
        if (!model.IsComplete)
        {
            throw new CommandException(ErrorCode.TryAgain, "some OSDs or PGs have not reported their size; see 'ceph status'");
        }

        // Printed commands all start at once, so they cannot wait for deletion as the job does.
        options = options with { IgnoresWeights = request.IgnoresWeights, AssumesDeletion = !request.Printing.IsWanted };
        var estimate = DrainEstimate.Of(model, osds, options, cancellationToken);
        var outcome = await model.WhatIfAsync(PgMove.ToChange(estimate.Planned), cancellationToken);
        RequireFit(estimate, outcome);
        var title = $"Draining {string.Join(' ', request.Names)}";
        var warnings = await PlanInput.ListWarningsAsync(host, model, cancellationToken);
        var risks = await ListRisksAsync(model, outcome, isPaced: !request.Printing.IsWanted, cancellationToken);
        var summary = new DrainText(model, osds, options, outcome).Format(title, estimate, risks.Concat(warnings));
        if (request.Printing.IsWanted)
        {
            // The marks come first, so that no job moves the data back.
            var marks = request.Printing.IsReversed
                ? [.. osds.Except(options.Excluded).Order().Select(DrainedOsds.UnmarkCommand)]
                : await DrainedOsds.MarkCommandsAsync(host, model, osds, cancellationToken);
            return PrintedCommands.Reply([.. marks, .. await request.Printing.FormatAsync(host, outcome, cancellationToken)], summary);
        }

        if (request.IsDryRun)
        {
            return CommandReply.Success(summary);
        }

        await Preconditions.RequireAllAsync(host, cancellationToken);
        await runner.RequireFinishedAsync(host, cancellationToken);
        var state = new JobState
        {
            Drain = osds,
            DrainedBefore = [.. osds.Intersect(options.Excluded)],
            IgnoresWeights = request.IgnoresWeights,
        };
        await DrainedOsds.ForgetCancelledAsync(host, cancellationToken);
        await runner.StartAsync(host, title, state, cancellationToken);
        return CommandReply.Success(summary + StatusReport.Started);
    }

    public async Task<string> UndrainAsync(string[] names, CancellationToken cancellationToken)
    {
        await runner.RequireFinishedAsync(host, cancellationToken);
        var model = await host.GetPlacementModelAsync(cancellationToken);
        var count = await DrainedOsds.ReleaseAsync(host, model, OsdNames.Resolve(model, names), cancellationToken);
        return $"{Wording.Count(count, "drained OSD")} can receive data again.\n";
    }

    /// <summary>The operator has asked for the drain, so the host's objections are only shown.</summary>
    /// <param name="isPaced">Whether a job makes the moves. It waits for deletion, so it stays below the PG limit.</param>
    private static async Task<IReadOnlyList<string>> ListRisksAsync(
        PlacementModel model, WhatIfResult outcome, bool isPaced, CancellationToken cancellationToken)
    {
        var upmaps = outcome.Commands.ToDictionary(
            static command => $"{command["pgid"]}", static IReadOnlyList<int> (command) => [.. PrintedCommands.OsdsOf(command)]);
        var fix = new ProposedFix { Upmaps = upmaps, IsPaced = isPaced, Rebuilds = true };
        var reviews = await model.ReviewFixesAsync([fix], thorough: false, cancellationToken);
        return reviews[0].Risks;
    }

    private static void RequireFit(DrainEstimate estimate, WhatIfResult outcome)
    {
        List<(string Pg, string Reason)> stuck =
        [
            .. estimate.Stuck.Select(static entry => (entry.Pg.Id, entry.Reason)),
            .. outcome.Refused.Select(static entry => (entry.Key, entry.Value)),
        ];
        if (stuck is [var first, ..])
        {
            throw new CommandException(
                estimate.Stuck is [{ Cause: StuckCause.NoSpace or StuckCause.TooManyPgs }, ..] ? NoSpace : ErrorCode.Invalid,
                $"the data does not fit: {Wording.Count(stuck.Count, "PG")} cannot move, such as {first.Pg}: {first.Reason}");
        }
    }
}

internal sealed record DrainRequest(string[] Names, bool IsDryRun, bool IgnoresWeights, PrintedCommands Printing);
