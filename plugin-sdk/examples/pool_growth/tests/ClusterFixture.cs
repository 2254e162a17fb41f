using System.Diagnostics;
using MgrPlatform.PluginSdk.Testing;

namespace PoolGrowth.Tests;

/// <summary>A real manager with the module. The tests share it, because it builds the module when it starts.</summary>
public sealed class ClusterFixture : IAsyncLifetime
{
    /// <summary>Longer than the default, so that a test needs few steps for a week.</summary>
    public const int HoursPerSample = 8;

    public Cluster Cluster { get; private set; } = null!;

    /// <summary>The cluster's calls do not wait for the module's <c>ServeAsync</c>.</summary>
    public static async Task UntilAsync(Func<Task<bool>> condition)
    {
        var watch = Stopwatch.StartNew();
        while (!await condition())
        {
            Assert.True(watch.Elapsed < TimeSpan.FromMinutes(1), "ServeAsync has not done its work");
        }
    }

    public async ValueTask InitializeAsync()
    {
        Cluster = await Cluster.StartAsync("pool_growth", new() { Options = { ["interval"] = $"{HoursPerSample}h" } });

        // A new installation takes its first samples without waiting for the schedule.
        var pools = (await Cluster.GetAsync("df"))["pools"]!.AsArray().Count;
        await UntilAsync(async () => (await Cluster.JsonAsync("pool growth")).AsArray().Count == pools);
    }

    public ValueTask DisposeAsync() => Cluster?.DisposeAsync() ?? default;
}
