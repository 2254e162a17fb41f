using MgrPlatform.Plugins.Diagnose.Remedies;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>OSDs that are too full for writes or for backfill.</summary>
internal static class FullOsds
{
    public const double DefaultNearFull = 0.85;

    private const double Margin = 0.01;
    private const string AddSpace = "Add OSDs. Delete data only as the last resort; in a full pool, 'rados rm' needs --force-full.";
    private const string Rebalance = "Other OSDs have room, so move data to them; 'mgrp run rebalance plan' shows how much.";

    public static void FindFull(PgSurvey survey, Remedy remedy)
    {
        var ids = survey.FullOsds;
        if (ids.Count == 0)
        {
            return;
        }

        var pools = survey.Model.Pools.Values.Where(pool => pool.Pgs.Any(pg => pg.Mapped.Concat(pg.Acting).Any(ids.Contains))).ToList();
        survey.Diagnosis.BlockedPools.UnionWith(pools.Select(static pool => pool.Name));
        var impact = new Impact();
        var refused = survey.Pgs.Where(static pg => pg.Is(PgStates.RecoveryToofull));
        foreach (var pg in refused.Where(pg => pg.Placement.Acting.Concat(pg.Targets).Any(ids.Contains)))
        {
            impact.AddStopped(pg);
        }

        var ratio = survey.Model.FullRatio;
        var cause = $"{Wording.Osds(ids)} {Wording.Has(ids.Count)} reached the full ratio of {Percent(ratio)}.";
        var writes = pools.Count > 0 ? $"Writes are blocked in {Wording.Named("pool", pools.Select(static pool => pool.Name))}." : "";
        var finding = impact.ToFinding("OSD_FULL", Wording.OsdSubject(ids), cause, "OSD_FULL", "POOL_FULL", "PG_RECOVERY_FULL");
        survey.Add(Advise(finding, remedy, ids) with
        {
            Harm = Harm.BlockedIo,
            Affects = $"{writes} {finding.Affects}".Trim(),
            Extent = pools.Sum(static pool => pool.Pgs.Count),
        });
    }

    public static void FindBackfillTargets(PgSurvey survey, Remedy remedy)
    {
        var ratio = survey.Model.BackfillfullRatio;
        var impact = new Impact();
        var full = new HashSet<PlacementOsd>();
        foreach (var pg in survey.Pgs.Where(static pg => pg.Is(PgStates.BackfillToofull)))
        {
            foreach (var osd in pg.Targets.Select(id => survey.Model.Osds[id]).Where(osd => IsTooFull(osd, pg)))
            {
                full.Add(osd);
                impact.AddStopped(pg);
            }
        }

        if (full.Count == 0)
        {
            return;
        }

        var ids = full.Select(static osd => osd.Id).ToList();
        var cause = $"Backfill would take {Wording.Osds(ids)} above the backfillfull ratio of {Percent(ratio)}.";
        survey.Add(Advise(impact.ToFinding("BACKFILL_TARGET_FULL", Wording.OsdSubject(ids), cause, "PG_BACKFILL_FULL"), remedy, ids));

        // An OSD adds the size of the PG, and of those that it is receiving, to its usage.
        bool IsTooFull(PlacementOsd osd, TroubledPg pg) => survey.Map.HasState(osd.Id, "backfillfull")
            || survey.Map.HasState(osd.Id, "full")
            || osd.Used + pg.Placement.ShardBytes >= ratio * osd.Size
            || osd.Projected + (osd.Undeleted ?? 0) >= ratio * osd.Size;
    }

