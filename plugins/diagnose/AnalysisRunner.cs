using MgrPlatform.PluginSdk;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>Runs analyses. One that lacks data or fails is listed as skipped, and the others still run.</summary>
internal static class AnalysisRunner
{
    public static async Task<Diagnosis> RunAsync(IReadOnlyList<IAnalysis> analyses, ClusterData cluster, ILogger log)
    {
        var diagnosis = new Diagnosis();
        await TryAsync("health", async () => diagnosis.Health = await cluster.GetHealthAsync());
        foreach (var analysis in analyses)
        {
            await TryAsync(analysis.Id, async () =>
            {
                await analysis.RunAsync(cluster, diagnosis);
                diagnosis.Examined.Add(analysis.Id);
            });
        }

        diagnosis.AccountForHealthChecks();
        if (diagnosis.Unexplained.Count > 0)
        {
            await TryAsync("hosts", () => DaemonHosts.FindAsync(cluster, diagnosis));
        }

        diagnosis.SortByHarm();
        await Fixes.ReviewAsync(diagnosis.Findings, cluster);
        return diagnosis;

        async Task TryAsync(string id, Func<Task> run)
        {
            try
            {
                // Without the monitors, the maps may be stale.
                await cluster.GetOptionsAsync();
                await run();
            }
            catch (Exception error) when (error is MissingDataException or ModuleCallException)
            {
                diagnosis.Skipped.Add(new SkippedAnalysis(id, error.Message));
            }
            catch (Exception error) when (!cluster.CancellationToken.IsCancellationRequested)
            {
                log.LogError(error, "the analysis {Id} failed", id);
                diagnosis.Skipped.Add(new SkippedAnalysis(id, $"the analysis failed with {error.GetType().Name}: {error.Message}"));
            }
        }
    }
}
