using System.Diagnostics;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>What one step cost the monitors or the manager.</summary>
/// <param name="DroppedSessions">Simulated OSDs that lost a session during the step.</param>
internal sealed record StepResult(
    string Name, double CpuSeconds, double WallSeconds, double MemoryMib, uint Epochs, int Elections, int DroppedSessions)
{
    public override string ToString() => FormattableString.Invariant(
        $"{CpuSeconds:0.00} CPU s in {WallSeconds:0.0} s, {MemoryMib:0} MiB, {Epochs} epochs, {Elections} elections, ")
        + $"{DroppedSessions} dropped sessions";
}

/// <summary>Runs steps on a cluster and records their cost. Idle work during a step is part of its cost.</summary>
internal sealed class StepMeter(ScaleCluster cluster)
{
    private const double QuietCpuShare = 0.15;
    private static readonly TimeSpan QuietWindow = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(20);

    private readonly List<StepResult> _results = [];

    public IReadOnlyList<StepResult> Results => _results;

    /// <summary>Waits until the daemons have finished the work that they do after replying.</summary>
    public static async Task SettleAsync(ProcessTree daemons)
    {
        var start = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(start) < SettleTimeout)
        {
            var before = daemons.CpuSeconds();
            await Task.Delay(QuietWindow);
            if (daemons.CpuSeconds() - before < QuietCpuShare * QuietWindow.TotalSeconds)
            {
                return;
            }
        }
    }

    /// <param name="settles">The step lasts until the daemons are quiet again.</param>
    public async Task MeasureAsync(string name, ProcessTree daemons, Func<Task> step, bool settles = true)
    {
        var elections = await cluster.CountElectionsAsync();
        var dropped = CountDropped();
        var epoch = cluster.Map.Epoch;
        var cpu = daemons.CpuSeconds();
        var start = Stopwatch.GetTimestamp();
        await step();
        var wall = Stopwatch.GetElapsedTime(start);
        if (settles)
        {
            await SettleAsync(daemons);
        }

        var result = new StepResult(
            name,
            daemons.CpuSeconds() - cpu,
            wall.TotalSeconds,
            daemons.MemoryMib(),
            cluster.Map.Epoch - epoch,
            await cluster.CountElectionsAsync() - elections,
            CountDropped() - dropped);
        _results.Add(result);
        await Console.Error.WriteLineAsync($"{(cluster.IsCeph ? "Ceph" : "mgrp")}, {cluster.Size.Osds} OSDs, {name}: {result}");
    }

    private int CountDropped() => cluster.Osds.Count(static osd => osd.WasDropped);
}
