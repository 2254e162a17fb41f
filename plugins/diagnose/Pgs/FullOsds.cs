using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>OSDs that are too full for writes or for backfill.</summary>
internal static class FullOsds
{
    /// <summary>An OSD refuses all writes at <c>osd_failsafe_full_ratio</c>, which is 0.97.</summary>
    private const double MaxFullRatio = 0.96;
    private const double Margin = 0.01;
    private const double Imbalance = 0.05;

    private static readonly (string Level, double Ratio)[] Defaults = [("full", 0.95), ("backfillfull", 0.90), ("nearfull", 0.85)];

    public static void FindFull(PgSurvey survey)
    {
        var full = survey.Model.Osds.Values.Where(osd => osd.IsIn && survey.Map.HasState(osd.Id, "full")).ToList();
        if (full.Count == 0)
        {
            return;
        }

        var ids = full.Select(static osd => osd.Id).ToHashSet();
        var pools = survey.Model.Pools.Values.Where(pool => pool.Pgs.Any(pg => pg.Mapped.Concat(pg.Acting).Any(ids.Contains))).ToList();
        survey.Diagnosis.BlockedPools.UnionWith(pools.Select(static pool => pool.Name));
        var impact = new Impact();
        var refused = survey.Pgs.Where(static pg => pg.Is(PgStates.RecoveryToofull));
        foreach (var pg in refused.Where(pg => pg.Placement.Acting.Concat(pg.Targets).Any(ids.Contains)))
        {
            impact.AddStopped(pg);
        }

        var ratio = survey.Map.Ratio("full");
        var level = full.Max(LevelOf);
        var fix = RestoreDefaults(survey, "full", level);
        var advice = "The ratio is below Ceph's default. If that is not intended, restore the default.";
        if (fix is null)
        {
            fix = ratio < MaxFullRatio && level < MaxFullRatio ? Wording.Ceph("osd set-full-ratio", MaxFullRatio) : null;
            advice = FreeSpaceAdvice(survey, full) + (fix is null ? "" : " To let deletions through, raise the ratio until that is done.");
        }

        var cause = $"{Wording.Osds(ids)} {Wording.Has(ids.Count)} reached the full ratio of {Percent(ratio)}.";
        var writes = pools.Count > 0 ? $"Writes are blocked in {Wording.Named("pool", pools.Select(static pool => pool.Name))}." : "";
        var finding = impact.ToFinding("OSD_FULL", Wording.OsdSubject(ids), cause, "OSD_FULL", "POOL_FULL", "PG_RECOVERY_FULL");
        survey.Add(finding with
        {
            Harm = Harm.BlockedIo,
            Evidence = [.. DescribeUsage(survey, full)],
            Affects = $"{writes} {finding.Affects}".Trim(),
            Advice = advice,
            Fix = fix,
            Extent = pools.Sum(static pool => pool.Pgs.Count),
        });
    }

    public static void FindBackfillTargets(PgSurvey survey)
    {
        var ratio = survey.Map.Ratio("backfillfull");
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

        var peak = full.Max(static osd => (double?)(osd.Projected > osd.Used ? osd.Projected : osd.Used) / osd.Size);
        var fix = RestoreDefaults(survey, "backfillfull", peak);
        var advice = "The ratio is below Ceph's default. If that is not intended, restore the default.";
        if (fix is null)
        {
            var needed = Math.Ceiling(((peak ?? 1) + Margin) * 100) / 100;
            fix = needed > ratio && needed < survey.Map.Ratio("full") ? Wording.Ceph("osd set-backfillfull-ratio", needed) : null;
            advice = FreeSpaceAdvice(survey, full) + (fix is null ? "" : " To let this backfill finish first, raise the ratio for now.");
        }

        var ids = full.Select(static osd => osd.Id).ToList();
        var cause = $"Backfill would take {Wording.Osds(ids)} above the backfillfull ratio of {Percent(ratio)}.";
        survey.Add(impact.ToFinding("BACKFILL_TARGET_FULL", Wording.OsdSubject(ids), cause, "PG_BACKFILL_FULL") with
        {
            Evidence = [.. DescribeUsage(survey, full)],
            Advice = advice,
            Fix = fix,
        });

        // An OSD adds the size of the PG, and of those that it is receiving, to its usage.
        bool IsTooFull(PlacementOsd osd, TroubledPg pg) => survey.Map.HasState(osd.Id, "backfillfull")
            || survey.Map.HasState(osd.Id, "full")
            || osd.Used + pg.Placement.ShardBytes >= ratio * osd.Size
            || osd.Projected + (osd.Undeleted ?? 0) >= ratio * osd.Size;
    }

