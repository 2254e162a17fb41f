using System.Net;
using System.Text.Json.Nodes;
using MgrPlatform.Snapshots;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Cli.Tests.Snapshots;

/// <summary>The sample's cluster with a name or a secret in every field that holds text, including those that are rarely set.</summary>
internal static class PlantedCluster
{
    public const string Name = "zebra";
    public const string Secret = "hunter2";
    public const string Pin = "73910482";

    public static readonly IPAddress IPv4 = IPAddress.Parse("10.77.66.55");
    public static readonly IPAddress IPv6 = IPAddress.Parse("fd00:77:66::55");

    private static readonly EntityAddressVector Addresses = new(
    [
        new EntityAddress(EntityAddressType.Msgr2, 1, new IPEndPoint(IPv4, 6800)),
        new EntityAddress(EntityAddressType.Legacy, 1, new IPEndPoint(IPv6, 6801)),
    ]);

    public static CapturedCluster Create()
    {
        var sample = SnapshotReader.Read(SampleSnapshot.Path);
        var alerts = new Dictionary<int, IReadOnlyDictionary<string, string>> { [0] = Texts(("BLUEFS_SPILLOVER", "/dev/zebra/db")) };
        var osds = new SortedList<int, OsdStat>(sample.PgMap.Osds.ToDictionary()) { [0] = sample.PgMap.Osds[0] with { Alerts = alerts } };
        var snapshot = sample with
        {
            IsAnonymized = false,
            OsdMap = new OsdMap(Plant(sample.OsdMap.Client), Plant(sample.OsdMap.Daemons), 0),
            PgMap = sample.PgMap with { Osds = osds },
            FsMap = Plant(sample.FsMap),
            MonMap = Plant(sample.MonMap),
            Metadata = Metadata(),
            Options = Options(),
            Modules = ["balancer", "zebra_backup"],
            Omissions = [],
        };
        return new CapturedCluster(snapshot, Managers(), Health());
    }

    private static OrderedDictionary<string, string> Texts(params (string Key, string Value)[] pairs) =>
        new(pairs.Select(static pair => KeyValuePair.Create(pair.Key, pair.Value)));

    private static Dictionary<TKey, string> Prefixed<TKey>(IReadOnlyDictionary<TKey, string> names)
        where TKey : notnull =>
        names.ToDictionary(static name => name.Key, static name => $"zebra{name.Value.Replace("~", "~zebra", StringComparison.Ordinal)}");

    private static OsdMapClientPart Plant(OsdMapClientPart map) => map with
    {
        Crush = map.Crush! with
        {
            ItemNames = Prefixed(map.Crush.ItemNames),
            TypeNames = map.Crush.TypeNames.ToDictionary(
                static type => type.Key, static type => type.Value == "rack" ? "zebrack" : type.Value),
            RuleNames = Prefixed(map.Crush.RuleNames),
            ClassNames = Prefixed(map.Crush.ClassNames),
        },
        PoolNames = Prefixed(map.PoolNames),
        Pools = map.Pools.ToDictionary(static pool => pool.Key, static pool => Plant(pool.Value)),
        ClientAddresses = [.. map.ClientAddresses.Select(static _ => Addresses)],
        ErasureCodeProfiles = new Dictionary<string, OrderedDictionary<string, string>>
        {
            ["zebraprofile"] = Texts(
                ("k", "2"), ("m", "1"), ("crush-root", "zebradefault"), ("crush-device-class", "zebrassd"), ("crush-locality", "zebrack"),
                ("crush-failure-domain", "zebrack"), ("crush-steps", """[["choose", "zebrack", 2]]"""), ("note", Secret)),
        },
    };

    private static PgPool Plant(PgPool pool) => pool with
    {
        ErasureCodeProfile = pool.Type == PoolType.Erasure ? "zebraprofile" : "",
        Properties = Texts(("token", Secret)),
        Snaps = new Dictionary<ulong, PoolSnap> { [1] = new(1, UTime.Zero, "zebrasnap") },
        Applications = new Dictionary<string, OrderedDictionary<string, string>>
        {
            ["cephfs"] = Texts(("data", "zebrafs"), ("token", Secret)),
            ["zebraapp"] = Texts(("data", Secret)),
        },
    };

    private static OsdMapDaemonPart Plant(OsdMapDaemonPart map) => map with
    {
        StructVersion = OsdMapDaemonPart.CrimsonVersion,
        ClusterSnapshot = "zebrasnap",
        ClusterAddresses = [.. map.ClusterAddresses.Select(static _ => Addresses)],
        HeartbeatBackAddresses = [.. map.ClusterAddresses.Select(static _ => Addresses)],
        HeartbeatFrontAddresses = [.. map.ClusterAddresses.Select(static _ => Addresses)],
        Blocklist = new Dictionary<EntityAddress, UTime> { [Addresses.Addresses[0]] = UTime.Zero },
        RangeBlocklist = new Dictionary<EntityAddress, UTime> { [Addresses.Addresses[1]] = UTime.Zero },
    };

