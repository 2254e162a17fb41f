using System.Globalization;
using System.Text.Json;
using MgrPlatform.Benchmarks.Measuring;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Benchmarks.Ceph;

/// <summary>
/// The same Python module in a real ceph-mgr and in mgrp, called by the same client over one librados session, quiet and while another
/// module computes. The two managers take turns in one real cluster, so that monitor, machine and moment are the same for both.
/// </summary>
internal sealed class ManagerRoundTrip : IBenchmark
{
    private const double Slower = 1.2;
    private const double Disturbed = 1.3;

    public string Name => "beside ceph-mgr";

    public async Task RunAsync(Report report, Pace pace)
    {
        foreach (var release in ComparedCeph.All)
        {
            var name = $"{Name} {release.Version()}";
            if (release.FindObstacle() is { } missing)
            {
                report.Skip(name, "python module, librados", missing);
            }
            else
            {
                await CompareAsync(release, name, report, pace);
            }
        }
    }

    private static async Task CompareAsync(CephInstallation release, string name, Report report, Pace pace)
    {
        await using var cluster = await BenchCluster.StartAsync(release, monitors: 1);
        var ceph = new ManagerPair(cluster);
        await ceph.StartAsync();
        var theirs = new Side("ceph-mgr", ceph);
        var ours = new Side("ours", ceph);
        for (var round = 0; round < pace.Rounds; round++)
        {
            await ceph.SwitchToAsync(ManagerPair.Ceph);
            await theirs.MeasureAsync(pace);
            await ceph.SwitchToAsync(ManagerPair.Mgrp);
            await ours.MeasureAsync(pace);
        }

        theirs.AddResults(report, name, null);
        ours.AddResults(report, name, Disturbed);
        report.AddFigure(
            name, "ours : ceph-mgr, quiet", ours.Quiet.P50 / theirs.Quiet.P50, "x", Slower,
            $"at p99 {ours.Quiet.P99 / theirs.Quiet.P99:0.00} x");
        report.AddFigure(
            name, "ours : ceph-mgr, neighbour computes", ours.Busy.P50 / theirs.Busy.P50, "x", null,
            $"at p99 {ours.Busy.P99 / theirs.Busy.P99:0.00} x");
    }

    private sealed class Side(string title, ManagerPair ceph)
    {
        private readonly Samples _shares = new();

        public Samples Quiet { get; } = new();

        public Samples Busy { get; } = new();

        public async Task MeasureAsync(Pace pace)
        {
            await RunAsync(pace.WarmUp);
            Quiet.AddRange((await RunAsync(pace.Phase)).Ms);
            var disturbed = await RunAsync(pace.Phase, "spin py");
            Busy.AddRange(disturbed.Ms);
            _shares.Add(disturbed.Cpu!.Value);
        }

        public void AddResults(Report report, string benchmark, double? goal)
        {
            report.Add(benchmark, $"{title}, quiet", Quiet);
            report.Add(
                benchmark, $"{title}, neighbour computes", Busy,
                note: $"it got {_shares.P50 * 100:0} % of a core; a call took up to {Busy.Max:0.0} ms");
            report.AddFigure(
                benchmark, $"{title}, disturbed : quiet", Busy.P50 / Quiet.P50, "x", goal, $"at p99 {Busy.P99 / Quiet.P99:0.00} x");
        }

        private async Task<Reply> RunAsync(TimeSpan duration, params string[] spin)
        {
            var seconds = duration.TotalSeconds.ToString(CultureInfo.InvariantCulture);
            var text = await ceph.RunClientAsync([seconds, "bench py", .. spin]);
            return JsonSerializer.Deserialize<Reply>(text, JsonSerializerOptions.Web)!;
        }
    }

    private sealed record Reply(double[] Ms, double? Cpu);
}
