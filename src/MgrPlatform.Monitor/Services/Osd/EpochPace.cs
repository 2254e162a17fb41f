using MgrPlatform.Monitor.Configuration;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Decides when the pending OSD map is proposed. Every OSD fetches, applies and stores every epoch, so epochs are
/// <c>paxos_propose_interval</c> apart while changes keep arriving. If waiting is unlikely to batch more changes, they are only
/// <c>paxos_min_wait</c> apart. This class does no I/O and reads no clock.
/// </summary>
internal sealed class EpochPace
{
    /// <summary>In a cluster of at most this many OSDs an epoch is cheap.</summary>
    public const int SmallCluster = 32;

    /// <summary>More requests than this for one epoch count as a burst, even in a small cluster.</summary>
    public const int FewRequests = 16;

    // A mistyped option must not stop the cluster from reacting to failures.
    private static readonly TimeSpan MaxInterval = TimeSpan.FromSeconds(10);

    private TimeSpan? _lastEpoch;
    private int _lastRequests;
    private int _requests;
    private TimeSpan? _firstOsdRequest;
    private TimeSpan? _firstOtherChange;

    /// <summary>A client's command changed the pending map.</summary>
    public void OnClientRequest(TimeSpan now)
    {
        _requests++;
        _firstOtherChange ??= now;
    }

    /// <summary>An OSD's message changed the pending map.</summary>
    public void OnOsdRequest(TimeSpan now)
    {
        _requests++;
        _firstOsdRequest ??= now;
    }

    /// <summary>The monitor changed the pending map without a request.</summary>
    public void OnOwnChange(TimeSpan now) => _firstOtherChange ??= now;

    /// <summary>The pause counts from the commit. An overloaded monitor would otherwise do nothing but commit epochs.</summary>
    public void OnCommitted(TimeSpan now) => (_lastEpoch, _lastRequests) = (now, _requests);

    public void BeginEpoch() => (_requests, _firstOsdRequest, _firstOtherChange) = (0, null, null);

    /// <param name="firstChange">When the pending map first changed, including changes that no request waits for.</param>
    /// <param name="osds">The size of the cluster.</param>
    /// <param name="hasBacklog">More requests have arrived and may join the epoch. They are given up to one more interval.</param>
    public TimeSpan Due(TimeSpan firstChange, int osds, bool hasBacklog, MonitorOptions options)
    {
        var interval = options.OsdProposeInterval < MaxInterval ? options.OsdProposeInterval : MaxInterval;
        var minWait = options.OsdProposeDelay < interval ? options.OsdProposeDelay : interval;

        // The OSDs of a host start, stop and fail together, so the first one's message waits a moment for the others.
        var wanted = _firstOtherChange ?? _firstOsdRequest + minWait ?? firstChange + interval;
        var earliest = _lastEpoch + (IsLight(osds) ? minWait : interval);
        var due = earliest > wanted ? earliest.Value : wanted;
        return hasBacklog ? due + interval : due;
    }

    // A client that sends one command after the other gets an epoch for each of them, however long the monitor waits.
    private bool IsLight(int osds)
    {
        var requests = Math.Max(_requests, _lastRequests);
        return osds <= SmallCluster ? requests <= FewRequests : requests <= 1 && _firstOsdRequest is null;
    }
}
