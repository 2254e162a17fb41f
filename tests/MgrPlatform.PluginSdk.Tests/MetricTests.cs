using MgrPlatform.TestKit.Sdk;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class MetricTests
{
    [Fact]
    public async Task Updates_from_many_threads_are_all_counted()
    {
        await using var host = await FakeModuleHost.StartAsync<Measured>();

        Parallel.For(0, 20_000, index =>
        {
            host.Module.Events.Increment(index % 2 == 0 ? "even" : "odd");
            if (index % 1000 == 0)
            {
                host.Metric("events_total", "odd");
            }
        });

        Assert.Equal(10_000, host.Metric("events_total", "even"));
        Assert.Equal(10_000, host.Metric("events_total", "odd"));
        Assert.Null(host.Metric("events_total", "other"));
    }

    [Fact]
    public async Task A_value_set_in_the_constructor_and_a_metric_of_a_helper_are_exported()
    {
        await using var host = await FakeModuleHost.StartAsync<Measured>();
        Array.ForEach([0.5, 1, 1.5, 11], value => host.Module.Helpers[0].Observe(value));

        Assert.Equal(7, host.Metric("level"));
        Assert.Equal("[2,1,1]", host.FindSeries("wait_seconds")!["counts"]!.ToJsonString());
        Assert.Equal(14, (double)host.FindSeries("wait_seconds")!["sum"]!);
    }

    [Fact]
    public async Task Series_beyond_the_limit_are_dropped_with_one_warning_until_there_is_room()
    {
        await using var host = await FakeModuleHost.StartAsync<Measured>();
        for (var kind = 0; kind < 50_010; kind++)
        {
            host.Module.Events.Increment($"k{kind}");
        }

        Assert.Equal(1, host.Metric("events_total", "k49998"));
        Assert.Null(host.Metric("events_total", "k49999")); // The gauge has the last series.
        Assert.Contains("limits.metric_series", Assert.Single(host.Log).Message, StringComparison.Ordinal);

        host.Module.Events.Clear();
        host.Module.Events.Increment("k49999");
        Assert.Null(host.Metric("events_total", "k0"));
        Assert.Equal(1, host.Metric("events_total", "k49999"));
    }

    [Fact]
    public async Task A_bad_update_throws_and_changes_nothing()
    {
        await using var host = await FakeModuleHost.StartAsync<Measured>();

        Assert.ThrowsAny<ArgumentException>(() => host.Module.Events.Increment());
        Assert.ThrowsAny<ArgumentException>(() => host.Module.Events.Increment(new string('x', 257)));
        Assert.ThrowsAny<ArgumentException>(() => host.Module.Events.Add(-1, "a"));
        Assert.ThrowsAny<ArgumentException>(() => host.Module.Events.Add(double.NaN, "a"));
        Assert.ThrowsAny<ArgumentException>(() => host.Module.Level.Set(double.PositiveInfinity));

        Assert.Null(host.Metric("events_total", "a"));
        Assert.Equal(7, host.Metric("level"));
    }

    [Fact]
    public async Task A_bad_declaration_fails_the_load()
    {
        await Loading.FailsAsync<Shared>("must be an instance field");
        await Loading.FailsAsync<Unordered>("ascending order");
    }

    private sealed class Measured : MgrModule
    {
        public Measured() => Level.Set(7);

        public CounterMetric Events { get; } = new("events_total", "Events", "kind");

        public GaugeMetric Level { get; } = new("level", "A level");

        public HistogramMetric[] Helpers { get; } = [new("wait_seconds", "Waits", [1, 10])];

        protected override IEnumerable<Metric> DeclareMetrics() => Helpers;
    }

    private sealed class Shared : MgrModule
    {
        public static GaugeMetric Level { get; } = new("level", "A level");
    }

    private sealed class Unordered : MgrModule
    {
        public HistogramMetric Wait { get; } = new("wait", "Waits", [10, 1]);
    }
}
