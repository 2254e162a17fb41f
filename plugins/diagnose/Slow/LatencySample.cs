using System.Text.Json;

namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>The latency and load of all OSDs at one time.</summary>
/// <param name="Commit">In milliseconds. It is 0 for an OSD that is idle, that is faster than that, or that completed nothing.</param>
internal sealed record LatencySample(Dictionary<int, double> Commit, Dictionary<int, int> PgCounts)
{
    private const double SlowFlashLatency = 5;

    /// <summary>The writes since the previous sample, if there are counters.</summary>
    public Dictionary<int, WriteCounters> Writes { get; init; } = [];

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
        var readings = topology.UpOsds.Where(osd => PgCounts.GetValueOrDefault(osd.Id) > 0)
            .GroupBy(static osd => osd.Peers)
            .SelectMany(peers => FindMeasured(signal, peers))
            .Select(osd => new Reading(osd.Id, osd.Peers, osd.Neighbors, LatencyOf(signal, osd), LoadOf(osd), busy.Contains(osd.Id)));
        return PeerComparison.Compare(readings, signal.Resolution);
    }

    /// <summary>
    /// An idle OSD must not count as a fast one. But flash usually reports a commit latency of 0 too. Every write also goes to other
    /// hosts, so if only one host has a high latency, the zeros are measurements.
    /// </summary>
    private IEnumerable<OsdPlace> FindMeasured(Signal signal, IEnumerable<OsdPlace> peers)
    {
        var areZerosFast = signal == Signal.Commit
            && peers.First().Hardware.IsFlash
            && peers.Where(osd => LatencyOf(signal, osd) >= SlowFlashLatency).DistinctBy(static osd => osd.Host).Count() <= 1;
        return peers.Where(osd => areZerosFast || LatencyOf(signal, osd) > 0);
    }

    private double LatencyOf(Signal signal, OsdPlace osd) =>
        signal == Signal.Commit ? Commit.GetValueOrDefault(osd.Id) : Writes.GetValueOrDefault(osd.Id).ReplicaLatency;

    private double LoadOf(OsdPlace osd) => Writes.Count > 0 ? Writes.GetValueOrDefault(osd.Id).Writes : PgCounts[osd.Id];
}
