using System.Collections.ObjectModel;
using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.Messenger;
using MgrPlatform.Snapshots;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Replicas;

/// <summary>
/// Turns the snapshot of another cluster into that of a replica. The result has a new fsid and none of the source's addresses, and it is
/// all that the replica's daemons ever see.
/// </summary>
public static class ReplicaSnapshot
{
    /// <summary>Each metadata server has its own subscription to the maps.</summary>
    internal const int MaxMds = 64;

    private const int MaxMdsNameLength = 100;

    /// <summary>Gives each OSD that is up a loopback port that is free now.</summary>
    /// <exception cref="Wire.Encoding.WireFormatException">The CRUSH map is invalid.</exception>
    public static ClusterSnapshot From(ClusterSnapshot source)
    {
        _ = new CrushMapper(source.OsdMap.Client.Crush ?? new CrushMap());
        var addresses = LoopbackAddresses(source.OsdMap);
        var fsMap = Convert(source.FsMap);
        return source with
        {
            OsdMap = Convert(source.OsdMap, addresses),
            FsMap = fsMap,
            MonMap = new MonMap(),
            Metadata = ConvertMetadata(source, addresses, MdsNames(fsMap)),
            Options = [.. source.Options.Where(OptionFilter.IsApplied)],
            Omissions = [.. Differences.Of(source), .. source.Omissions],
        };
    }

    /// <summary>The metadata servers to simulate, in an order in which the monitors give them the ranks that they had.</summary>
    public static IReadOnlyList<string> MdsNames(FsMap map) =>
        [.. AllMds(map).Select(static mds => mds.Name).Where(IsSafeName).Distinct().Take(MaxMds)];

    internal static IEnumerable<MdsInfo> AllMds(FsMap map) => map.Filesystems
        .SelectMany(static filesystem => filesystem.MdsMap.Daemons.Values.OrderBy(static mds => mds.Rank))
        .OrderBy(static mds => mds.State == MdsState.StandbyReplay)
        .Concat(map.Standbys.Values);

    /// <summary>The name becomes part of a path and of commands.</summary>
    private static bool IsSafeName(string name) =>
        name.Length is > 0 and <= MaxMdsNameLength && name.All(static c => char.IsAsciiLetterOrDigit(c) || c is '.' or '-' or '_');

    private static EntityAddressVector[] LoopbackAddresses(OsdMap map)
    {
        using var ports = new LoopbackPorts();
        var addresses = new EntityAddressVector[map.Client.MaxOsd];
        for (var osd = 0; osd < addresses.Length; osd++)
        {
            addresses[osd] = map.IsUp(osd)
                ? new([new EntityAddress(EntityAddressType.Msgr2, MessengerEndpoint.NewNonce(), ports.Take())])
                : EntityAddressVector.Empty;
        }

        return addresses;
    }

    private static OsdMap Convert(OsdMap map, EntityAddressVector[] addresses)
    {
        var pools = map.Client.Pools.ToDictionary(static pool => pool.Key, static pool => Unstretched(pool.Value));
        var client = map.Client with
        {
            Fsid = Guid.NewGuid(),
            Epoch = Math.Max(1, map.Epoch),
            ClientAddresses = addresses,
            Pools = new SortedDictionary<long, PgPool>(pools),
        };
        var daemons = map.Daemons with
        {
            ClusterAddresses = addresses,
            HeartbeatBackAddresses = addresses,
            HeartbeatFrontAddresses = addresses,
            Blocklist = ReadOnlyDictionary<EntityAddress, UTime>.Empty,
            RangeBlocklist = ReadOnlyDictionary<EntityAddress, UTime>.Empty,
            Stretch = default,
        };
        return new OsdMap(client, daemons, 0);
    }

    private static PgPool Unstretched(PgPool pool) => pool.PeeringCrush is null ? pool : pool with
    {
        PeeringCrush = null,
        StructVersion = pool.StructVersion == PgPool.StretchVersion ? PgPool.PacificVersion : pool.StructVersion,
    };

    private static FsMap Convert(FsMap map) => map with
    {
        Standbys = WithoutAddresses(map.Standbys),
        Filesystems =
        [
            .. map.Filesystems.Select(static filesystem => new Filesystem(
                filesystem.Id, filesystem.MdsMap with { Daemons = WithoutAddresses(filesystem.MdsMap.Daemons) }, MirrorInfo.None)),
        ],
    };

    private static SortedDictionary<ulong, MdsInfo> WithoutAddresses(IReadOnlyDictionary<ulong, MdsInfo> daemons) =>
        new(daemons.ToDictionary(static mds => mds.Key, static mds => mds.Value with { Addresses = EntityAddressVector.Empty }));

    private static Dictionary<string, IReadOnlyDictionary<string, string>> ConvertMetadata(
        ClusterSnapshot source, EntityAddressVector[] addresses, IReadOnlyList<string> mdsNames)
    {
        Dictionary<string, IReadOnlyDictionary<string, string>> metadata = [];
        for (var osd = 0; osd < addresses.Length; osd++)
        {
            if (source.OsdMap.Exists(osd) && Find($"osd.{osd}") is { } fields)
            {
                metadata[$"osd.{osd}"] = source.OsdMap.IsUp(osd) ? RecordedMetadata.WithAddresses(fields, addresses[osd]) : fields;
            }
        }

        foreach (var name in mdsNames)
        {
            metadata[$"mds.{name}"] = Find($"mds.{name}") ?? [];
        }

        return metadata;

        Dictionary<string, string>? Find(string daemon) => source.Metadata.GetValueOrDefault(daemon)?
            .Where(static field => !field.Key.Contains("addr", StringComparison.OrdinalIgnoreCase))
            .ToDictionary();
    }
}
