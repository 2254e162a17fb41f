using MgrPlatform.Plugins.Diagnose.Remedies;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Words the finding for a group of OSDs that are down: how they went down, and why Ceph does not rebuild their data.</summary>
internal sealed class DownFindings
{
    private const string OutOption = "mon_osd_down_out_interval";

    private readonly PgSurvey _survey;
    private readonly Dictionary<int, OsdEvent> _failures;
    private readonly int _inCount;

    public DownFindings(PgSurvey survey, Dictionary<int, OsdEvent> failures)
    {
        _survey = survey;
        _inCount = survey.Model.Osds.Values.Count(static osd => osd.IsIn);
        _failures = failures;
        var types = survey.Model.Buckets.Values.Select(static bucket => bucket.Type).Distinct();
        Checks = ["OSD_DOWN", .. types.Select(static type => $"OSD_{type.ToUpperInvariant()}_DOWN")];
    }

    /// <summary>Ceph has a health check for each type of bucket.</summary>
    public IReadOnlyList<string> Checks { get; }

    /// <summary>Rebuilding more than a host takes so long that only blocked I/O justifies it.</summary>
    public bool MayMarkOut(DownGroup group) => group.Partition is null && !group.Stranded.Any() && !IsRestart(group)
        && (group.Bucket is null or { Type: "host" } || group.Impact.Harm == Harm.BlockedIo);

    public IEnumerable<Finding> Describe(DownGroup group, PlacementRemedies remedies)
    {
        var finding = DescribeCause(group, remedies);
        if (group.Impact.Harm == Harm.None || _survey.Map.FlagsOn(group.Osds, "noup") is not { Count: > 0 } noup)
        {
            return [finding];
        }

        var cause = $"{Wording.Osds(group.Osds.Select(static osd => osd.Id))} cannot be marked up because of {Wording.List(noup)}.";
        var flag = group.Impact.ToFinding("FLAG_NOUP", group.Subject, cause, "OSD_DOWN") with
        {
            Advice = "If the maintenance is over, let the OSDs join.",
            Fix = Wording.Chain(noup.Select(static flag => flag.Unset)),
            Flags = ["noup"],
        };
        finding = finding with { Advice = $"While noup is set, even a running OSD stays down. {finding.Advice}" };
        return group.Partition is null && AllWere(group, OsdEventKind.StillRunning)
            ? [flag, finding with { Fix = null, Fallback = null }]
            : [finding, flag];
    }

    public Finding DescribeLost(DownGroup group) =>
        group.Impact.ToFinding("OSD_DOWN", group.Subject, $"{group.Statement}, and Ceph is rebuilding the data.", Checks) with
        {
            Evidence = [.. DescribeFailure(group)],
            Advice = $"{Start(group)} Do not erase a disk before the recovery has finished.",
        };

    private Finding DescribeCause(DownGroup group, PlacementRemedies remedies)
    {
        var finding = group.Impact.ToFinding(group.Partition?.Id ?? "OSD_DOWN", group.Subject, $"{group.Statement}.", Checks);
        var pools = group.Impact.With(Harm.BlockedIo).Where(static pg => pg.Available < pg.Pool.MinSize).Select(static pg => pg.Pool);
        var sizes = pools.Distinct().Take(3)
            .Select(static pool => $"Pool {pool.Name} has min_size {pool.MinSize}, so its I/O needs that many of its {pool.Size} shards.");
        finding = finding with { Evidence = group.Partition?.Evidence ?? [.. DescribeFailure(group), .. sizes, .. finding.Evidence] };
        if (group.Stranded.ToList() is { Count: > 0 } stranded)
        {
            return WithOnlyCopies(finding, group, stranded);
        }

        if (group.Partition is not null)
        {
            // Until the OSDs are marked down, their PGs can look healthy.
            return finding with { Harm = finding.Harm == Harm.None ? Harm.BlockedIo : finding.Harm, Advice = Start(group) };
        }

        if (finding.Harm == Harm.None)
        {
            return finding with { Affects = "No PG is affected." };
        }

        if (finding.Harm != Harm.BlockedIo && _survey.HasStatistics)
        {
            finding = finding with { Affects = $"This blocks no I/O. {finding.Affects}" };
        }

        if (IsRestart(group))
        {
            var advice = "This may be a restart. "
                + Wording.Wait(_survey.Grace, "the OSDs are not up", "start them and run diagnose again");
            return finding with { Id = "OSD_RECENTLY_DOWN", Harm = Harm.None, HasTemporaryHarm = true, Advice = advice };
        }

        return WithNoout(WithRebuild(finding, group, remedies), remedies);
    }

    private bool AllWere(DownGroup group, OsdEventKind kind) => group.Osds.TrueForAll(osd => FindFailure(osd)?.Kind == kind);