    public static void FindNearlyFull(PgSurvey survey, Forecast unchanged)
    {
        var osds = survey.Model.Osds.Values.Where(static osd => osd.IsUp && osd.IsIn)
            .Where(osd => survey.Map.HasState(osd.Id, "nearfull") || survey.Map.HasState(osd.Id, "backfillfull"))
            .ToList();
        if (osds.Count == 0)
        {
            return;
        }

        var ids = osds.ConvertAll(static osd => osd.Id);
        var cause = $"{Wording.Osds(ids)} {Wording.Is(ids.Count)} above the nearfull ratio of {Percent(survey.Model.NearfullRatio)}.";
        var finding = new Finding("OSD_NEARLY_FULL", Harm.Slowness, Wording.OsdSubject(ids), cause)
        {
            Evidence = [.. DescribeUsage(survey, osds)],
            Affects = $"Backfill stops at {Percent(survey.Model.BackfillfullRatio)}, and writes at {Percent(survey.Model.FullRatio)}.",
            Advice = survey.Map.Ratio("nearfull") switch
            {
                < DefaultNearFull when osds.Max(LevelOf) < DefaultNearFull =>
                    $"The usage is below Ceph's default ratio of {Percent(DefaultNearFull)}. Check whether the lower one is intended.",
                var ratio => ShardMoves.Plan(survey.Model, unchanged, ids, ratio).Count > 0 ? Rebalance : AddSpace,
            },
            Explains = ["OSD_NEARFULL", "OSD_BACKFILLFULL", "POOL_NEARFULL", "POOL_BACKFILLFULL"],
        };
        survey.Add(PendingTrims.AddTo(finding, survey, ids.ToHashSet()));
    }

    private static Finding Advise(Finding finding, Remedy remedy, IReadOnlyCollection<int> osds)
    {
        var (survey, before, _, _) = remedy;
        var helps = remedy.Fix is not null && before.TooFull.Overlaps(osds);
        var advice = remedy.DescribeSpace(before) switch
        {
            _ when helps => $"The simulated remedy is to {remedy.Action}. {remedy.Result}",
            _ when osds.Any(osd => before.LevelOf(osd) is null) => $"The usage is not known, so no remedy was simulated. {AddSpace}",
            _ when !before.TooFull.Overlaps(osds) => "The data fits once all OSDs run and other PGs have moved away. "
                + Wording.Wait(survey.Options.FlappingWindow, "the usage has not fallen", "check what stops the backfill, or add OSDs"),
            _ when ShardMoves.Plan(survey.Model, before, osds, before.BackfillRatio).Count > 0 => Rebalance,
            _ when remedy.All.OsdsOf(ChangeKind.MarkIn).ToList() is [_, ..] unused && remedy.DescribeSpace(remedy.All) is { } rest =>
                $"Marking {Wording.Osds(unused)} in is not enough. {rest} {AddSpace}",
            var space => $"{space} {AddSpace}".TrimStart(),
        };
        var evidence = DescribeUsage(survey, osds.Select(osd => survey.Model.Osds[osd]));
        finding = finding with { Evidence = [.. evidence], Advice = advice, Fix = helps ? remedy.Fix : null };
        return PendingTrims.AddTo(finding, survey, osds.ToHashSet());
    }

    private static IEnumerable<string> DescribeUsage(PgSurvey survey, IEnumerable<PlacementOsd> osds)
    {
        if (osds.MaxBy(LevelOf) is not { } fullest || LevelOf(fullest) is not { } level)
        {
            yield break;
        }

        var projected = (double?)fullest.Projected / fullest.Size;
        var later = Math.Abs(projected - level ?? 0) >= Margin ? $", and will be {Percent(projected)} full after all backfill" : "";
        yield return $"osd.{fullest.Id} is {Percent(level)} full{later}.";
        var neighbors = survey.Model.Osds.Keys.Where(osd => survey.HostOf(osd) == survey.HostOf(fullest.Id));
        if (neighbors.Where(osd => !survey.Model.Osds[osd].IsIn).ToList() is [_, ..] unused)
        {
            yield return $"In the same host, {Wording.Osds(unused)} {Wording.Is(unused.Count)} out.";
        }

        if (fullest.Undeleted > Margin * fullest.Size)
        {
            yield return $"osd.{fullest.Id} has yet to delete {ByteSize.Format(fullest.Undeleted)} of PGs that have moved away.";
        }
    }

    private static double? LevelOf(PlacementOsd osd) => osd.Size > 0 ? (double?)osd.Used / osd.Size : null;

    private static string Percent(double? share) => $"{share:0.#%}";
}
