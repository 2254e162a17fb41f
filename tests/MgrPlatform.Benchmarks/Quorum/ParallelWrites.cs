using System.Diagnostics;
using System.Text.Json;
using MgrPlatform.Benchmarks.Ceph;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Benchmarks.Quorum;

/// <summary>
/// Writes of 64 bytes with 32 in flight on one connection, as a manager sends them in an import. mgrp monitors and Ceph's take turns on the
/// same disk. A lone monitor is a case of its own, because no wait for a peer lets its writes queue up.
/// </summary>
internal sealed class ParallelWrites : IBenchmark
{
    private const int InFlight = 32;
    private const int KeysPerWriter = 100;
    private const double GoalPerCommit = 8;
    private const double GoalRatio = 2;

    private static readonly string Value = new('v', 64);

    public string Name => "parallel writes";

    public async Task RunAsync(Report report, Pace pace)
    {
        if (ComparedCeph.Pacific.FindObstacle() is { } obstacle)
        {
            report.Skip(Name, "ceph-mon", obstacle);
            return;
        }

        await CompareAsync(report, pace, monitors: 1, ["lone monitor"]);
        await CompareAsync(report, pace, monitors: 3, ["leader of three", "peon of three"]);
    }

    /// <param name="cases">The name of each case, by the distance of its monitor's rank from the leader's.</param>
    private async Task CompareAsync(Report report, Pace pace, int monitors, string[] cases)
    {
        await using var mgrpCluster = await BenchCluster.StartAsync(ceph: null, monitors);
        await using var cephCluster = await BenchCluster.StartAsync(ComparedCeph.Pacific, monitors);
        foreach (var (distance, title) in cases.Index())
        {
            await using var mgrpClient = await ConnectAsync(mgrpCluster, distance, monitors);
            await using var cephClient = await ConnectAsync(cephCluster, distance, monitors);
            await WriteAsync(mgrpClient, pace.WarmUp);
            await WriteAsync(cephClient, pace.WarmUp);
            Totals mgrp = default, ceph = default;
            for (var round = 0; round < pace.Rounds; round++)
            {
                mgrp = mgrp.Add(await WriteAsync(mgrpClient, pace.Phase));
                ceph = ceph.Add(await WriteAsync(cephClient, pace.Phase));
            }

            report.AddRate(Name, $"{title}, mgrp", mgrp.Rate, "writes/s");
            report.AddRate(Name, $"{title}, mgrp, writes in a commit", mgrp.PerCommit, "writes", GoalPerCommit);
            report.AddRate(Name, $"{title}, ceph-mon", ceph.Rate, "writes/s");
            report.AddRate(Name, $"{title}, ceph-mon, writes in a commit", ceph.PerCommit, "writes");
            report.AddRate(Name, $"{title}, mgrp : ceph-mon", mgrp.Rate / ceph.Rate, "x", GoalRatio);
        }
    }

    private static async Task<QuorumClient> ConnectAsync(RealCluster cluster, int distance, int monitors) =>
        await cluster.ConnectAsync(RealCluster.MonitorName((await cluster.FindLeaderAsync() + distance) % monitors));

    private static async Task<Totals> WriteAsync(QuorumClient client, TimeSpan time)
    {
        var firstVersion = await ReadVersionAsync(client);
        var start = Stopwatch.GetTimestamp();
        var writes = await Task.WhenAll(Enumerable.Range(0, InFlight).Select(RepeatAsync));
        var elapsed = Stopwatch.GetElapsedTime(start);
        return new Totals(writes.Sum(), await ReadVersionAsync(client) - firstVersion, elapsed);

        async Task<int> RepeatAsync(int writer)
        {
            var count = 0;
            while (Stopwatch.GetElapsedTime(start) < time)
            {
                await client.RunAsync(new { prefix = "config-key set", key = $"bench/{writer}/{count++ % KeysPerWriter}", val = Value });
            }

            return count;
        }
    }

    private static async Task<long> ReadVersionAsync(QuorumClient client) =>
        JsonElement.Parse(await client.DoAsync("report")).GetProperty("paxos").GetProperty("last_committed").GetInt64();

    private readonly record struct Totals(long Writes, long Commits, TimeSpan Time)
    {
        public double Rate => Writes / Time.TotalSeconds;

        public double PerCommit => (double)Writes / Commits;

        public Totals Add(Totals other) => new(Writes + other.Writes, Commits + other.Commits, Time + other.Time);
    }
}
