using MgrPlatform.Commands;
using MgrPlatform.Placement.Runbooks;
using static MgrPlatform.Placement.Assessments.Wording;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Lets time pass until a goal is reached, or finds that it never is. Only the PGs that the goal depends on recover.</summary>
internal sealed class WaitSimulator(Timeline timeline, ScriptSimulator simulator, OsdSimulator osds)
{
    /// <param name="hasFreshReports">False if the test can be answered from reports that are older than the previous step.</param>
    public Outcome Wait(WaitGoal goal, bool hasFreshReports)
    {
        if (goal.Osds is null)
        {
            return Wait(goal.Description, osds.Draining.ToHashSet(), FindUndrained, hasFreshReports);
        }

        var named = OsdIds.ParseList(goal.Osds, simulator.Map, out var error) ?? throw new CommandException(Errno.Invalid, error);
        var outcome = !hasFreshReports && timeline.WasSafeToDestroy(named)
            ? new()
            : Wait(goal.Description, named, () => simulator.CheckDestroy(named) is (not 0, var text) ? text : null, hasFreshReports);
        return outcome with { Reason = outcome.Reason ?? simulator.FindMissing(named) };
    }

    /// <param name="awaited">The OSDs whose PGs recover first.</param>
    /// <param name="findObstacle">Returns null once the goal is reached.</param>
    public Outcome Wait(string goal, IReadOnlySet<int> awaited, Func<string?> findObstacle, bool hasFreshReports = true)
    {
        if (timeline.First.Usage.Statistics is not { UnknownPgCount: 0 })
        {
            return new(Gap: "the states of some PGs are unknown");
        }

        if (findObstacle() is null)
        {
            return new();
        }

        if (timeline.Current.Settings.FindOsdsWithoutRecovery(simulator.Map) is [_, ..] refusing)
        {
            return new(Gap: $"osd_max_backfills is 0 for {NameOsds(refusing, simulator.Map)}, which can stop all recovery and backfill");
        }

        var canMissRestart = !hasFreshReports && timeline.HasRestarts;
        if (Recover(awaited, movesMisplaced: false) is null || Recover(awaited, movesMisplaced: true) is null)
        {
            return new();
        }

        // For example, an OSD that is down is safe to destroy only when all PGs are clean.
        var obstacle = Recover(null, movesMisplaced: true);
        if (obstacle is not null && simulator.PredictAutoOuts() is [_, ..] down)
        {
            simulator.MarkOut(down);
            simulator.Publish();
            obstacle = Recover(null, movesMisplaced: true);
        }

        if (obstacle is null)
        {
            return new(canMissRestart ? "it can end before the PGs have reported the restart before it; use 'mgrp guard'" : null);
        }

        var text = $"The wait for {goal} never ends: {obstacle.TrimEnd(' ', '.')}.";
        return new() { Reason = Reason.Unsafe("endless_wait", text) with { Remedy = FindCause() } };

        string? Recover(IReadOnlySet<int>? scope, bool movesMisplaced)
        {
            timeline.Recover(movesMisplaced, scope);
            osds.RemoveDrained();
            simulator.Publish();
            return findObstacle();
        }
    }

    private string? FindUndrained() => osds.Draining.Count > 0 ? $"data stays on {NameOsds(osds.Draining, simulator.Map)}" : null;

    private string? FindCause()
    {
        if (PresentState.NameRecoveryFlags(timeline.Now.Map) is { } flags)
        {
            return $"Unset {flags} before the wait.";
        }

        return timeline.Now.Pools.Values.Any(static pool => pool.Pgs.Any(static pg => pg.Unmapped > 0))
            ? "First add OSDs or failure domains, so that CRUSH finds a place for every shard."
            : null;
    }
}
