using MgrPlatform.Snapshots;

namespace MgrPlatform.DevHost;

/// <summary>The replica that the command line asks for.</summary>
/// <param name="Origin">Identifies the snapshot or the generated size, for messages and for comparison with an existing replica.</param>
/// <param name="Create">Makes the replica's own snapshot; not called when the replica exists.</param>
public sealed record ReplicaRequest(string Origin, Func<ClusterSnapshot> Create)
{
    /// <summary>The file as it was read; null for a generated cluster.</summary>
    public ClusterSnapshot? Source { get; init; }
}