    private bool IsDestroyed(int osd) => _survey.Map.HasState(osd, "destroyed");

    private bool IsRestart(DownGroup group) => group.Impact.Harm != Harm.BlockedIo && AllWere(group, OsdEventKind.Stopped)
        && group.Osds.TrueForAll(osd => osd.IsIn && _survey.IsRecent(DownSince(osd)) && !IsDestroyed(osd.Id));

    private string Start(DownGroup group)
    {
        const string Log = "If an OSD stays down, its log shows why, such as a rejected key or I/O errors.";
        var destroyed = group.Osds.Select(static osd => osd.Id).ToLookup(IsDestroyed);
        var start = group switch
        {
            { Partition: { } partition } => partition.Advice,
            _ when !destroyed.Contains(false) => "",
            _ when AllWere(group, OsdEventKind.StillRunning) =>
                "Check the network, the disk and the log of each OSD, and start it if it has exited.",
            { Bucket: { } bucket } when !AllWere(group, OsdEventKind.Crashed) =>
                $"Check the power and the network of {bucket.Type} {bucket.Name}, and start its OSDs. {Log}",
            _ => $"Start {Wording.Osds(destroyed[false])}. {Log}",
        };
        return destroyed.Contains(true) ? $"Replace the destroyed {Wording.Osds(destroyed[true])}. {start}".TrimEnd() : start;
    }

    private Finding WithOnlyCopies(Finding finding, DownGroup group, List<TroubledPg> stranded)
    {
        const string Export = "A destroyed OSD cannot start, but ceph-objectstore-tool can export its PGs. Start any other OSD.";
        var unfound = stranded.Sum(static pg => pg.UnfoundObjects);
        var evidence = unfound > 0
            ? $"No OSD that is up has the latest version of {Wording.Count(unfound, "unfound object")}."
            : $"The OSDs that are up lack the latest data of {Wording.Count(stranded.Count, "PG")}, so Ceph cannot rebuild it.";
        return finding with
        {
            Evidence = [.. finding.Evidence, evidence],
            Advice = (group.Osds.Exists(osd => IsDestroyed(osd.Id)) ? Export : Start(group))
                + $" Do not erase or replace a disk, because it may have the only copy.{DescribeReturn(group)}",
            Link = unfound > 0 ? Procedures.Unfound : Procedures.DownPgs,
            Explains = unfound > 0 ? [.. finding.Explains, "OBJECT_UNFOUND", "PG_DAMAGED"] : finding.Explains,
        };
    }

    private OsdEvent? FindFailure(PlacementOsd osd) => _failures.GetValueOrDefault(osd.Id);

    private DateTimeOffset? DownSince(PlacementOsd osd) => _survey.Map.DownSince(osd.Id) ?? FindFailure(osd)?.Time;

    private IEnumerable<string> DescribeFailure(DownGroup group)
    {
        var times = group.Osds.Select(DownSince).OfType<DateTimeOffset>().Order().ToList();
        if (times.Count < group.Osds.Count)
        {
            times.Clear();
        }

        if (times is [var first, .., var last])
        {
            yield return _survey.Grace > last - first
                ? $"They went down together, {Ago(last)}."
                : $"The first went down {Ago(first)}, and the last {Ago(last)}.";
        }
        else if (times is [var only])
        {
            yield return $"It went down {Ago(only)}.";
        }

        foreach (var same in group.Osds.Select(FindFailure).OfType<OsdEvent>().GroupBy(static one => one.Kind, static one => one.Osd))
        {
            var (osds, was) = (Wording.Osds(same), same.Count() == 1 ? "was" : "were");
            yield return same.Key switch
            {
                OsdEventKind.Stopped => $"{osds} {was} shut down in an orderly way.",
                OsdEventKind.Crashed => $"{osds} exited or crashed, while the host still responded.",
                OsdEventKind.NoHeartbeat => $"{osds} missed heartbeats, as when a host, a network or a disk hangs.",
                OsdEventKind.NoBeacon => $"{osds} stopped sending beacons to the monitors.",
                _ => $"{osds} {was} still running when marked down.",
            };
        }

        string Ago(DateTimeOffset time) => Wording.Ago(time, _survey.Now);
    }

