using System.Diagnostics.Metrics;
using System.Text.Json.Nodes;
using MgrPlatform.Integration.Tests.Kit;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.Plugins;

/// <summary>The cheap ways to figures say what the usual ones say.</summary>
public sealed class ExporterTests
{
    private const string Code = """
        import json
        from mgr_module import CLIReadCommand, MgrModule

        class Module(MgrModule):
            @CLIReadCommand('exporter both')
            def both(self):
                'Figures, read in two ways'
                groups, values = self.get_counter_table()
                packed = {}
                for group in (group for group in groups if group['type'] == 'osd'):
                    for osd, at in zip(group['ids'], group['starts']):
                        for counter in group['counters']:
                            packed[f"osd.{osd} {counter['path']}"] = values[at]
                            at += 2 if counter['type'] & 4 else 1
                usual = {f'{osd} {path}': counter['value']
                         for osd, counters in self.get_all_perf_counters(0, ['osd']).items() for path, counter in counters.items()}
                stats = [[osd['osd'], osd['statfs']['total'], osd['statfs']['available'], osd['perf_stat']['commit_latency_ms'],
                          osd['perf_stat']['apply_latency_ms'], osd['num_pgs']] for osd in self.get('osd_stats')['osd_stats']]
                return 0, json.dumps({'cheap': [packed, sorted(self.get('osd_usage'))], 'usual': [usual, sorted(stats)]}), ''
        """;

    [Fact]
    public async Task The_counter_table_OSD_usage_and_meter_expose_the_manager_metrics()
    {
        await using var cluster = await InProcessCluster.StartBareAsync();
        cluster.WriteFile("exporter", "module.py", Code);
        await cluster.UntilTextAsync("mgr module ls", "\"exporter\"");
        await cluster.EnableAsync("exporter");

        // A report may come between the two readings.
        await Eventually.SeeAsync(
            () => cluster.JsonAsync("exporter both"),
            static both => both["cheap"]![0]!.AsObject().Count == 3 * 33 && JsonNode.DeepEquals(both["cheap"], both["usual"]),
            "both ways agree",
            TestContext.Current.CancellationToken);

        var measured = new Dictionary<string, double>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = static (instrument, listener) =>
        {
            if (instrument.Meter.Name == "MgrPlatform.Manager")
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        listener.SetMeasurementEventCallback<double>((instrument, value, tags, _) =>
        {
            if (tags is [{ Value: "exporter" }])
            {
                measured[instrument.Name] = Math.Max(value, measured.GetValueOrDefault(instrument.Name));
            }
        });
        listener.Start();
        listener.RecordObservableInstruments();

        Assert.InRange(measured["mgrp.module.calls"], 1, double.MaxValue);
        Assert.Equal(0, measured["mgrp.module.restarts"]);
    }
}
