namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>Tells slow OSDs from spikes with a few samples that are seconds apart.</summary>
internal sealed class ShortSample(Topology topology)
{
    private const int MaxSamples = 3;
    private const double MinLatency = 10;
    private const double MinSingleLatency = 100;

    /// <summary>OSDs report every 5 s by default.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(6);

    private readonly Dictionary<(Signal Signal, int Osd), List<Comparison>> _outliers = [];
    private readonly HashSet<(Signal Signal, int Osd)> _normal = [];

    private bool HasSuspects => _outliers.Keys.Any(key => !_normal.Contains(key));

    /// <summary>It waits for more samples only while it has a suspect.</summary>
    public static async Task<IEnumerable<Clue>> TakeAsync(ClusterData cluster, Topology topology, LatencySample first, bool hasSlowOps)
    {
        var samples = new ShortSample(topology);
        var isLive = await cluster.IsLiveAsync();
        var hasOutlier = first.Compare(Signal.Commit, topology, new HashSet<int>()).Any(IsOutlier);
        if (!hasOutlier && !(hasSlowOps && isLive))
        {
            return [];
        }

        var source = new LatencySource();
        await source.ReadWritesAsync(cluster);
        if (!hasOutlier && !source.HasCounters)
        {
            return [];
        }

        var busy = await LatencySource.ReadBusyOsdsAsync(cluster);
        samples.Add(first, busy);
        for (var count = 1; isLive && count < MaxSamples && (samples.HasSuspects || (hasSlowOps && source.HasCounters)); count++)
        {
            await Task.Delay(Interval, cluster.Host.Time, cluster.CancellationToken);
            var commit = await LatencySource.ReadCommitLatencyAsync(cluster);
            samples.Add(first with { Commit = commit, Writes = await source.ReadWritesAsync(cluster) }, busy);
        }

        // A disk that has almost stopped completes nothing in most samples, and a snapshot has only one.
        return samples.FindClues(acceptsSingle: hasSlowOps || !isLive);
    }

    private static bool IsOutlier(Comparison one) => one is { Standing: Standing.Outlier, Reading.Latency: >= MinLatency };

    private static Clue Describe(Signal signal, List<Comparison> outliers)
    {
        var least = outliers.MinBy(static one => one.Reading.Latency);
        var samples = outliers.Count == 1 ? "In one sample" : $"In each of {outliers.Count} samples";
        var text = $"{samples}, osd.{least.Reading.Osd} is an outlier with {signal.Describe(least.Reading.Latency, least.Typical)}.";
        return new Clue(least.Reading.Osd, signal == Signal.Commit ? ClueSource.CommitLatency : ClueSource.ReplicaWriteLatency, text)
        {
            IsStorage = signal == Signal.Commit,
            ExplainsSlowOps = outliers.Any(static one => one.Reading.Latency >= Clue.BlockingDelay),
        };
    }

    private void Add(LatencySample sample, IReadOnlySet<int> busy)
    {
        foreach (var signal in Signal.All)
        {
            foreach (var comparison in sample.Compare(signal, topology, busy))
            {
                var key = (signal, comparison.Reading.Osd);
                if (IsOutlier(comparison))
                {
                    _outliers.TryAdd(key, []);
                    _outliers[key].Add(comparison);
                }
                else if (comparison.Reading.Latency > 0 || _outliers.GetValueOrDefault(key)?[0].Reading.Latency < Clue.BlockingDelay)
                {
                    _normal.Add(key);
                }
            }
        }
    }

    private IEnumerable<Clue> FindClues(bool acceptsSingle) => _outliers
        .Where(pair => !_normal.Contains(pair.Key))
        .Where(pair => pair.Value.Count > 1 || (acceptsSingle && pair.Value[0].Reading.Latency >= MinSingleLatency))
        .Select(static pair => Describe(pair.Key.Signal, pair.Value));
}
