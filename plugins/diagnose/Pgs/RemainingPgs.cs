namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>The PGs that no other cause explains. They are still settling, wait for an OSD that is up, or are unexplained.</summary>
internal static class RemainingPgs
{
    public const string InactiveId = "PG_INACTIVE";

    public static async Task ReportAsync(PgSurvey survey)
    {
        survey.Pgs.FindAll(survey.IsAbsent).ForEach(static pg => pg.Harm = Harm.BlockedIo);

        // PGs that wait for a reservation queue behind those that a cause has stopped.
        var hasStopped = survey.Pgs.Exists(static pg => pg.IsStopped && pg.Is(PgStates.Copying));
        var remaining = survey.Pgs.FindAll(pg => !pg.IsExplained && !(hasStopped && pg.Is(PgStates.Waiting)));
        await survey.LoadDetailsAsync(remaining);
        var settling = remaining.FindAll(pg => IsSettling(survey, pg));
        var stuck = remaining.Except(settling).ToList();
        FindPeeringBlocks(survey, stuck);
        stuck.RemoveAll(static pg => pg.IsExplained);
        survey.Diagnosis.BlockedPools.UnionWith(stuck.Where(static pg => pg.Harm == Harm.BlockedIo).Select(static pg => pg.Pool.Name));
        foreach (var group in stuck.GroupBy(static pg => (Code: CodeOf(pg), IsLaggy: pg.Is(PgStates.Laggy))))
        {
            var symptom = new Symptom(group.Key.Code, Describe(survey, [.. group]));
            survey.Diagnosis.Unexplained.Add(symptom);
            if (group.Key.IsLaggy)
            {
                survey.Diagnosis.Laggy = new LaggyPgs(symptom, [.. group.Select(static pg => pg.Placement.Acting.ToArray())]);
            }
        }

        if (stuck.FindAll(IsInactive) is [_, ..] inactive)
        {
            survey.Add(Impact.Blocking(inactive).ToFinding(InactiveId, "cluster", "PGs are inactive, and the cause is not known.") with
            {
                Advice = $"{Describe(survey, inactive)} Do not erase a removed or replaced disk, because it may have the only copy.",
                Extent = -1, // Every known cause of blocked I/O comes first.
            });
        }

        if (settling.Count > 0)
        {
            var status = $"In the last {Wording.Duration(survey.Grace)}, the state has changed for {Impact.Name(settling)}.";
            survey.Add(new Finding("PGS_SETTLING", Harm.None, "cluster", status)
            {
                Evidence = [$"The states are: {States(settling)}."],
                Advice = "That is normal after a restart or a change of the map. "
                    + Wording.Wait(survey.Grace, "the PGs have not settled", $"see 'ceph pg {settling[0].Id} query' and its OSDs' logs"),
                HasTemporaryHarm = settling.Exists(static pg => pg.Harm < Harm.Slowness),
                Explains = [.. settling.Select(CodeOf).Distinct()],
                Blocks = Impact.PlacesOf(settling.Where(IsInactive)),
            });
        }
    }

    private static bool IsInactive(TroubledPg pg) => pg.Harm == Harm.BlockedIo && !pg.Is(PgStates.Active);

    /// <summary>Ceph's own "stuck" counts from the last time that a PG peered, and so includes PGs whose OSD has just restarted.</summary>
    private static bool IsSettling(PgSurvey survey, TroubledPg pg) =>
        !pg.Is(PgStates.Down | PgStates.Incomplete | PgStates.Inconsistent | PgStates.Unfound | PgStates.Laggy)
        && survey.IsRecent(Since(survey, pg));

    private static DateTimeOffset? Since(PgSurvey survey, TroubledPg pg)
    {
        // A PG becomes stale without a report, so its last change is an earlier one.
        var isStale = pg.Details.Text("state").Contains("stale", StringComparison.Ordinal);
        return CephTime.Parse(pg.Details.Text(isStale ? "last_unstale" : "last_change")) ?? survey.Map.Modified;
    }

