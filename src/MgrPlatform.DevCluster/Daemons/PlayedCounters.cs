using MgrPlatform.DevCluster.Recording;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.DevCluster.Daemons;

/// <summary>The counters of a recorded daemon, which go on from what was recorded at the recorded speed.</summary>
internal sealed class PlayedCounters(IReadOnlyList<RecordedCounter> counters, Playback playback)
{
    private readonly TimeSpan _since = playback.Played;

    public IReadOnlyList<(PerfCounterType Type, PerfCounterValue Value)> Read() =>
        [.. Now().Select(static now => (now.Type, new PerfCounterValue((ulong)now.Value, (ulong)now.Count, (ulong)now.Count)))];

    /// <summary>The same counters, where each operation of a client takes so long from now on.</summary>
    public PlayedCounters WithLatency(TimeSpan latency) => new(
        [
            .. Now().Select(counter => counter.Type.Path is "osd.op_latency" or "osd.op_r_latency" or "osd.op_w_latency"
                ? counter with { ValuePerSecond = counter.CountPerSecond * latency.TotalNanoseconds }
                : counter),
        ],
        playback);

    private IEnumerable<RecordedCounter> Now()
    {
        var played = playback.Played - _since;
        return counters.Select(counter => counter.After(played));
    }
}