    private Finding WithRebuild(Finding finding, DownGroup group, PlacementRemedies remedies)
    {
        var stillIn = group.Osds.FindAll(static osd => osd.IsIn);
        var advice = $"{Start(group)} Replace any disk that has failed.{DescribeReturn(group)}";
        var remedy = stillIn.Count > 0 ? remedies.Rebuild : remedies.Commands;
        var pgs = group.Impact.Pgs.Select(static pg => pg.Placement).ToHashSet();
        var helps = remedy.After.GainsOver(remedy.Before).Any(gain => pgs.Contains(gain.Pg));
        if (stillIn.Count > 0 && !MayMarkOut(group))
        {
            finding = finding with { Advice = $"{advice} Before you mark so many OSDs out, check that with 'mgrp preview'." };
        }
        else if (helps)
        {
            var later = remedy.After.OsdsOf(ChangeKind.MarkOut).Any() ? " An OSD that returns stays out until you mark it in." : "";
            var undoes = remedy.Changes.Any(static one => one.Kind is ChangeKind.RepairCrush or ChangeKind.MarkIn);
            later += undoes ? " That sends data to OSDs which may have been drained on purpose, so check them first." : "";
            var fallback = $"If the OSDs cannot return soon, {remedy.Action}. {remedy.Result}{later}";
            finding = finding with { Advice = advice, Fallback = fallback, Fix = remedy.Fix };
        }
        else
        {
            var isStuck = pgs.Any(pg => remedy.After.Pgs.GetValueOrDefault(pg) != default);
            finding = finding with { Evidence = [.. finding.Evidence.Union(isStuck ? [remedy.Shortage] : [])], Advice = advice };
        }

        if (stillIn.Count == 0)
        {
            return finding;
        }

        if (FindObstacle(group, stillIn) is not { } obstacle)
        {
            var wait = DescribeWait(_survey.Now - group.Osds.Max(DownSince));
            return wait is null ? finding : finding with { Evidence = [.. finding.Evidence, wait] };
        }

        return !helps && MayMarkOut(group) ? finding : finding with
        {
            Cause = $"{group.Statement}, and Ceph does not rebuild the data because of {obstacle}.",
            Flags = [.. _survey.Map.FlagsOn(stillIn, "noout").Select(static flag => flag.Name)],
        };
    }

    /// <summary>Only the flag is reliable. Marking another OSD in can lift the obstacle of <c>mon_osd_min_in_ratio</c>.</summary>
    private Finding WithNoout(Finding finding, PlacementRemedies remedies)
    {
        var osds = remedies.MustStayIn.Where(osd => !_survey.Map.FlagsOn(_survey.Model.Osds[osd], "noout").Any()).ToList();
        var noout = Wording.Ceph("osd add-noout", osds.Cast<object>());
        return osds.Count == 0 ? finding : finding with
        {
            Advice = $"Set noout on {Wording.Osds(osds)} until the repair is done, because the rebuild does not fit and can block "
                + $"all writes. {finding.Advice}",
            Fix = finding.Fix is null ? noout : Wording.Chain([noout, finding.Fix]),
            Precaution = noout,
        };
    }

    /// <summary>What else the OSDs need to get their data back.</summary>
    private string DescribeReturn(DownGroup group)
    {
        var keptOut = group.Osds.Where(osd => !osd.IsIn && !_survey.Map.HasState(osd.Id, "autoout")).Select(static osd => (object)osd.Id);
        var flags = RecoveryBlocks.Flags.Where(_survey.Map.HasFlag).Select(static flag => $"'ceph osd unset {flag}'");
        var commands = keptOut.Any() ? flags.Prepend($"'{Wording.Ceph("osd in", keptOut)}'") : flags;
        return commands.Any() ? $" Once the OSDs are up, run {Wording.List(commands)}." : "";
    }

    private double? OutInterval => _survey.Options.Find("mon", OutOption)?.Number;

    private string? DescribeWait(TimeSpan? age)
    {
        if (OutInterval is not { } interval)
        {
            var reason = _survey.Options.Differs("mon", OutOption) ? "differs between the monitors" : "is not known";
            return $"The automatic mark-out depends on {OutOption}, which {reason}.";
        }

        var wait = TimeSpan.FromSeconds(interval) - age;
        return wait > TimeSpan.Zero ? $"The automatic mark-out is due in {Wording.Duration(wait.Value)}." : null;
    }

    /// <summary>What keeps the monitors from marking the OSDs out.</summary>
    private string? FindObstacle(DownGroup group, List<PlacementOsd> osds)
    {
        if (_survey.Map.FlagsOn(osds, "noout") is { Count: > 0 } flags)
        {
            return Wording.List(flags);
        }

        if (OutInterval == 0)
        {
            return "the value 0 of mon_osd_down_out_interval";
        }

        var limit = _survey.Options.Find("mon", "mon_osd_down_out_subtree_limit")?.Value;
        if (limit is not null && group.Bucket is not null && osds[0].Location.GetValueOrDefault(limit) is { } name
            && _survey.Model.Buckets[name].Osds.Count <= group.Bucket.Osds.Count)
        {
            return $"mon_osd_down_out_subtree_limit, which is {limit}";
        }

        var minInRatio = _survey.Options.Find("mon", "mon_osd_min_in_ratio")?.Number;
        return _inCount < minInRatio * _survey.Model.Osds.Count ? $"mon_osd_min_in_ratio, which is {minInRatio}" : null;
    }
}
