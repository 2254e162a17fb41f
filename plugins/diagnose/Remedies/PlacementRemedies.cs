using MgrPlatform.Plugins.Diagnose.Pgs;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Remedies;

/// <summary>Names the causes of unplaced PGs and full OSDs by what cures them, and finds the commands that help.</summary>
/// <param name="Repair">What must be undone, in addition to starting the OSDs that are down and in.</param>
/// <param name="Commands">What helps if the OSDs that are down and out stay down.</param>
/// <param name="Rebuild">What helps if all OSDs that are down stay down.</param>
/// <param name="AllOut">What follows <paramref name="Rebuild"/> when the monitors mark the remaining OSDs out by themselves.</param>
internal sealed record PlacementRemedies(Remedy Repair, Remedy Commands, Remedy Rebuild, Forecast AllOut)
{
    private const int MaxFaults = 3;

    /// <summary>The OSDs that are down, and whose data would overfill others.</summary>
    public IEnumerable<int> MustStayIn =>
        AllOut.Overfilled > 0 ? AllOut.OsdsOf(ChangeKind.MarkOut).Except(Rebuild.After.OsdsOf(ChangeKind.MarkOut)) : [];

    public static async Task<PlacementRemedies> FindAsync(PgSurvey survey, DownOsds down)
    {
        var stranded = down.Groups.SelectMany(static group => group.Stranded).Select(static pg => pg.Placement);
        var search = new RemedySearch(survey, [.. stranded]);
        var general = Change.ListGeneral(survey).ToList();
        var undoing = await ListUndoingAsync(survey, search);
        var commands = general.Concat(undoing).Where(static change => change.Kind != ChangeKind.Start).ToList();
        var stillIn = down.Groups.SelectMany(group => group.Osds.Where(static osd => osd.IsIn).Select(osd => (osd, group)))
            .ToLookup(entry => down.MayMarkOut(entry.group), static entry => entry.osd);
        Change expected = new(ChangeKind.Start, [.. stillIn[false]]);
        Change[] starts = [expected, new(ChangeKind.Start, [.. stillIn[true]])];

        // Flags have their own finding, and would hide what the other changes achieve.
        var repair = await search.FindAsync(
            [.. starts, .. general.Where(static change => change.Kind == ChangeKind.UnsetFlag)],
            undoing.Concat(general.Where(static change => change.Kind == ChangeKind.RestoreRatios)),
            static forecast => forecast.Unmapped);
        var withStarts = await search.FindAsync(starts, commands, static forecast => forecast.Overfilled);
        var outs = Split(survey, ChangeKind.MarkOut, stillIn[true]).Concat(commands.Where(static one => one.Kind != ChangeKind.RaiseRatio));
        var rebuild = stillIn.Contains(true) ? await search.FindAsync([expected], outs, static one => one.Overfilled) : withStarts;
        var automatic = rebuild.All.Changes.Where(static change => change.Kind == ChangeKind.MarkOut).Except(rebuild.Changes).ToList();
        var allOut = automatic.Count > 0 ? await search.ForecastAsync([.. rebuild.After.Changes, .. automatic]) : rebuild.After;
        var remedies = new PlacementRemedies(repair, withStarts, rebuild, allOut);
        foreach (var changes in repair.Changes.Intersect(undoing).GroupBy(static change => change.Kind))
        {
            var without = await search.ForecastAsync([.. repair.After.Changes.Except(changes)]);
            remedies.Blame(survey, down, changes, repair with { Before = without });
        }

        return remedies;
    }

    /// <summary>Only for the OSDs that would get a PG with damage at their full weight.</summary>
    private static async Task<List<Change>> ListUndoingAsync(PgSurvey survey, RemedySearch search)
    {
        var damaged = (await search.ForecastAsync([])).Pgs.Where(static pg => pg.Value != default).Select(static pg => pg.Key).ToList();
        var reduced = survey.Model.Osds.Values.Where(osd => damaged.Count > 0 && osd.Reweight < 1).ToList();
        var restored = await search.ForecastAsync([new Change(ChangeKind.ResetReweight, reduced)]);
        var useful = damaged.SelectMany(pg => restored.MappingOf(pg).Except(pg.Mapped)).ToHashSet();
        var hosts = useful.Select(survey.HostOf).ToHashSet();
        var outside = reduced.Where(osd => !osd.IsIn && hosts.Contains(survey.HostOf(osd.Id))).ToLookup(static osd => osd.IsUp);
        return
        [
            .. Split(survey, ChangeKind.Start, outside[false]),
            .. Split(survey, ChangeKind.MarkIn, outside[true]),
            .. Split(survey, ChangeKind.ResetReweight, reduced.Where(osd => osd is { IsIn: true, IsUp: true } && useful.Contains(osd.Id))),
            .. damaged.Count > 0 ? await ListCrushRepairsAsync(survey, damaged) : [],
        ];
    }

