using System.Diagnostics.Metrics;
using MgrPlatform.TestKit.Sdk;
using Microsoft.Extensions.DependencyInjection;

namespace MgrPlatform.PluginSdk.Tests;

public sealed class ServiceMetricTests
{
    [Fact]
    public async Task The_metrics_of_singletons_and_of_objects_that_the_module_holds_are_exported()
    {
        await using var host = await FakeModuleHost.StartAsync<Exporting>();

        await host.RequestAsync("POST", "/measure");

        Assert.Equal((42, 7), (host.Metric("used_bytes"), host.Metric("probes")));
        Assert.Empty(host.Declarations["warnings"]!.AsArray());
    }

    [Fact]
    public async Task A_metric_that_cannot_be_exported_is_named()
    {
        await using var host = await FakeModuleHost.StartAsync<Losing>();

        string[] expected =
        [
            "the metric in Shared.Total is not exported; make it an instance field with an initializer.",
            "there are two metrics 'probes', and only the first is exported; rename one, or share it.",
            "the metric in Budgets._used is not exported, because its service is not a singleton; move it to one.",
        ];
        Assert.Equal(expected, host.Declarations["warnings"]!.AsArray().Select(static warning => $"{warning}"));
        Assert.StartsWith("Metered takes an IMeterFactory", $"{host.Declarations["notes"]![0]}", StringComparison.Ordinal);
    }

    public sealed class Budgets
    {
        private readonly GaugeMetric _used = new("used_bytes", "The used space");

        public void Update() => _used.Set(42);
    }

    public sealed class Prober
    {
        public GaugeMetric Probes { get; } = new("probes", "The number of probes");
    }

    public sealed class Shared
    {
        public static readonly CounterMetric Total = new("total", "All calls");
    }

    public sealed record Metered(IMeterFactory Meters);

    internal sealed class Exporting(Prober prober) : MgrModule
    {
        public static void ConfigureServices(IServiceCollection services) => services.AddSingleton<Budgets>().AddTransient<Prober>();

        [ModuleRoute("POST", "/measure")]
        public void Measure(Budgets budgets)
        {
            budgets.Update();
            prober.Probes.Set(7);
        }
    }

    internal sealed class Losing : MgrModule
    {
        public Shared Shared { get; } = new();

        public Prober First { get; } = new();

        public Prober Second { get; } = new();

        public static void ConfigureServices(IServiceCollection services) => services.AddScoped<Budgets>().AddSingleton<Metered>();
    }
}
