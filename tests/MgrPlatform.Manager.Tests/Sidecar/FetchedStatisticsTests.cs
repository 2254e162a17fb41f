using System.Text.Json.Nodes;
using MgrPlatform.Configuration;
using MgrPlatform.Manager.Sidecar;

namespace MgrPlatform.Manager.Tests.Sidecar;

public sealed class FetchedStatisticsTests
{
    [Fact]
    public void Stale_data_holds_schedules_and_jobs_back_even_if_no_statistics_were_fetched()
    {
        var view = new ClusterView(new ConfigSnapshot(ManagerKeys.All), TimeProvider.System);
        var statistics = new FetchedStatistics(view, static () => throw new InvalidOperationException(), TimeProvider.System);

        view.State.IsStale = static () => true;
        var status = JsonNode.Parse(statistics.Find("stats_status")!.Json.Span)!;
        Assert.True((bool)status["collecting"]!);
        Assert.False((bool)status["complete"]!);
        Assert.Null(statistics.Find("pg_stats"));

        view.State.IsStale = static () => false;
        Assert.Null(statistics.Find("stats_status"));
    }
}