    private static async Task<IEnumerable<Change>> ListCrushRepairsAsync(PgSurvey survey, List<PlacementPg> damaged)
    {
        var hardware = Slow.OsdHardware.ReadAll(await survey.Cluster.FindAsync("osd_metadata"));
        var repairs = from pool in damaged.Select(static pg => pg.Pool).Distinct()
                      from take in pool.Needs?.Levels ?? []
                      where survey.Model.Buckets.ContainsKey(take.Root)
                      from repair in new CrushRepairs(survey, hardware, pool, take).Propose()
                      where repair.Osd is { IsUp: true, IsIn: true }
                      select repair;
        return repairs.DistinctBy(static repair => repair.Osd)
            .GroupBy(repair => survey.HostOf(repair.Osd.Id))
            .Take(MaxChanges(survey))
            .Select(static host => new Change(ChangeKind.RepairCrush) { Repairs = [.. host] });
    }

    /// <summary>A forecast takes time in proportion to the PGs, so large clusters get fewer changes of each kind.</summary>
    private static int MaxChanges(PgSurvey survey) => Math.Clamp(70_000 / Math.Max(1, survey.Model.Pgs.Count), 1, 6);

    /// <summary>One change for each host, or for each group of hosts.</summary>
    private static IEnumerable<Change> Split(PgSurvey survey, ChangeKind kind, IEnumerable<PlacementOsd> osds) =>
        osds.GroupBy(osd => survey.HostOf(osd.Id))
            .Index()
            .GroupBy(host => host.Index % MaxChanges(survey), static host => host.Item)
            .Select(hosts => new Change(kind, [.. hosts.SelectMany(static host => host)]));

    private void Blame(PgSurvey survey, DownOsds down, IGrouping<ChangeKind, Change> changes, Remedy cure)
    {
        var osds = changes.SelectMany(static change => change.Osds).ToList();
        var repairs = changes.SelectMany(static change => change.Repairs).ToList();
        var ids = osds.Concat(repairs.Select(static repair => repair.Osd)).Select(static osd => osd.Id).ToList();
        var impacts = changes.Key == ChangeKind.Start ? down.ImpactsOf(ids).ToList() : [new Impact()];
        impacts.ForEach(impact => impact.AddCured(cure));
        if (changes.Key == ChangeKind.Start)
        {
            return;
        }

        var noin = survey.Map.FlagsOn(osds, "noin") is [_, ..] flags ? $", and {Wording.List(flags)} keeps Ceph from changing that" : "";
        var (names, all) = (Wording.Osds(ids), Wording.OsdSubject(ids));
        var (id, subject, cause) = changes.Key switch
        {
            ChangeKind.MarkIn => ("OSD_OUT", all, $"{names} {Wording.Is(ids.Count)} up but marked out{noin}."),
            ChangeKind.ResetReweight => ("OSD_REWEIGHTED", all, $"The reweight of {names} rejects PGs that have no other place."),
            _ when repairs.TrueForAll(static repair => repair.Osd.CrushWeight == 0) =>
                ("OSD_NO_WEIGHT", all, $"{names} {Wording.Has(ids.Count)} CRUSH weight 0."),
            _ when impacts[0].Pgs.FirstOrDefault(static pg => pg.Pool.Needs?.Shortage is not null) is { Pool: var pool } =>
                ("RULE_UNSATISFIED", pool.Rule, RuleCauses.Describe(pool.Rule, pool.Needs!.Shortage!)),
            _ => ("OSD_CRUSH_MISMATCH", all, $"The CRUSH map has the wrong class, place or weight for {names}."),
        };
        var isUsable = Commands.Changes.Intersect(changes).Any();
        survey.Add(impacts[0].ToFinding(id, subject, cause) with
        {
            Evidence = [.. repairs.Take(MaxFaults).Select(static one => one.Fault), cure.DescribeSpace(cure.Before) ?? Remedy.NoPlace],
            Advice = isUsable
                ? $"Unless that is intended, {Commands.Action}. {Commands.Result} Otherwise, add other OSDs to take over."
                : $"Add or restore other OSDs before you {cure.Action}. {Commands.Shortage}",
            Fix = isUsable ? Commands.Fix : null,
            Flags = changes.Key == ChangeKind.MarkIn && noin.Length > 0 ? ["noin"] : [],
        });
    }
}
