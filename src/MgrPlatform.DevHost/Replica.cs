using MgrPlatform.Snapshots;

namespace MgrPlatform.DevHost;

/// <summary>What a replica started with.</summary>
/// <param name="Origin">See <see cref="ReplicaRequest.Origin"/>.</param>
/// <param name="Snapshot">With the replica's own fsid and addresses.</param>
public sealed record Replica(string Origin, ClusterSnapshot Snapshot)
{
    /// <summary>The lines that a start prints about it.</summary>
    public IEnumerable<string> Introduction =>
        [$"The cluster was created from {Origin}. Not reproduced:", .. Snapshot.Omissions.Select(static line => $"  {line}")];
}
