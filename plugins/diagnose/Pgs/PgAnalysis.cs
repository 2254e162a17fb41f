namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>Finds why I/O is blocked and why PGs do not recover.</summary>
internal sealed class PgAnalysis : IAnalysis
{
    public const string Name = "pgs";

    private static readonly string[] PgChecks =
    [
        "PG_AVAILABILITY", "PG_DEGRADED", "PG_BACKFILL_FULL", "PG_RECOVERY_FULL", "OBJECT_UNFOUND", "OBJECT_MISPLACED",
    ];

    public string Id => Name;

    public async Task RunAsync(ClusterData cluster, Diagnosis diagnosis)
    {
        var survey = await PgSurvey.LoadAsync(cluster, diagnosis);
        if (!survey.HasStatistics)
        {
            survey.Skip($"only the maps were checked: {survey.StatisticsProblem}");
        }

        if (diagnosis.Health is { Checks.Count: > 0 })
        {
            // Ceph 16.2 keeps 50 lines, which the commands of this run would displace.
            await LogLines.ReadAuditAsync(cluster);
        }

        await survey.LoadDetailsAsync(survey.Pgs.Where(static pg => pg.Is(PgStates.Down | PgStates.Incomplete)));
        await WriteBlocks.FindAsync(survey);
        var downOsds = await DownOsds.LoadAsync(survey);
        await downOsds.AttributeAsync();
        var remedies = await Remedies.PlacementRemedies.FindAsync(survey, downOsds);
        await RuleCauses.FindAsync(survey, downOsds, remedies.Repair.After);
        downOsds.Report(remedies);
        FullOsds.FindFull(survey, remedies.Commands);
        await FlappingOsds.FindAsync(survey, downOsds.Disconnected);
        FullOsds.FindNearlyFull(survey, remedies.Commands.Before);
        if (!survey.HasStatistics)
        {
            return;
        }

        PgLimit.Find(survey);
        FullOsds.FindBackfillTargets(survey, remedies.Commands);
        RecoveryBlocks.Find(survey);
        await Inconsistencies.FindAsync(survey);
        await SilentOsds.FindAsync(survey);
        await RecoveryProgress.FindAsync(survey, downOsds);
        await RemainingPgs.ReportAsync(survey);

        FlagTests.Run(survey);
        diagnosis.RuleOut("The current PG states show no further problem. The check can be some seconds behind.", PgChecks);
    }
}
