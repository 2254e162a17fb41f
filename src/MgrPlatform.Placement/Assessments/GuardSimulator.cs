using MgrPlatform.Commands;
using MgrPlatform.Placement.Runbooks;
using static MgrPlatform.Placement.Assessments.Wording;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Simulates the waits of one <c>mgrp guard</c> line.</summary>
/// <param name="change">What the line declares. Only its command changes the cluster.</param>
internal sealed class GuardSimulator(OperationSimulator operations, Operation[] change, Step step)
{
    private Timeline Timeline => operations.Timeline;

    public void WaitBefore()
    {
        operations.FinishReboots();
        var osds = Select(Verb.Stop, Verb.Restart, Verb.Reboot, Verb.Drain, Verb.Remove, Verb.Erase).Osds.ToHashSet();
        var isRemoval = step.Command.Guard!.Change is [{ Words: ["remove", ..] }];
        var leaving = osds.Where(osd => isRemoval || (Timeline.Now.PgsOn(osd) == 0 && operations.Map.IsUp(osd))).ToList();
        if (leaving.Count > 0)
        {
            operations.Wait(WaitGoal.Emptied(leaving.Select(static osd => $"{osd}")), step, hasFreshReports: true);
        }
        else
        {
            step.Meanings.Add("wait until it is safe");
        }

        step.TakesTime = true;
        step.Add(operations.Waits.Wait("a safe state", osds, () => FindFlag() ?? FindRecovery(osds) ?? FindHarm()));
        operations.DelayUnguardedReboots(step);
    }

    public void WaitAfter()
    {
        if (FindUnmadeChange() is { } unmade)
        {
            step.Add(new Outcome($"guard waits for '{unmade}', but its command does something else"));
        }

        // The wait would also finish the drain of other OSDs, which guard does not await.
        var drained = Select(Verb.Drain, Verb.DrainForReplacement).Osds;
        if (operations.Draining.Count > 0 && !operations.Draining.Except(drained).Any())
        {
            operations.Wait(WaitGoal.Drained, step, hasFreshReports: true);
        }

        var returning = Select(Verb.Reboot, Verb.Restart, Verb.Start);
        if (returning.IsEmpty)
        {
            return;
        }

        operations.FinishGuardedReboots(returning);
        var osds = returning.Osds.Where(Timeline.Before.Map.IsUp).Union(returning.Osds.Where(operations.Map.IsUp)).ToHashSet();
        step.Meanings.Add("wait for recovery");
        step.Add(operations.Waits.Wait("recovery", osds, () => FindNotStarted(osds, returning.Services) ?? FindRecovery(osds)));
    }

    private static IEnumerable<string> EssenceOf(Operation command) => command.Words
        .Where(static word => word is not ['-', '-', ..])
        .Select(static word => word.StartsWith("osd.", StringComparison.Ordinal) ? word[4..] : word);

    private string? FindUnmadeChange()
    {
        var all = Select(Verb.Stop);
        var running = new Selection([.. all.Osds.Where(operations.Map.IsUp)], [.. all.Services.Where(operations.Services.IsRunning)]);
        if (running.Names.Except(Select(Verb.Start, Verb.Restart).Names).FirstOrDefault() is { } daemon)
        {
            return $"stop {daemon}";
        }

        return change.Where(static one => one is { Verb: Verb.Send, ChangesNothing: false })
            .Where(one => !step.Operations.Exists(made => EssenceOf(made).SequenceEqual(EssenceOf(one))))
            .Select(static one => string.Join(' ', one.Words))
            .FirstOrDefault();
    }

    private Selection Select(params Verb[] verbs) => operations.Select(Array.FindAll(change, one => verbs.Contains(one.Verb)));

    private string? FindNotStarted(HashSet<int> osds, string[] services)
    {
        var started = operations.Select([.. step.Operations.Where(static one => one.Verb is Verb.Reboot or Verb.Restart or Verb.Start)]);
        var missingOsds = osds.Where(Timeline.Now.States.HasData).Except(started.Osds.Where(operations.Map.IsUp));
        var missingServices = services.Where(operations.Services.RunsToday).Except(started.Services.Where(operations.Services.IsRunning));
        var missing = new Selection([.. missingOsds], [.. missingServices]);
        var cause = missing.Osds.Any(osd => PresentState.IsKeptDown(operations.Map, osd)) ? "with noup set, Ceph" : "the command";
        return missing.IsEmpty ? null : $"{cause} does not start {OperationSimulator.Describe(missing)}";
    }

    /// <summary>Finds the PGs that lack a copy on an OSD that is running. Waiting does not help those that only lack an OSD.</summary>
    private string? FindRecovery(HashSet<int> osds)
    {
        var now = Timeline.Now;
        var pgs = osds.SelectMany(Timeline.PredictReports()!.PgsOf).Distinct()
            .Where(pg => now.Pools.TryGetValue(pg.Pool, out var pool) && pg.Seed < pool.Pgs.Length
                && pool.Pgs[pg.Seed].Status.Copies < pool.Rule.Size - pool.Pgs[pg.Seed].Missing)
            .ToList();
        return pgs.Count > 0 ? $"Ceph cannot finish the recovery of {NamePgs(pgs, now)}" : null;
    }

    private string? FindFlag()
    {
        var restarting = Array.FindAll(Select(Verb.Reboot, Verb.Restart).Osds, operations.Map.IsUp);
        var starting = restarting.Union(Select(Verb.Start, Verb.Restart).Osds);
        return GuardRules.FindFlagAgainstReturn(operations.Map, starting, restarting.Length > 0) is { } flag ? $"guard needs {flag}" : null;
    }

    private string? FindHarm()
    {
        var command = step.Command.Guard!.Commands.SelectMany(static one => one.Words);
        var isForced = change is [var only] && GuardRules.MayForce(only.Words, command, Timeline.PredictReports()!);
        var assessed = isForced ? [Operation.Ceph([.. change[0].Words, "--force"])] : change;
        var timeline = Timeline.StartAgain();
        using var simulator = new ScriptSimulator(timeline);
        var trial = new Step(step.Command);
        try
        {
            new OperationSimulator(timeline, simulator, operations.Services.Copy()).Run(assessed, trial);
        }
        catch (CommandException error) when (Math.Abs(error.Errno) == Errno.Busy)
        {
            return error.Message;
        }

        step.Add(new Outcome(trial.Gap) { Reason = trial.Reasons.Find(static reason => reason.IsGap) });
        return trial.Reasons.Concat(trial.SideEffects).Except(operations.Services.FindReasons())
            .FirstOrDefault(static reason => reason.IsUnsafe || GuardRules.IsPermanent(reason))?.Text;
    }
}
