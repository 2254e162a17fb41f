using MgrPlatform.Client.Monitors;
using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.DevCluster.Model;
using MgrPlatform.Messenger;
using MgrPlatform.Messenger.Transport;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.DevCluster.Fleet;

/// <summary>What the OSDs of a fleet share.</summary>
internal sealed class FleetContext
{
    private static readonly string[] SoftwareKeys = ["ceph_release", "ceph_version", "ceph_version_short", "osd_objectstore"];

    /// <summary>Only the fleet's loop may use it.</summary>
    public required ClusterModel Model { get; init; }

    /// <summary>Provides the maps, and the keys that verify the OSDs' clients.</summary>
    public required MonitorClient Monitors { get; init; }

    /// <summary>By daemon name, as in a snapshot.</summary>
    public required IReadOnlyDictionary<string, IReadOnlyDictionary<string, string>> Metadata { get; init; }

    public required ITransport Transport { get; init; }

    public required Playback Playback { get; init; }

    public required TimeProvider Time { get; init; }

    public required ILogger Logger { get; init; }

    public required ILogger<MessengerEndpoint> EndpointLogger { get; init; }

    /// <summary>Makes the loop take another turn. Safe from any thread.</summary>
    public required Action Wake { get; init; }

    /// <summary>Completes when the loop has ended.</summary>
    public required Task Stopped { get; init; }

    /// <summary>An OSD that was added to the replica runs the same software as the others, on its host in the CRUSH map.</summary>
    public IReadOnlyDictionary<string, string> MetadataOf(int osd, OsdMap map)
    {
        if (Metadata.TryGetValue($"osd.{osd}", out var known))
        {
            return known;
        }

        var other = Metadata.FirstOrDefault(static daemon => daemon.Key.StartsWith("osd.", StringComparison.Ordinal)).Value;
        var metadata = other?.Where(static field => SoftwareKeys.Contains(field.Key)).ToDictionary() ?? [];
        var crush = CrushIndex.Of(map.Client.Crush);
        metadata["hostname"] = crush.ParentOf(osd) is { } host ? crush.NameOf(host.Id) : "localhost";
        return metadata;
    }
}
