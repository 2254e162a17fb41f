using MgrPlatform.Consensus.Timing;

namespace MgrPlatform.Consensus.Probing;

/// <summary>When this member last heard from each peer and sent to it, and how slow their disks and links are.</summary>
internal sealed class PeerTracker(QuorumOptions options)
{
    // With this limit, slow links alone never make a lease longer than Ceph's 5 s.
    private static readonly TimeSpan MaxRoundTrip = TimeSpan.FromSeconds(1.25);

    private readonly Dictionary<string, LatencyEstimate> _roundTrips = [];
    private readonly Dictionary<string, TimeSpan> _reported = [];
    private readonly Dictionary<string, TimeSpan> _sampled = [];
    private readonly Dictionary<string, TimeSpan> _lastSeen = [];
    private readonly Dictionary<string, TimeSpan> _lastSent = [];

    /// <summary>The multiplier for every timeout that waits for another member.</summary>
    public double TimeoutFactor { get; set; } = 1;

    public LatencyEstimate Disk { get; } = new(SyncPings.MaxTimeout);

    /// <summary>The latency of this member's disk plus that of its slowest working link, because an answer needs both.</summary>
    public TimeSpan OwnLatency { get; private set; }

    /// <summary>The highest <see cref="OwnLatency"/> of this member and the reachable peers that it waits for.</summary>
    public TimeSpan QuorumLatency { get; private set; }

    public void AddRoundTrip(string address, TimeSpan requested, TimeSpan now)
    {
        // One stall of the network or of a process delays all echoes in flight. Counting each would make it look like a slow link.
        if (requested < _sampled.GetValueOrDefault(address) || requested > now)
        {
            return;
        }

        _sampled[address] = now;
        if (!_roundTrips.TryGetValue(address, out var estimate))
        {
            _roundTrips[address] = estimate = new LatencyEstimate(MaxRoundTrip);
        }

        estimate.Add(now - requested);
    }

    public void NoteLatency(string address, TimeSpan latency) => _reported[address] = Durations.Min(latency, SyncPings.MaxTimeout);

    public void UpdateLatencies(TimeSpan disk, Func<string, bool> isWaitedFor)
    {
        var peers = _lastSeen.Keys.Where(isWaitedFor).ToList();
        OwnLatency = disk + peers.Select(RoundTrip).DefaultIfEmpty().Max();
        QuorumLatency = peers.Select(address => _reported.GetValueOrDefault(address)).Append(OwnLatency).Max();
    }

    /// <summary>Records a message from the peer. Returns true if the peer was unreachable until now.</summary>
    public bool MarkSeen(string address, TimeSpan now)
    {
        var isNew = !IsReachable(address, now);
        _lastSeen[address] = now;
        return isNew;
    }

    public void MarkSent(string address, TimeSpan now) => _lastSent[address] = now;

    public void MarkLost(string address) => _lastSeen.Remove(address);

    public bool IsReachable(string address, TimeSpan now) =>
        _lastSeen.TryGetValue(address, out var seen) && now - seen <= Grace(address);

    /// <summary>How long a working link to the peer may be silent.</summary>
    public TimeSpan Grace(string address) => (options.PingGrace * TimeoutFactor) + RoundTrip(address);

    /// <summary>Whether nothing has been sent to the peer for most of a ping interval.</summary>
    public bool NeedsPing(string address, TimeSpan now) =>
        !_lastSent.TryGetValue(address, out var sent) || now - sent >= options.PingInterval * 0.8;

    /// <summary>
    /// Treats all known peers as just seen. Called after this process was paused, when their messages may still be waiting to be
    /// read.
    /// </summary>
    public void MarkAllSeen(TimeSpan now)
    {
        foreach (var address in _lastSeen.Keys.ToList())
        {
            _lastSeen[address] = now;
        }
    }

    /// <summary>Excludes the time for which this member was blocked and could not read messages from each peer's silence.</summary>
    public void Discount(TimeSpan blocked, TimeSpan now)
    {
        foreach (var (address, seen) in _lastSeen.ToList())
        {
            _lastSeen[address] = Durations.Min(seen + blocked, now);
        }
    }

    public void KeepOnly(IReadOnlySet<string> addresses)
    {
        KeepOnly(_lastSeen, addresses);
        KeepOnly(_lastSent, addresses);
        KeepOnly(_roundTrips, addresses);
        KeepOnly(_reported, addresses);
        KeepOnly(_sampled, addresses);
    }

    public static void KeepOnly<T>(Dictionary<string, T> byAddress, IReadOnlySet<string> addresses)
    {
        foreach (var address in byAddress.Keys.Where(address => !addresses.Contains(address)).ToList())
        {
            byAddress.Remove(address);
        }
    }

    private TimeSpan RoundTrip(string address) => _roundTrips.GetValueOrDefault(address)?.Value ?? TimeSpan.Zero;
}
