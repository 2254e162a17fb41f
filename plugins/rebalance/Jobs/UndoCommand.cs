using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary><c>rebalance undo</c>, which starts a job because the way back moves data too.</summary>
internal static class UndoCommand
{
    public static async Task<string> RunAsync(ModuleHost host, JobRunner runner, string what, CancellationToken cancellationToken)
    {
        if ((await host.Jobs.ListAsync(cancellationToken)).FirstOrDefault(static job => !job.IsFinished) is { } other)
        {
            throw JobRunner.Busy(other);
        }

        var model = await host.GetPlacementModelAsync(cancellationToken);
        var drained = await DrainedOsds.ReadAsync(host, model, cancellationToken);
        var journal = new Journal(host, what);
        var isDrain = what == RebalanceModule.DrainJob;
        var plan = await UndoPlanner.PlanAsync(model, journal, isDrain ? new HashSet<int>() : drained, cancellationToken);
        string[] notes =
        [
            plan.DescribeRefused(),
            journal.IsTruncated ? "The oldest changes are no longer recorded, and stay" : "",
        ];
        var remarks = string.Concat(notes.Where(static note => note.Length > 0).Select(static note => note + ".\n"));
        if (plan.Moves.Count == 0)
        {
            return $"No recorded change of '{what}' can be undone.\n{remarks}";
        }

        await Preconditions.RequireAllAsync(host, cancellationToken);
        if (isDrain)
        {
            await DrainedOsds.ReleaseAsync(host, model, plan.Moves.SelectMany(static move => move.To.Except(move.From)), cancellationToken);
        }

        await runner.StartAsync(host, $"Undoing {what}", new JobState { Undo = what }, cancellationToken);
        var size = ByteSize.Format(plan.Moves.Sum(static move => move.Bytes));
        return $"Undoing {what} moves {size} in {Wording.Count(plan.Moves.Count, "PG")}.\n{remarks}{StatusReport.Started}";
    }
}
