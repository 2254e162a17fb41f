using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.Snapshots;

namespace MgrPlatform.DevCluster.Fleet;

/// <summary>What a <see cref="ReplicaFleet"/> simulates, and where.</summary>
/// <param name="Daemon">An entity of type <c>osd</c> that is not an OSD of the cluster. The fleet follows the maps with its key.</param>
/// <param name="Snapshot">Provides the metadata, and the statistics while there is no state file.</param>
/// <param name="StateFile">Where the PGs' data is kept between runs.</param>
/// <param name="BackfillSpeed">Bytes per second for each OSD; null for the speed of the last run, or the default.</param>
public sealed record FleetOptions(RecordedDaemonOptions Daemon, ClusterSnapshot Snapshot, string StateFile, double? BackfillSpeed);
