using MgrPlatform.Commands;
using MgrPlatform.Snapshots;

namespace MgrPlatform.Manager.State;

/// <summary>The document <c>data_source</c>, which tells a module how far the other documents describe a real cluster.</summary>
/// <param name="Options">How many of the cluster's options are known: <c>all</c>, <c>some</c> or <c>none</c>.</param>
/// <param name="IsReplica">Whether the monitors, managers and addresses are a replica's own.</param>
public sealed record DataSource(string Kind, string Options, bool AreSizesEstimated = false, bool IsReplica = false)
{
    public static DataSource Cluster { get; } = new("cluster", "all");

    public static DataSource Snapshot { get; } = new("snapshot", "some");

    public static DataSource Report { get; } = new("report", "none", AreSizesEstimated: true);

    /// <summary>Describes to modules which data a snapshot file lacks.</summary>
    public static DataSource Of(ClusterSnapshot snapshot) => (snapshot.IsFromReport ? Report : Snapshot) with
    {
        Options = snapshot.HasOptions ? "some" : "none",
        OldestOsdEpoch = snapshot.OldestOsdEpoch,
    };

    /// <summary>The oldest OSD map that the monitors kept, if the file records it.</summary>
    public uint? OldestOsdEpoch { get; init; }

    public void PublishIn(ClusterState state) => state.Documents.Publish("data_source", JsonBytes.Write(json =>
    {
        json.WriteStartObject();
        json.WriteString("kind", Kind);
        json.WriteBoolean("replica", IsReplica);
        json.WriteBoolean("sizes_estimated", AreSizesEstimated);
        json.WriteString("known_options", Options);
        if (OldestOsdEpoch is { } epoch)
        {
            json.WriteNumber("oldest_osd_epoch", epoch);
        }

        json.WriteEndObject();
    }));
}
