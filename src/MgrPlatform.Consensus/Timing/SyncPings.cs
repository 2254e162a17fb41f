using MgrPlatform.Consensus.Messages;

namespace MgrPlatform.Consensus.Timing;

/// <summary>When a driver that blocks in a disk sync sends <see cref="PingKind.Stalled"/> pings on behalf of its machine.</summary>
public static class SyncPings
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    /// <summary>A shorter sync or round trip fits into the configured timeouts.</summary>
    public static readonly TimeSpan Negligible = TimeSpan.FromMilliseconds(50);

    internal static readonly TimeSpan MaxTimeout = TimeSpan.FromSeconds(12);

    private static readonly TimeSpan MinTimeout = TimeSpan.FromSeconds(5);

    // A sync that includes a checkpoint of the store waits for the disk several times.
    private const int CheckpointFactor = 4;

    /// <summary>
    /// The age at which a sync counts as hung. The pings then stop, so that the other members go on without this one. A disk whose previous
    /// sync exceeded the maximum gets little time, or it would stall the quorum each time that its member rejoins.
    /// </summary>
    public static TimeSpan Timeout(TimeSpan previousSync) =>
        previousSync > MaxTimeout ? TimeSpan.FromSeconds(1) : Durations.Clamp(previousSync * CheckpointFactor, MinTimeout, MaxTimeout);
}
