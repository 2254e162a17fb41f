using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Placement.Assessments;
using MgrPlatform.Placement.Copies;
using MgrPlatform.Placement.Safety;
using MgrPlatform.PluginSdk;
using MgrPlatform.Wire.Maps.Osd;
using static MgrPlatform.Placement.Assessments.Wording;
using static MgrPlatform.Placement.Guards.GateDecision;

namespace MgrPlatform.Placement.Guards;

/// <summary>Decides from successive samples when a change may start. It has no clock and performs no I/O.</summary>
/// <param name="command">The command that makes the change.</param>
public sealed class ChangeGate(AssessmentRequest request, params string[] command)
{
    internal const string ManagerSubject = "a manager to provide the PG statistics";
    internal const string PeeringSubject = "the PGs to peer and report";

    internal static readonly Wait ForReports = new("new reports from all OSDs");

    private readonly ReportRounds _rounds = new();
    private Baseline? _baseline;
    private Wait _waiting = ForReports;

    /// <summary>Whether the samples must show which monitors respond.</summary>
    public bool AffectsMonitors { get; private set; }

    /// <param name="now">It affects only the messages and the number of rounds, and never replaces a report.</param>
    public GateDecision Next(ClusterSample sample, TimeSpan now, CancellationToken cancellationToken)
    {
        var isFresh = _rounds.Add(sample, now);
        if (sample.Statistics is null)
        {
            return new Wait(ManagerSubject);
        }

        // The first sample is assessed too, so that a mistake in the change is reported at once.
        if (!isFresh && _baseline is not null)
        {
            return _rounds.Late is [_, ..] late
                ? new Wait($"a report from {NameOsds(late, sample.Map)}, which Ceph still shows as up")
                : _waiting;
        }

        _baseline = sample.ToBaseline(_baseline);
        var decision = Decide(sample, _baseline, isFresh, cancellationToken);
        _waiting = decision as Wait ?? ForReports;
        return decision;
    }

    internal static string[] FindMissingReports(Assessment assessment) =>
        [.. assessment.Present.FindGaps().Where(static gap => gap.Code == "unknown_sizes").Select(static gap => gap.Text)];

    private static string[] TextsOf(IEnumerable<Reason> reasons) => [.. reasons.Select(static reason => reason.Text)];

    /// <returns>Null if the OSDs and PGs will stay as they are.</returns>
    private static string? FindOsdProgress(ClusterSample sample, PendingRecovery recovery)
    {
        if (!recovery.IsIdle)
        {
            return recovery.FindAny() ?? PeeringSubject;
        }

        var down = Array.FindAll(OsdStates.Of(sample.Map).FindDown(), recovery.IsMapped);
        return down.Length > 0 ? $"{NameOsds(down, sample.Map)} to start or to be marked out" : null;
    }

    private static string? FindServiceProgress(ClusterSample sample, string type) =>
        sample.Daemons.Names.Where(name => name.StartsWith(type, StringComparison.Ordinal) && !sample.IsRunning(name)).ToList()
            is [_, ..] down
            ? $"{Join(down)} to return"
            : null;

    /// <returns>What could remove the reason; null if nothing that guard can wait for does.</returns>
    private static string? FindProgress(Reason reason, ClusterSample sample, PendingRecovery recovery) => reason.Code switch
    {
        "no_quorum" => FindServiceProgress(sample, "mon."),
        "fs_offline" => FindServiceProgress(sample, "mds."),
        "damaged_copy" => recovery.IsRepairing ? "a repair to finish" : null,
        "check_failed" => FindOsdProgress(sample, recovery) ?? FindServiceProgress(sample, ""),

        // These have a remedy only if the change is harmless on the recovered cluster.
        "inactive" or "not_recovered" or "data_lost" when reason.Remedy is null => null,
        _ => FindOsdProgress(sample, recovery),
    };

    private static GateDecision WaitOrRefuse(string? progress, params string[] reasons) => progress is null
        ? new Refuse("waiting cannot make the change safe") { Reasons = reasons }
        : new Wait(progress) { Reasons = reasons };