    private static FsMap Plant(FsMap map)
    {
        var daemon = new MdsInfo { Name = "zebramds", StandbyForName = "zebra2", Addresses = Addresses };
        var daemons = new Dictionary<ulong, MdsInfo> { [1] = daemon };
        var mdsMap = map.Filesystems[0].MdsMap with { FsName = "zebrafs", Balancer = "zebra.lua", Daemons = daemons };
        var mirrors = new MirrorInfo(true, [new MirrorPeer("zebra-uuid", "client.zebra", "zebrasite", "zebraremote")]);
        return map with { Filesystems = [new Filesystem(1, mdsMap, mirrors)], Standbys = daemons };
    }

    private static MonMap Plant(MonMap map) => map with
    {
        Ranks = ["zebramon"],
        Monitors = new Dictionary<string, MonInfo>
        {
            ["zebramon"] = new() { Name = "zebramon", Addresses = Addresses, CrushLocation = Texts(("zebrack", "zebrarack-1")) },
        },
        Tiebreaker = "zebramon",
        DisallowedLeaders = ["zebramon"],
        StretchMarkedDown = ["zebramon"],
    };

    private static Dictionary<string, IReadOnlyDictionary<string, string>> Metadata() => new()
    {
        ["osd.0"] = Texts(
            ("hostname", "zebrahost-2.zebra.example"), ("front_addr", Addresses.ToString()), ("back_addr", "zebra"), ("rotational", "1"),
            ("device_ids", "sda=VENDOR_MODEL_ZEBRA1,sdb=VENDOR_MODEL_ZEBRA2"), ("device_paths", "sda=/dev/disk/by-path/zebra"),
            ("default_device_class", "zebrassd"), ("container_image", "zebra.example/ceph"), ("osdspec_affinity", "zebra"),
            ("bluefs_db_partition_path", "/dev/zebra/db"), ("future_key", Secret)),
        ["osd.1"] = Texts(("hostname", "zebrahost-2"), ("device_ids", "sdb=VENDOR_MODEL_ZEBRA2")),
        ["mds.zebramds"] = Texts(("hostname", "zebraother"), ("addr", $"v2:{IPv4}:6800/1")),
        ["mgr.zebramgr"] = Texts(("addr", IPv6.ToString())),
    };

    private static SnapshotOption[] Options() =>
    [
        new("osd", "host:zebrahost-2/class:zebrassd", "osd_max_backfills", "3"),
        new("client.rgw.zebra", "zebrack:zebrarack-1", "rgw_thread_pool_size", "128"),
        new("osd.3", "", "osd_op_queue", "wpq"),
        new("mgr", "", "mgr/balancer/mode", "upmap"),
        new("osd.4", "", "osd_op_queue", Secret),
        new("global", "", "osd_max_backfills", Secret),
        new("global", "", "key", Secret),
        new("global", "", "public_network", $"{IPv4}/24"),
        new("global", "", "future_option", Pin),
        new("mgr", "", "mgr/balancer/mode", Secret),
        new("mgr", "", "mgr/balancer/pin", Pin),
        new("mgr", "", "mgr/zebra_backup/mode", Pin),
    ];

    private static MgrMap Managers()
    {
        var options = new Dictionary<string, MgrModuleOption> { ["mode"] = new() { Name = "mode", DefaultValue = Secret } };
        MgrModule[] modules = [new("balancer", true, "", options), new("zebra_backup", false, Secret, options)];
        return new MgrMap
        {
            Epoch = 1,
            ActiveName = "zebramgr",
            ActiveAddresses = Addresses,
            Standbys = new Dictionary<ulong, MgrStandby> { [1] = new(1, "zebramgr2", ["zebra_backup"], modules, Features.None) },
            Modules = ["zebra_backup"],
            AvailableModules = modules,
            AlwaysOnModules = new Dictionary<uint, string[]> { [16] = ["zebra_backup"] },
            ForceDisabledModules = ["zebra_backup"],
            Services = Texts(("dashboard", $"https://admin:{Secret}@zebra.example/")),
            ClientAddresses = [Addresses],
            ClientNames = ["zebra_backup"],
        };
    }

    private static JsonObject Health() => JsonNode.Parse("""
        {"status": "HEALTH_WARN", "checks": {
          "OSD_DOWN": {"severity": "HEALTH_WARN", "summary": {"message": "1 osds down", "count": 1},
            "detail": [{"message": "osd.7 (host=zebrahost-2) is down"}], "muted": false},
          "MON_DISK_LOW": {"severity": "HEALTH_WARN", "summary": {"message": "mon zebramon is low on space", "count": 1},
            "detail": [], "muted": false},
          "MGR_MODULE_ERROR": {"severity": "HEALTH_ERR", "summary": {"message": "login with hunter2 failed", "count": 1},
            "detail": [{"message": "hunter2"}], "muted": false},
          "ZEBRA_BACKUP": {"severity": "HEALTH_WARN", "summary": {"message": "hunter2", "count": 1}, "detail": [], "muted": true}},
         "mutes": [{"code": "ZEBRA_BACKUP", "sticky": false, "summary": "hunter2", "count": 1}]}
        """)!.AsObject();
}
