using System.Text.Json.Nodes;
using MgrPlatform.Wire.Maps.Mgr;

namespace MgrPlatform.Snapshots;

/// <summary>A snapshot that is being taken, with the state that the file holds only as documents.</summary>
/// <param name="Health">The output of <c>health detail</c>; null if it could not be read.</param>
public sealed record CapturedCluster(ClusterSnapshot Snapshot, MgrMap MgrMap, JsonObject? Health)
{
    public CapturedCluster WithOmission(string sentence) =>
        this with { Snapshot = Snapshot with { Omissions = [.. Snapshot.Omissions, sentence] } };
}
