using MgrPlatform.Client.Configuration;
using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.Snapshots;

namespace MgrPlatform.DevCluster.Fleet;

/// <summary>What an <see cref="OsdFleet"/> simulates, and where.</summary>
public sealed record FleetOptions
{
    /// <summary>Of an entity of type <c>osd</c> that is not an OSD of the cluster. The fleet follows the maps with its key.</summary>
    public required CephConfiguration Configuration { get; init; }

    /// <summary>Provides the metadata, and the statistics while there is no state file.</summary>
    public required ClusterSnapshot Snapshot { get; init; }

    /// <summary>Where the PGs' data is kept between runs.</summary>
    public required string StateFile { get; init; }

    public required Playback Playback { get; init; }

    /// <summary>Bytes per second for each OSD; null for the speed of the last run, or the default.</summary>
    public double? BackfillSpeed { get; init; }

    public TimeSpan ConnectLimit { get; init; } = TimeSpan.FromMinutes(1);

    public TimeProvider Time { get; init; } = TimeProvider.System;
}