    private static void FindPeeringBlocks(PgSurvey survey, List<TroubledPg> stuck)
    {
        // A primary that is cut off waits for many peers, so the OSD that has a part in the most PGs comes first.
        var suspects = stuck.Where(pg => pg.Is(PgStates.Peering | PgStates.Activating) && pg.BlockedBy.Any(survey.IsUp))
            .SelectMany(pg => pg.BlockedBy.Append(pg.Primary).Distinct().Where(survey.IsUp).Select(osd => (Osd: osd, Pg: pg)))
            .GroupBy(static entry => entry.Osd, static entry => entry.Pg)
            .OrderByDescending(static pgs => pgs.Count())
            .ThenByDescending(static pgs => pgs.Count(pg => pg.BlockedBy.Contains(pgs.Key)));
        var byPrimary = stuck.Where(static pg => pg.Is(PgStates.Unknown)).ToLookup(static pg => pg.Primary);
        foreach (var pgs in suspects.Where(static pgs => pgs.Any(static pg => !pg.IsExplained)))
        {
            var impact = Impact.Blocking(pgs.Concat(byPrimary[pgs.Key]));
            var osd = $"osd.{pgs.Key}";
            var age = Wording.Duration(survey.Now - pgs.Min(pg => Since(survey, pg)) ?? TimeSpan.Zero);
            survey.Add(impact.ToFinding("PEERING_BLOCKED", osd, $"{osd} is up, but peering with it does not complete.") with
            {
                Evidence = [$"It is in blocked_by, or is the primary, of {Wording.Count(pgs.Count(), "PG")} stuck for up to {age}."],
                Advice = $"Check the process, the disk, the network and the MTU of {osd}. Marking it down makes its PGs peer again.",
                Fix = Wording.Ceph("osd down", pgs.Key),
            });
        }
    }

    private static string CodeOf(TroubledPg pg) => pg switch
    {
        _ when pg.Is(PgStates.Unfound) => "OBJECT_UNFOUND",
        { Harm: Harm.BlockedIo } or { States: PgStates.Unknown } => "PG_AVAILABILITY",
        _ when pg.Is(PgStates.Inconsistent) => "PG_DAMAGED",
        _ when pg.Is(PgStates.BackfillToofull) => "PG_BACKFILL_FULL",
        _ when pg.Is(PgStates.RecoveryToofull) => "PG_RECOVERY_FULL",
        { Harm: Harm.LostRedundancy } => "PG_DEGRADED",
        _ => "OBJECT_MISPLACED",
    };

    private static string Describe(PgSurvey survey, List<TroubledPg> pgs)
    {
        var silent = pgs.Where(static pg => pg.Is(PgStates.Unknown))
            .Select(static pg => pg.Primary)
            .Where(osd => survey.Model.Osds.GetValueOrDefault(osd) is { Size: null })
            .ToHashSet();
        var hint = CodeOf(pgs[0]) switch
        {
            _ when silent.Count > 0 => $"The manager has no report from {Wording.Osds(silent)}.",
            "PG_DAMAGED" => $"The available cluster log does not name the damaged copy of {pgs[0].Id} among {Wording.Osds(pgs[0].Osds)}. "
                + $"'rados list-inconsistent-obj {pgs[0].Id}' does, and 'ceph pg deep-scrub {pgs[0].Id}' logs it again.",
            "PG_BACKFILL_FULL" or "PG_RECOVERY_FULL" => "The OSDs seem to have room now, and Ceph retries every 30 seconds.",
            _ => $"'ceph pg {pgs[0].Id} query' shows what a PG waits for.",
        };
        return $"{Impact.Name(pgs)}: {States(pgs)}. {hint}";
    }

    private static string States(List<TroubledPg> pgs) => Wording.List(pgs
        .CountBy(static pg => pg.Details.Text("state", pg.Placement.State))
        .OrderByDescending(static state => state.Value)
        .Select(static state => $"{state.Value:N0} {state.Key}"));
}
