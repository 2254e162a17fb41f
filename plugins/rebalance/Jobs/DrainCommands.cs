using System.Globalization;
using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary><c>rebalance drain</c> and <c>rebalance undrain</c>.</summary>
internal sealed class DrainCommands(ModuleHost host, JobRunner runner)
{
    private const int NoSpace = 28;

    public async Task<string> DrainAsync(string[] names, bool isDryRun, CancellationToken cancellationToken)
    {
        var options = await PlanInput.ReadOptionsAsync(host, cancellationToken);
        var model = await host.GetPlacementModelAsync(cancellationToken);
        var osds = Resolve(model, names);
        var estimate = DrainEstimate.Of(model, osds, options, cancellationToken);
        RequireFit(model, estimate);
        var title = $"Draining {string.Join(' ', names)}";
        var summary = $"{title} moves {ByteSize.Format(estimate.Bytes)} in {Wording.Count(estimate.Pgs, "PG")}, and the data fits.\n";
        if (isDryRun)
        {
            return summary;
        }

        await Preconditions.RequireAllAsync(host, cancellationToken);
        await RequireNoDrainAsync(cancellationToken);
        var state = new JobState { Drain = osds, DrainedBefore = [.. osds.Intersect(options.Excluded)] };
        await runner.StartAsync(host, title, state, cancellationToken);
        return summary + StatusReport.Started;
    }

    public async Task<string> UndrainAsync(string[] names, CancellationToken cancellationToken)
    {
        await RequireNoDrainAsync(cancellationToken);
        var count = await ReleaseAsync(Resolve(await host.GetPlacementModelAsync(cancellationToken), names), cancellationToken);
        return $"{Wording.Count(count, "drained OSD")} can receive data again.\n";
    }

    /// <returns>How many of the OSDs were drained.</returns>
    public async Task<int> ReleaseAsync(IEnumerable<int> osds, CancellationToken cancellationToken)
    {
        var drained = await DrainedOsds.ReadAsync(host, cancellationToken);
        var kept = drained.Except(osds).ToList();
        await DrainedOsds.WriteAsync(host, kept, cancellationToken);
        return drained.Count - kept.Count;
    }

    private static HashSet<int> Resolve(PlacementModel model, string[] names) => [.. names.SelectMany(name => Resolve(model, name))];

    private static IReadOnlyList<int> Resolve(PlacementModel model, string name)
    {
        if (model.Buckets.TryGetValue(name, out var bucket))
        {
            return bucket.Osds.Count > 0 ? bucket.Osds : throw new CommandException(ErrorCode.Invalid, $"{bucket.Type} {name} has no OSDs");
        }

        var number = name.StartsWith("osd.", StringComparison.Ordinal) ? name["osd.".Length..] : name;
        return int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var id) && model.Osds.ContainsKey(id)
            ? [id]
            : throw new CommandException(ErrorCode.NotFound, $"there is no OSD or CRUSH bucket '{name}'; see 'ceph osd tree'");
    }

    private static void RequireFit(PlacementModel model, DrainEstimate estimate)
    {
        if (!model.IsComplete)
        {
            throw new CommandException(ErrorCode.TryAgain, "some OSDs or PGs have not reported their size; see 'ceph status'");
        }

        if (estimate.Stuck is [var first, ..])
        {
            throw new CommandException(
                first.Cause == StuckCause.NoSpace ? NoSpace : ErrorCode.Invalid,
                $"the data does not fit: {Wording.Count(estimate.Stuck.Count, "PG")} cannot move, such as {first.Pg.Id}: {first.Reason}");
        }
    }

    private async Task RequireNoDrainAsync(CancellationToken cancellationToken)
    {
        if (await runner.FindUnfinishedAsync(host, cancellationToken) is { } job)
        {
            throw new CommandException(ErrorCode.Busy, $"the job '{job.Title}' has not finished; wait for it, or run 'rebalance stop'");
        }
    }
}
