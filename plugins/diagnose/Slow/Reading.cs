namespace MgrPlatform.Plugins.Diagnose.Slow;

/// <summary>One OSD's latency at one time.</summary>
/// <param name="Peers">The same for all OSDs whose latency should be of the same magnitude.</param>
/// <param name="Neighbors">The same for those of the peers that are in one host and have the same drive model.</param>
/// <param name="Latency">In milliseconds.</param>
/// <param name="Load">In any unit that all peers share.</param>
/// <param name="IsBusy">Whether backfill, recovery, snapshot trimming or a deep scrub adds to its load.</param>
internal readonly record struct Reading(int Osd, string Peers, string Neighbors, double Latency, double Load, bool IsBusy = false);

internal enum Standing
{
    Normal,
    Outlier,

    /// <summary>It is slow, but its background work can be the reason.</summary>
    Undecided,
}

/// <summary>How a reading compares with those of its peers.</summary>
/// <param name="Typical">The peers' median latency.</param>
/// <param name="NeighborRatio">The latency as a multiple of the neighbors' at this load, or null if they are not comparable.</param>
internal readonly record struct Comparison(Reading Reading, double Typical, Standing Standing, double? NeighborRatio);
