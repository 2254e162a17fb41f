using MgrPlatform.Manager.Daemons;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Daemons;

public sealed class PerfQueryCollectorTests
{
    // By pool: operations, their latency, bytes.
    private static readonly PerfQuery ByPool = new("osd", [(2, "^(.*)$")], [0, 6, 3], null);

    private readonly PerfQueryCollector _collector = new();

    [Fact]
    public void OSD_reports_accumulate_separately_for_two_equal_queries_until_collected()
    {
        var (one, other) = (_collector.Add(ByPool), _collector.Add(ByPool with { Counters = [0, 6, 3] }));

        Report(EntityType.Osd, "osd", "1", [0, 6, 3], 2, 900, 2, 50);
        Assert.Equal([2UL, 0, 900, 2, 50, 0], Assert.Single(_collector.Take(one)!.Rows).Value);
        Report(EntityType.Osd, "osd", "1", [0, 3], 1, 7); // It knows no latency.

        Assert.Equal([1UL, 0, 0, 0, 7, 0], Assert.Single(_collector.Take(one)!.Rows).Value);
        Assert.Equal([3UL, 0, 900, 2, 57, 0], Assert.Single(_collector.Take(other)!.Rows).Value);
    }

    [Fact]
    public void An_MDS_report_replaces_the_previous_one()
    {
        var id = _collector.Add(new PerfQuery("mds", [(0, "(.*)")], [0], null));

        Report(EntityType.Mds, "mds", "0", [0], 5, 1);
        Report(EntityType.Mds, "mds", "0", [0], 8, 2);

        Assert.Equal([8UL, 2], Assert.Single(_collector.Take(id)!.Rows).Value);
    }

    [Fact]
    public void A_row_limit_applies_only_while_no_query_requests_all_rows()
    {
        _collector.Add(ByPool with { Limit = (0, 10) });
        var all = _collector.Add(ByPool);
        Assert.Empty(Assert.Single(_collector.RequestsFor("osd")).Limits);

        _collector.Remove(all);

        Assert.Equal([new PerfMetricLimit(0, 10)], Assert.Single(_collector.RequestsFor("osd")).Limits);
        Assert.Empty(_collector.RequestsFor("mds"));
        Assert.Null(_collector.Take(all));
    }

    [Fact]
    public void Client_reports_are_ignored_missing_values_are_tolerated_and_rows_are_bounded()
    {
        var id = _collector.Add(ByPool);

        Report(EntityType.Client, "osd", "1", [0], 1);
        for (var row = 0; row < 30; row++)
        {
            Report(EntityType.Osd, "osd", row + new string('x', 100_000), [0, 6, 3, 3], 1, 2);
        }

        var result = _collector.Take(id)!;
        Assert.Equal((20, 10L), (result.Rows.Count, result.Dropped));
    }

    private void Report(EntityType sender, string service, string key, byte[] counters, params ulong[] values)
    {
        var row = new PerfMetricRow([[key]], [.. values.SelectMany(BitConverter.GetBytes)]);
        var found = new PerfMetricReport(Assert.Single(_collector.RequestsFor(service)).Query, counters, [row]);
        _collector.Report(sender, new MMgrReport { OsdMetrics = [found] }, 100);
    }
}
