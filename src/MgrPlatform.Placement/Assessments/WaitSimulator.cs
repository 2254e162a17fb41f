using MgrPlatform.Placement.Copies;
using MgrPlatform.Placement.Runbooks;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using static MgrPlatform.Placement.Assessments.Wording;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Lets time pass until a loop's goal is reached, or finds that it never is.</summary>
/// <param name="answer">Runs a check such as <c>ok-to-stop</c>.</param>
internal sealed class WaitSimulator(
    Timeline timeline, ScriptSimulator simulator, OsdSimulator osds, ServiceSimulator services, Func<Operation, Outcome> answer)
{
    private const string WaitForPgs = "Run one step at a time, and preview the next one after the cluster has recovered.";

    /// <summary>The health checks that follow from what is simulated.</summary>
    private static readonly string[] PredictedChecks =
        ["PG_DEGRADED", "PG_AVAILABILITY", "OBJECT_MISPLACED", "OSDMAP_FLAGS", "OSD_FLAGS", "OSD_DOWN", "OSD_HOST_DOWN", "MON_DOWN"];

    private ClusterDaemons Daemons => timeline.First.Daemons;

    /// <summary>A loop whose goal is already reached ends at once, and nothing recovers.</summary>
    public Outcome Wait(WaitGoal goal)
    {
        if (timeline.First.Usage.Statistics is not { UnknownPgCount: 0 })
        {
            return new(Gap: "the states of some PGs are unknown");
        }

        var obstacle = FindObstacle(goal);
        var usesOkToStop = goal.Check is { Verb: Verb.CheckStop } or { Words: ["osd", "ok-to-stop", ..] };
        if (obstacle is not null && usesOkToStop && Daemons.HasLaxStopCheck)
        {
            var early = Reason.Warning("short_wait", "'ok-to-stop' of ceph-mgr 20.2 overlooks PGs, so that wait can end too early.");
            return new() { Reason = early with { Remedy = WaitForPgs } };
        }

        if (obstacle is not null && timeline.Current.Settings.FindOsdsWithoutRecovery(simulator.Map) is [_, ..] refusing)
        {
            return new(Gap: $"osd_max_backfills is 0 for {NameOsds(refusing, simulator.Map)}, which can stop all recovery and backfill");
        }

        if (obstacle is not null)
        {
            Recover(goal);
            obstacle = FindObstacle(goal);
        }

        if (obstacle is not null && simulator.PredictAutoOuts() is [_, ..] down)
        {
            simulator.MarkOut(down);
            simulator.Publish();
            Recover(goal);
            obstacle = FindObstacle(goal);
        }

        if (obstacle is null)
        {
            return new() { Reason = goal.NeedsHealthOk ? FindEarlyEnd() ?? FindOtherChecks() : null };
        }

        var text = $"The wait for {goal.Description} never ends: {obstacle.TrimEnd('.')}.";
        return new() { Reason = Reason.Unsafe("endless_wait", text) with { Remedy = FindCause() } };
    }

    private void Recover(WaitGoal goal)
    {
        timeline.Recover(goal.AwaitsBackfill);
        osds.RemoveDrained();
        if (simulator.Publish())
        {
            timeline.Recover(goal.AwaitsBackfill);
        }
    }

    private string? FindObstacle(WaitGoal goal) => goal switch
    {
        { Check: { } check } => answer(check) switch
        {
            { Gap: { } gap } => throw new NotSimulatedException(gap),
            { Reason.IsGap: true } => throw new NotSimulatedException("only the cluster can answer its check"),
            var outcome => outcome.Reason?.Text,
        },
        { NeedsDrain: true } => osds.Draining.Count > 0 ? $"data stays on {NameOsds(osds.Draining, simulator.Map)}" : null,

        // By default, misplaced objects raise no warning.
        { NeedsHealthOk: true } => FindWarning() ?? FindPgs(PgState.Degraded | PgState.Undersized | PgState.Down | PgState.Incomplete),
        _ => FindPgs(goal.States),
    };

    private string? FindPgs(PgState states) => timeline.PredictReports()!.PgsInState(state => state.HasAny(states)).ToList() is [_, ..] pgs
        ? $"Ceph cannot finish the recovery of {NamePgs(pgs, timeline.Now)}"
        : null;

    private string? FindWarning()
    {
        var warning = simulator.CheckHealth().FirstOrDefault(check => PredictedChecks.Contains(check.Key) && !IsMuted(check.Key));
        return warning.Value is { } raised ? $"Ceph warns '{raised.Summary}'" : services.HasMonitorDown ? "a monitor is down" : null;
    }

    private Reason? FindEarlyEnd() => FindPgs(PgState.BackfillWait | PgState.Backfilling) is null
        ? null
        : Reason.Warning("short_wait", "Ceph reports HEALTH_OK while data is only misplaced, so that wait can end before backfill does.")
            with { Remedy = "Wait with 'ceph osd safe-to-destroy'." };

    private bool IsMuted(string code) => (bool?)Daemons.HealthChecks?[code]?["muted"] == true;

    private Reason? FindOtherChecks()
    {
        var others = Daemons.HealthChecks?.Select(static check => check.Key).Except(PredictedChecks).Where(code => !IsMuted(code)).ToList();
        return others switch
        {
            null => Reason.NotSimulated("The health checks are unknown, so a wait for HEALTH_OK may never end."),
            [] => null,
            _ => Reason.Warning("endless_wait", $"A wait for HEALTH_OK does not end while Ceph reports {Join(others)}."),
        };
    }

    private string? FindCause()
    {
        var now = timeline.Now;
        if (PresentState.NameRecoveryFlags(now.Map) is { } flags)
        {
            return $"Unset {flags} before the wait.";
        }

        if (now.Pools.Values.Any(static pool => pool.Pgs.Any(static pg => pg.Unmapped > 0)))
        {
            return "First add OSDs or failure domains, so that CRUSH finds a place for every shard.";
        }

        return now.Map.Client.Flags.HasFlag(OsdMapFlags.NoOut) && now.States.FindDown().Length == 0
            ? $"While noout is set, the health is never OK. {WaitForPgs}"
            : null;
    }
}
