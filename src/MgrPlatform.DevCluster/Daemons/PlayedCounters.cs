using MgrPlatform.DevCluster.Recording;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.DevCluster.Daemons;

/// <summary>The counters of a recorded daemon, which advance from their recorded values at the recorded rates.</summary>
internal sealed class PlayedCounters(IReadOnlyList<RecordedCounter> counters, Playback playback)
{
    private readonly TimeSpan _since = playback.Played;

    public IReadOnlyList<(PerfCounterType Type, PerfCounterValue Value)> Read() =>
        [.. Now().Select(static now => (now.Type, new PerfCounterValue((ulong)now.Value, (ulong)now.Count, (ulong)now.Count)))];

    /// <summary>The same counters, with this latency for each client operation from now on.</summary>
    public PlayedCounters WithLatency(TimeSpan latency) => new(
        [
            .. Now().Select(counter => counter.Type.Path is "osd.op_latency" or "osd.op_r_latency" or "osd.op_w_latency"
                ? counter with { ValuePerSecond = counter.CountPerSecond * latency.TotalNanoseconds }
                : counter),
        ],
        playback);

    /// <summary>The same counters, with one of them fixed at a value; null if no counter has that path.</summary>
    public PlayedCounters? With(string path, long value) => counters.Any(counter => counter.Type.Path == path)
        ? new([.. Now().Select(one => one.Type.Path == path ? one with { Value = value, ValuePerSecond = 0 } : one)], playback)
        : null;

    private IEnumerable<RecordedCounter> Now()
    {
        var played = playback.Played - _since;
        return counters.Select(counter => counter.After(played));
    }
}
