using System.Text.Json;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Recovery and backfill that nothing stops.</summary>
internal static class RecoveryProgress
{
    public static async Task FindAsync(PgSurvey survey, DownOsds downOsds)
    {
        var pending = survey.Pgs.FindAll(static pg => pg.Is(PgStates.Copying | PgStates.Waiting));
        var moving = pending.FindAll(static pg => !pg.IsStopped && !pg.Is(PgStates.Stale | PgStates.Laggy));
        if (moving.Count == 0)
        {
            return;
        }

        // Between the end of one PG and the start of the next, only the rate shows that they take turns.
        var hasRates = survey.IsLive || await survey.Cluster.IsReplicaAsync();
        var rate = hasRates ? await MeasureAsync(survey) : null;
        if (rate is not { Objects: > 0 } && !moving.Exists(static pg => pg.Is(PgStates.Copying)))
        {
            return;
        }

        var lost = await downOsds.ReportLostAsync(moving.FindAll(static pg => pg.Harm < Harm.Slowness));
        var inactive = Impact.Blocking(moving.Where(static pg => pg.Harm == Harm.BlockedIo && !pg.IsExplained));
        foreach (var pg in moving)
        {
            pg.Explained = pg.Is(PgStates.Inconsistent) ? pg.Explained : pg.Harm;
        }

        var objects = moving.Sum(ObjectsLeft);
        var degraded = moving.Count(static pg => pg.Harm < Harm.Slowness);
        var status = $"{(degraded > 0 ? "Recovery" : "Backfill")} is in progress, {DescribeTime(objects, rate, hasRates)}.";
        List<string> evidence = [$"{Wording.Count(objects, "object")} {Wording.Is(objects)} left in {Impact.Name(moving)}."];
        if (rate is { Objects: > 0 })
        {
            evidence.Add($"The rate is {Wording.Count(rate.Objects, "object")} or {ByteSize.Format(rate.Bytes)} per second.");
        }

        if (lost.Count > 0)
        {
            evidence.Add($"It rebuilds the copies that were lost with {Wording.List(lost)}.");
        }

        const string Throttles = "check osd_recovery_sleep, osd_max_backfills, the mClock profile and the disks of these PGs' OSDs";
        var wait = Wording.Wait(survey.Options.FlappingWindow, "the number of objects has hardly fallen", Throttles);
        survey.Add(new Finding("RECOVERY_IN_PROGRESS", Harm.None, "cluster", status)
        {
            Evidence = evidence,
            Affects = degraded > 0 ? $"Until then, redundancy is reduced in {Wording.Count(degraded, "PG")}." : null,
            Advice = wait,
            HasTemporaryHarm = degraded > 0,
            Explains = ["PG_DEGRADED", "OBJECT_MISPLACED"],
        });
        if (inactive.Pgs.Count > 0)
        {
            var pools = string.Join(',', inactive.Pgs.Select(static pg => pg.Pool.Name).Distinct());
            const string Cause = "PGs have fewer than min_size complete shards, and serve no I/O until recovery has rebuilt enough.";
            survey.Add(inactive.ToFinding("RECOVERY_BELOW_MIN_SIZE", pools, Cause) with
            {
                Advice = $"Do not stop further OSDs. Ceph recovers these PGs before all others. {wait}",
            });
        }
    }

    /// <summary>Ceph counts each missing copy of an object, but its rate counts an object once for all its targets.</summary>
    private static long ObjectsLeft(TroubledPg pg) =>
        pg.Placement.ObjectsToCopy / Math.Max(1, pg.Targets.Count() + pg.Pool.Size - pg.Placement.Up.Count(static osd => osd >= 0));

    private static string DescribeTime(long objects, Rate? rate, bool hasRates) => rate switch
    {
        { Objects: > 0 } => $"and will take about {Wording.Duration(TimeSpan.FromSeconds(Math.Max(1, objects / rate.Objects)))}",
        null when !hasRates => "but a file has no rate from which to tell the remaining time",
        null => "but its rate is not known",
        _ => "but it copied less than one object per second just now, so the remaining time is not known",
    };

    private static async Task<Rate?> MeasureAsync(PgSurvey survey)
    {
        var status = await survey.Cluster.FindAsync("pg_status");
        return status.ValueKind == JsonValueKind.Object
            ? new Rate((long)status.Number("recovering_objects_per_sec"), (long)status.Number("recovering_bytes_per_sec"))
            : null;
    }

    private sealed record Rate(long Objects, long Bytes);
}
