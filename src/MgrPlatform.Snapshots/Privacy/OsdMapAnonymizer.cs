using System.Globalization;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Snapshots.Privacy;

/// <summary>Replaces the names, addresses and UUIDs of an OSD map. Placement depends on none of them.</summary>
internal sealed class OsdMapAnonymizer(Pseudonyms names)
{
    public OsdMap Apply(OsdMap map) => new(Apply(map.Client), Apply(map.Daemons), Crc: 0);

    private OsdMapClientPart Apply(OsdMapClientPart map) => map with
    {
        Fsid = names.Uuid(map.Fsid),
        Crush = map.Crush is null ? null : Apply(map.Crush),
        Pools = map.Pools.ConvertValues(Apply),
        PoolNames = map.PoolNames.ConvertValues(Pseudonyms.Pool),
        ClientAddresses = Apply(map.ClientAddresses),
        ErasureCodeProfiles = map.ErasureCodeProfiles.Convert(names.Profile, profile => profile.ConvertValues(ProfileValue)),
    };

    private OsdMapDaemonPart Apply(OsdMapDaemonPart map) => map with
    {
        ClusterAddresses = Apply(map.ClusterAddresses),
        HeartbeatBackAddresses = Apply(map.HeartbeatBackAddresses),
        HeartbeatFrontAddresses = Apply(map.HeartbeatFrontAddresses),
        Blocklist = Apply(map.Blocklist),
        RangeBlocklist = Apply(map.RangeBlocklist),
        ClusterSnapshot = names.Other(map.ClusterSnapshot),
        Uuids = [.. map.Uuids.Select(names.Uuid)],
    };

    private CrushMap Apply(CrushMap crush) => crush with
    {
        TypeNames = crush.TypeNames.ConvertValues(names.BucketType),
        ClassNames = crush.ClassNames.ConvertValues(names.DeviceClass),
        RuleNames = crush.RuleNames.ConvertValues(names.Rule),
        ItemNames = crush.ItemNames.ConvertValues(
            (id, name) => id >= 0 ? string.Create(CultureInfo.InvariantCulture, $"osd.{id}") : names.Bucket(name)),
    };

    private PgPool Apply(PgPool pool) => pool with
    {
        ErasureCodeProfile = names.Profile(pool.ErasureCodeProfile),
        Snaps = pool.Snaps.ConvertValues(snap => snap with { Name = names.Other(snap.Name) }),

        // The secret filter has kept only the values that name a file system.
        Applications = pool.Applications.Convert(names.Application, values => values.ConvertValues(names.FileSystem)),
    };

    public string ProfileValue(string key, string value) => key switch
    {
        "crush-root" => names.Bucket(value),
        "crush-device-class" => names.DeviceClass(value),
        "crush-failure-domain" or "crush-locality" => names.BucketType(value),
        "crush-steps" => CrushSteps(value),
        _ => value,
    };

    /// <param name="steps">Such as <c>[["choose", "rack", 2], ["chooseleaf", "host", 4]]</c>.</param>
    private string CrushSteps(string steps)
    {
        var parts = steps.Split('"');
        for (var quoted = 1; quoted < parts.Length; quoted += 2)
        {
            parts[quoted] = parts[quoted] is "choose" or "chooseleaf" ? parts[quoted] : names.BucketType(parts[quoted]);
        }

        return string.Join('"', parts);
    }

    private EntityAddressVector[] Apply(IReadOnlyList<EntityAddressVector> addresses) => [.. addresses.Select(names.Addresses.Replace)];

    private OrderedDictionary<EntityAddress, UTime> Apply(IReadOnlyDictionary<EntityAddress, UTime> blocklist)
    {
        var replaced = new OrderedDictionary<EntityAddress, UTime>();
        foreach (var (address, until) in blocklist)
        {
            replaced[names.Addresses.Replace(address)] = until;
        }

        return replaced;
    }
}
