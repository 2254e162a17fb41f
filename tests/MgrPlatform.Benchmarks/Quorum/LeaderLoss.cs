using System.Diagnostics;
using System.Globalization;
using MgrPlatform.Benchmarks.Measuring;

namespace MgrPlatform.Benchmarks.Quorum;

/// <summary>
/// How long writes stand still when the leader is killed or told to stop: the longest wait of a client that writes without a pause, one
/// at the leader and one at another member.
/// </summary>
internal sealed class LeaderLoss : IBenchmark
{
    private const double KilledGoal = 1500;
    private const double StoppedGoal = 300;

    public string Name => "leader loss";

    public async Task RunAsync(Report report, Pace pace)
    {
        await using var servers = await MonitorQuorum.StartAsync(ceph: null);
        foreach (var (how, goal) in new[] { ("SIGKILL", KilledGoal), ("SIGTERM", StoppedGoal) })
        {
            var near = new Samples();
            var far = new Samples();
            for (var i = 0; i < pace.Losses; i++)
            {
                await LoseAsync(servers, how == "SIGKILL", near, far);
            }

            AddResults(report, $"{how}, client of another member", far, goal);
            AddResults(report, $"{how}, client of the leader", near, goal);
        }
    }

    private void AddResults(Report report, string @case, Samples samples, double goal)
    {
        report.Add(Name, @case, samples, note: string.Create(CultureInfo.InvariantCulture, $"at most {samples.Max:0} ms"));
        report.AddFigure(Name, $"{@case}, p95", samples.P95, "ms", goal);
    }

    private static async Task LoseAsync(MonitorQuorum servers, bool isKill, Samples near, Samples far)
    {
        var leader = await servers.LeaderAsync();
        await using var ofLeader = await servers.ConnectAsync(leader);
        await using var ofOther = await servers.ConnectAsync((leader + 1) % IQuorum.Count);
        await Task.WhenAll(ofLeader.PutAsync("near", "first", default), ofOther.PutAsync("far", "first", default));
        var monitors = servers.Cluster.Monitors;
        var name = monitors.Names[leader];
        await (isKill ? monitors.KillAsync(name) : monitors.SignalAsync(name, "TERM"));
        var gone = servers.Cluster.Children.ExitCodeAsync($"mon.{name}");
        var waits = await Task.WhenAll(MeasureMaxGapAsync(ofLeader, "near", gone), MeasureMaxGapAsync(ofOther, "far", gone));
        near.Add(waits[0]);
        far.Add(waits[1]);
        monitors.Start(name);
        await monitors.UntilQuorumAsync(monitors.Names);
    }

    /// <summary>Until a write has been committed that began when the leader was gone.</summary>
    private static async Task<double> MeasureMaxGapAsync(IWriter writer, string key, Task gone)
    {
        var longest = TimeSpan.Zero;
        bool isLast;
        do
        {
            isLast = gone.IsCompleted;
            var start = Stopwatch.GetTimestamp();
            await writer.PutAsync(key, "value", CancellationToken.None);
            var wait = Stopwatch.GetElapsedTime(start);
            longest = wait > longest ? wait : longest;
        }
        while (!isLast);
        return longest.TotalMilliseconds;
    }
}
