using System.Text.Json;

namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>The latency and load of all OSDs at one time.</summary>
/// <param name="Commit">In milliseconds. It is 0 for an OSD that is idle, that is faster than that, or that completed nothing.</param>
internal sealed record LatencySample(Dictionary<int, double> Commit, Dictionary<int, int> PgCounts)
{
    private const double SlowFlashLatency = 5;

    // Ceph rounds the statistics down to milliseconds. Counters are exact, but smaller values differ between healthy flash models.
    private const double StatisticsResolution = 1;
    private const double CounterResolution = 0.2;

    /// <summary>The writes since the previous sample, if there are counters.</summary>
    public Dictionary<int, WriteCounters> Writes { get; init; } = [];

    /// <summary>Counters replace <see cref="Commit"/> and <see cref="PgCounts"/>, because they are exact and show the load.</summary>
    public bool CountsCommits => Writes.Values.Any(static osd => osd.Commits.Count > 0);

    /// <param name="usage"><c>osd_usage</c>.</param>
    public static LatencySample Read(JsonElement usage)
    {
        var sample = new LatencySample([], []);
        foreach (var row in usage.Items())
        {
            var osd = row[0].GetInt32();
            sample.Commit[osd] = row[3].GetDouble();
            sample.PgCounts[osd] = row[5].GetInt32();
        }

        return sample;
    }

    /// <param name="busy">See <see cref="Reading.IsBusy"/>.</param>
    public List<Comparison> Compare(Signal signal, Topology topology, IReadOnlySet<int> busy)
    {
        var osds = topology.UpOsds.Where(osd => PgCounts.GetValueOrDefault(osd.Id) > 0);
        if (signal == Signal.Commit && !CountsCommits)
        {
            var measured = osds.GroupBy(static osd => osd.Peers).SelectMany(FindMeasured);
            return PeerComparison.Compare(measured.Select(osd => Read(osd, CommitOf(osd), PgCounts[osd.Id])), StatisticsResolution);
        }

        var counted = osds.Select(osd => Read(osd, CounterOf(signal, osd).Average, CounterOf(signal, osd).Count));
        return PeerComparison.Compare(counted.Where(static reading => reading.Load > 0), CounterResolution);

        Reading Read(OsdPlace osd, double latency, double load) =>
            new(osd.Id, osd.Peers, osd.Neighbors, latency, load, busy.Contains(osd.Id));
    }

    /// <summary>
    /// An idle OSD must not count as a fast one. But flash usually reports a commit latency of 0 too. Every write also goes to other
    /// hosts, so unless several hosts have a high latency, the zeros are measurements.
    /// </summary>
    private IEnumerable<OsdPlace> FindMeasured(IEnumerable<OsdPlace> peers)
    {
        var areZerosFast = peers.First().Hardware.IsFlash
            && peers.Where(osd => CommitOf(osd) >= SlowFlashLatency).DistinctBy(static osd => osd.Host).Count() <= 1;
        return peers.Where(osd => areZerosFast || CommitOf(osd) > 0);
    }

    private double CommitOf(OsdPlace osd) => Commit.GetValueOrDefault(osd.Id);

    private TimeCounter CounterOf(Signal signal, OsdPlace osd) =>
        signal == Signal.Commit ? Writes.GetValueOrDefault(osd.Id).Commits : Writes.GetValueOrDefault(osd.Id).ReplicaWrites;
}
