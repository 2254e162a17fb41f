using MgrPlatform.Consensus.Messages;

namespace MgrPlatform.Consensus.Timing;

/// <summary>
/// The timing of the <see cref="PingKind.Stalled"/> pings that a driver sends on behalf of its machine while it is blocked in a
/// disk sync.
/// </summary>
public static class SyncPings
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>A disk sync or round trip shorter than this is ignored, because the configured timeouts allow for it.</summary>
    public static readonly TimeSpan Negligible = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Only a sync of at least this length counts against a disk. A disk that ceph-mon keeps in its quorum must stay in this one, and
    /// ceph-mon holds elections once every sync takes about 2.5 s.
    /// </summary>
    public static readonly TimeSpan LongSync = TimeSpan.FromSeconds(3);

    /// <summary>Longer than any sync limit of <see cref="DiskHistory"/>, so that the peers see a sync exceed its limit.</summary>
    internal static readonly TimeSpan MaxTimeout = TimeSpan.FromSeconds(12);

    private static readonly TimeSpan FailingTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Returns the duration after which a disk sync counts as hung. The pings then stop, so that the other members continue without
    /// this one. If the previous sync exceeded the maximum, the limit is short; otherwise that disk would stall the quorum each
    /// time its member rejoins.
    /// </summary>
    /// <param name="isFailing">
    /// See <see cref="QuorumMachine.IsDiskFailing"/>. The others wait for such a member only if they need it, so the limit is long.
    /// </param>
    public static TimeSpan Timeout(TimeSpan previousSync, bool isFailing = false)
    {
        if (isFailing)
        {
            return FailingTimeout;
        }

        return previousSync > MaxTimeout ? TimeSpan.FromSeconds(1) : MaxTimeout;
    }
}
