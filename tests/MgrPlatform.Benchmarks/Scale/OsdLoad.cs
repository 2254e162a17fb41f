using System.Globalization;
using MgrPlatform.Benchmarks.Ceph;

namespace MgrPlatform.Benchmarks.Scale;

/// <summary>The sessions of a cluster's simulated OSDs with one active manager, and their reports.</summary>
internal sealed class OsdLoad(ScaleCluster cluster, int minCounters = 0)
{
    private const int HandshakesAtOnce = 40;
    private const int ReservedFiles = 500;

    private OsdReports _reports = new(cluster.Map);
    private uint _threshold;
    private int _round;

    public int PgCount => _reports.Pgs.Count;

    /// <summary>Later reports have the PGs of the current map.</summary>
    public void FollowMap() => _reports = new OsdReports(cluster.Map);

    /// <summary>Returns when the manager has a report of every PG.</summary>
    public async Task ConnectAsync()
    {
        FreeFileDescriptors();
        var addresses = cluster.Admin.Monitors.Maps.MgrMap!.ActiveAddresses;
        await ScaleCluster.ForEachAsync(
            cluster.Osds, HandshakesAtOnce, async osd => _threshold = (await osd.ConnectToManagerAsync(addresses)).StatsThreshold);
        await ReportRoundAsync();
        var expected = $"{_reports.Pgs.Count} active+clean";
        await Tool.UntilAsync(
            async () => (await cluster.ManagerAsync(new { prefix = "pg stat" })).OutputText.Contains(expected, StringComparison.Ordinal),
            $"the manager reports {expected}");
    }

    public Task ReportRoundAsync() =>
        _reports.SendRoundAsync(_threshold, _round++, (osd, message) => cluster.Osds[osd].SendToManager(message), minCounters);

    public async Task ReportDuringAsync(Func<Task> work)
    {
        var working = work();
        while (!working.IsCompleted)
        {
            await ReportRoundAsync();
        }

        await working;
    }

    private static int OpenFileLimit()
    {
        const string Name = "Max open files";
        var line = File.ReadLines("/proc/self/limits").Single(static line => line.StartsWith(Name, StringComparison.Ordinal));
        return int.Parse(line[Name.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries)[0], CultureInfo.InvariantCulture);
    }

    /// <summary>Each OSD needs two sockets. Beyond this process's limit, the first OSDs give up their monitor sessions.</summary>
    private void FreeFileDescriptors()
    {
        var missing = (2 * cluster.Osds.Count) + ReservedFiles - OpenFileLimit();
        foreach (var osd in cluster.Osds.Take(missing))
        {
            osd.LeaveMonitor();
        }
    }
}
