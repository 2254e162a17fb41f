namespace MgrPlatform.Plugins.Diagnose.Scrubs;

/// <summary>Why scrubs are late, and whether they will catch up.</summary>
internal sealed class ScrubAnalysis : IAnalysis
{
    public string Id => "scrubs";

    public async Task RunAsync(ClusterData cluster, Diagnosis diagnosis)
    {
        // The stamps are in a large document, so it is read only if Ceph reports late PGs.
        var health = await cluster.GetHealthAsync();
        var kinds = ScrubKind.All.Where(kind => health.Checks.ContainsKey(kind.HealthCheck)).ToList();
        if (kinds.Count > 0)
        {
            var report = ScrubReport.Of(await ScrubReader.ReadAsync(cluster), kinds);
            diagnosis.Findings.AddRange(report.Findings);
            diagnosis.Unexplained.AddRange(report.Unexplained);
        }
    }
}