    private static GateDecision? FindObstacle(ClusterSample sample, Assessment assessment, GuardedChange change, PendingRecovery recovery)
    {
        if (sample.Map.Client.Flags.HasFlag(OsdMapFlags.NoDown) && change.StoppedOsds.Any(sample.Map.IsUp))
        {
            return new Wait("nodown to be unset, so that Ceph notices the stop");
        }

        if (assessment.Reasons.FindAll(static reason => reason.IsUnsafe || reason.IsGap) is [_, ..] blocking)
        {
            var progress = blocking.ConvertAll(reason => FindProgress(reason, sample, recovery));
            return progress.Contains(null)
                ? WaitOrRefuse(null, [.. blocking.Select(static reason => $"{reason.Text} {reason.Remedy}".TrimEnd())])
                : WaitOrRefuse(progress[0], TextsOf(blocking));
        }

        if (change.MustBeEmpty.Count > 0 && new DestroyCheck(sample.Statistics!, sample.Map, change.MustBeEmpty).Code != 0)
        {
            return WaitOrRefuse(FindOsdProgress(sample, recovery), $"Ceph may still need {NameOsds(change.MustBeEmpty, sample.Map)}.");
        }

        var starting = change.Osds.Where(static osd => osd.Value is Goal.Start or Goal.Restart).Select(static osd => osd.Key);

        // The reports do not show which degraded PGs have a copy on an OSD that is down.
        var safer = (change.GivesUpData ? recovery.FindDegraded() : recovery.FindDegraded(change.StoppedOsds))
            ?? recovery.FindLeaving(change.StoppedOsds)
            ?? (change.Affects("mds") && sample.IsMdsRecovering ? "the file systems to recover" : null)
            ?? GuardRules.FindFlagAgainstReturn(sample.Map, starting, change.Osds.ContainsValue(Goal.Restart));
        return safer is null ? null : new Wait(safer);
    }

    private static string AdviseCancel(SortedSet<int> osds, OsdMap map) => osds.Any(map.IsIn)
        ? $"To cancel the drain, restore the CRUSH weight of {NameOsds(osds, map)}."
        : $"To cancel the drain, run 'ceph osd in {string.Join(' ', osds)}'.";

    private GateDecision Decide(ClusterSample sample, Baseline baseline, bool isFresh, CancellationToken cancellationToken)
    {
        var recovery = new PendingRecovery(baseline);
        try
        {
            var isForced = GuardRules.MayForce(request.Script.Split(' '), command, sample.Statistics!);
            var change = isForced ? request with { Script = $"{request.Script.TrimEnd()} --force" } : request;
            return Decide(sample, Assessment.Of(baseline, change, cancellationToken), recovery, isFresh);
        }
        catch (ModuleCallException error) when (Math.Abs(error.Errno) is Errno.Busy or Errno.TryAgain)
        {
            var isCurrent = isFresh && FindMissingReports(Assessment.Of(baseline, new AssessmentRequest(""), cancellationToken)) is [];
            var cause = error.Message.Replace(ScriptSimulator.ForceHint, ".", StringComparison.Ordinal);
            return isCurrent ? WaitOrRefuse(FindOsdProgress(sample, recovery), $"Ceph's check fails: {cause}") : ForReports;
        }
        catch (ModuleCallException error)
        {
            return new Refuse(error.Message);
        }
    }

    private GateDecision Decide(ClusterSample sample, Assessment assessment, PendingRecovery recovery, bool isFresh)
    {
        if (FindMissingReports(assessment) is [_, ..] missing)
        {
            return new Wait(PeeringSubject) { Reasons = missing };
        }

        if (assessment.Steps.Exists(static step => step.Gap is not null))
        {
            return new Refuse("the change cannot be assessed") { Reasons = TextsOf(assessment.Reasons.Where(static one => one.IsGap)) };
        }

        if (assessment.Steps.TrueForAll(static step => step.Operations.Count == 0))
        {
            return new Refuse("that is not a change; name one, such as 'reboot HOST' or 'osd out 3'");
        }

        if (assessment.Reasons.FindAll(GuardRules.IsPermanent) is [_, ..] permanent)
        {
            return WaitOrRefuse(null, TextsOf(permanent));
        }

        var change = new GuardedChange(sample, assessment);
        if (change.MustBeEmpty.Where(recovery.IsMapped).ToList() is [_, ..] used)
        {
            var drain = $"osd out {string.Join(' ', used)}";
            return new Refuse($"nothing is draining {NameOsds(used, sample.Map)}; first run: mgrp guard {drain} -- ceph {drain}");
        }

        // The monitors are probed only from now on, so this sample can still count a dead one.
        var needsProbes = change.Affects("mon") && !AffectsMonitors;
        AffectsMonitors |= needsProbes;
        var obstacle = FindObstacle(sample, assessment, change, recovery);
        var isStuck = obstacle is Refuse || recovery.LacksSpace || assessment.Reasons.Exists(static one => one.Code == "endless_wait");
        SortedSet<int> draining = [.. change.MustBeEmpty, .. change.Checked.Where(osd => !recovery.IsMapped(osd))];
        if (obstacle is not null && isStuck && draining.Count > 0)
        {
            obstacle = obstacle with { Reasons = [.. obstacle.Reasons, AdviseCancel(draining, sample.Map)] };
        }

        if (!isFresh || needsProbes)
        {
            return obstacle as Wait ?? ForReports;
        }

        var meaning = change.MustBeEmpty.Count > 0
            ? $"Ceph no longer needs {NameOsds(change.MustBeEmpty, sample.Map)}"
            : string.Join(", then ", assessment.Steps.SelectMany(static step => step.Meanings));
        return obstacle ?? new Proceed(meaning, new ChangeTracker(sample, assessment, change)) { Reasons = TextsOf(assessment.Reasons) };
    }
}