    public static void FindNearlyFull(PgSurvey survey)
    {
        var osds = survey.Model.Osds.Values.Where(static osd => osd.IsUp && osd.IsIn)
            .Where(osd => survey.Map.HasState(osd.Id, "nearfull") || survey.Map.HasState(osd.Id, "backfillfull"))
            .ToList();
        if (osds.Count == 0)
        {
            return;
        }

        var ids = osds.ConvertAll(static osd => osd.Id);
        var cause = $"{Wording.Osds(ids)} {Wording.Is(ids.Count)} above the nearfull ratio of {Percent(survey.Map.Ratio("nearfull"))}.";
        survey.Add(new Finding("OSD_NEARLY_FULL", Harm.Slowness, Wording.OsdSubject(ids), cause)
        {
            Evidence = [.. DescribeUsage(survey, osds)],
            Affects = $"Backfill stops at {Percent(survey.Map.Ratio("backfillfull"))}, and writes at {Percent(survey.Map.Ratio("full"))}.",
            Advice = FreeSpaceAdvice(survey, osds),
            Explains = ["OSD_NEARFULL", "OSD_BACKFILLFULL", "POOL_NEARFULL", "POOL_BACKFILLFULL"],
        });
    }

    /// <summary>Null unless the ratio is below its default, and the default is enough.</summary>
    private static string? RestoreDefaults(PgSurvey survey, string level, double? usage)
    {
        var standard = Array.Find(Defaults, entry => entry.Level == level).Ratio;
        if (survey.Map.Ratio(level) >= standard || usage + Margin >= standard)
        {
            return null;
        }

        // The ratios must stay in order, so the highest changes first.
        var low = Defaults.Where(entry => survey.Map.Ratio(entry.Level) < entry.Ratio);
        return Wording.Chain(low.Select(static entry => Wording.Ceph($"osd set-{entry.Level}-ratio", entry.Ratio)));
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
        var peers = fullest.DeviceClass is { } deviceClass ? $"OSDs of the class {deviceClass}" : "OSDs without a class";
        yield return $"The {peers} are {Percent(AverageOfPeers(survey, fullest))} full on average.";
        if (fullest.Undeleted > Margin * fullest.Size)
        {
            yield return $"osd.{fullest.Id} has yet to delete {ByteSize.Format(fullest.Undeleted)} of PGs that have moved away.";
        }
    }

    private static string FreeSpaceAdvice(PgSurvey survey, IEnumerable<PlacementOsd> osds) =>
        osds.MaxBy(LevelOf) is { } fullest && LevelOf(fullest) - AverageOfPeers(survey, fullest) > Imbalance
            ? "Other OSDs have room, so move data to them; 'mgrp run rebalance plan' shows how much the rules allow."
            : "Add OSDs or delete data.";

    private static double? AverageOfPeers(PgSurvey survey, PlacementOsd osd)
    {
        var peers = survey.Model.Osds.Values
            .Where(peer => peer is { IsIn: true, Size: > 0 } && peer.DeviceClass == osd.DeviceClass)
            .ToList();
        return peers.Count > 0 ? peers.Sum(static peer => (double?)peer.Used) / peers.Sum(static peer => peer.Size) : null;
    }

    private static double? LevelOf(PlacementOsd osd) => osd.Size > 0 ? (double?)osd.Used / osd.Size : null;

    private static string Percent(double? share) => $"{share:0.#%}";
}
