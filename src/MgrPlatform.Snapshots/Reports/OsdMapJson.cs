using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Snapshots.Reports;

/// <summary>The reverse of <see cref="OsdMap.Dump"/>, without the queues of removed snapshots.</summary>
internal sealed class OsdMapJson(ReportValue json, CrushMap crush)
{
    public const int MaxOsds = 100_000;

    private const uint FullAffinity = 0x10000;
    private const string RangePrefix = "cidr:";

    private static readonly Dictionary<string, uint> StateBits = Enum.GetValues<OsdState>().Where(static state => state != OsdState.None)
        .ToDictionary(static state => OsdFlagNames.ToStateNames((uint)state)[0], static state => (uint)state);

    private readonly int _maxOsd = json["max_osd"].Between(0, MaxOsds);

    public static OsdMap Read(ReportValue json, CrushMap crush)
    {
        var reader = new OsdMapJson(json, crush);
        return new OsdMap(reader.ReadClientPart(), reader.ReadDaemonPart(), Crc: 0);
    }

    /// <summary>The warnings for releases that <see cref="Read"/> replaces with the newest known one.</summary>
    public static IEnumerable<string> UnknownReleases(ReportValue json) =>
        from field in (string[])["require_osd_release", "require_min_compat_client"]
        let name = json[field].Text("")
        where name != "" && name != ReleaseOf(json[field]).ToName()
        select $"This mgrp does not know the release '{SnapshotFormat.Printable(name)}' in {field}, and assumes "
            + $"{ReleaseTraits.NewestKnown.ToName()}. Results ignore newer features; check for a newer mgrp.";

    private static uint StatesOf(ReportValue names) =>
        names.Items.Aggregate(0u, static (bits, name) => bits | StateBits.GetValueOrDefault(name.Text()));

    private static Release ReleaseOf(ReportValue name) => name.Text("") is "" or "unknown"
        ? Release.Unknown
        : name.Named<Release>(ReleaseNames.ToName) ?? ReleaseTraits.NewestKnown;

    private static OsdInfo InfoOf(ReportValue osd) => new(
        osd["last_clean_begin"].Number(0u),
        osd["last_clean_end"].Number(0u),
        osd["up_from"].Number(0u),
        osd["up_thru"].Number(0u),
        osd["down_at"].Number(0u),
        osd["lost_at"].Number(0u));

    private static OsdExtraInfo ExtraInfoOf(ReportValue osd) => new OsdExtraInfo(
        osd["down_stamp"].Time(),
        LaggyProbability: 0,
        osd["laggy_interval"].Number(0u),
        (Features)osd["features"].Number(0UL),
        osd["old_weight"].Number(0u),
        osd["last_purged_snaps_scrub"].Time(),
        osd["dead_epoch"].Number(0u)).WithLaggyShare(osd["laggy_probability"].Number(0f));

    private static Dictionary<int, uint> FlagsOf(ReportValue flags, IReadOnlyDictionary<int, string> names) =>
        names.Where(name => flags[name.Value].Exists).ToDictionary(static name => name.Key, name => StatesOf(flags[name.Value]));

    /// <summary>Leaves out the addresses that were redacted.</summary>
    private static OrderedDictionary<EntityAddress, UTime> BlocklistOf(ReportValue entries)
    {
        OrderedDictionary<EntityAddress, UTime> blocklist = [];
        foreach (var entry in entries.Members)
        {
            var type = entry.Key.StartsWith(RangePrefix, StringComparison.Ordinal) ? EntityAddressType.Cidr : EntityAddressType.Any;
            var text = entry.Key.Replace(RangePrefix, "", StringComparison.Ordinal);
            if (EntityAddressParser.TryParse(text, type, out EntityAddress? address))
            {
                blocklist[address] = entry.Time();
            }
        }

        return blocklist;
    }

    private OsdMapClientPart ReadClientPart()
    {
        var primaries = ByPg("pg_upmap_primaries", static pg => pg["primary_osd"].Number<int>());
        var affinities = ByOsd("osds", static osd => osd["primary_affinity"].Weight(1), FullAffinity);
        return new OsdMapClientPart
        {
            StructVersion = primaries.Count > 0 ? OsdMapClientPart.ReefVersion : OsdMapClientPart.PacificVersion,
            Fsid = json["fsid"].Uuid(),
            Epoch = json["epoch"].Number<uint>(),
            Created = json["created"].Time(),
            Modified = json["modified"].Time(),
            LastUpChange = json["last_up_change"].Time(),
            LastInChange = json["last_in_change"].Time(),
            PoolMax = json["pool_max"].Number<int>(),
            CrushVersion = json["crush_version"].Number(0),
            Crush = crush,
            Flags = (OsdMapFlags)json["flags_num"].Number<uint>(),
            Pools = json["pools"].Required.ById(static pool => pool["pool"].Between(0L, int.MaxValue), PoolJson.Read),
            PoolNames = json["pools"].ById(static pool => pool["pool"].Number<long>(), static pool => pool["pool_name"].Text()),
            ErasureCodeProfiles = json["erasure_code_profiles"].Required.ByName(static profile => profile.Texts()),
            MaxOsd = _maxOsd,
            OsdStates = ByOsd("osds", static osd => StatesOf(osd["state"].Required), 0u),
            OsdWeights = ByOsd("osds", static osd => osd["weight"].Weight(ushort.MaxValue), 0u),
            PrimaryAffinity = affinities.All(static affinity => affinity == FullAffinity) ? [] : affinities,
            ClientAddresses = Addresses("public_addrs"),
            PgTemp = ByPg("pg_temp", static pg => pg["osds"].Numbers<int>()),
            PrimaryTemp = ReadPrimaryTemp(),
            PgUpmap = ByPg("pg_upmap", static pg => pg["osds"].Numbers<int>()),
            PgUpmapItems = ByPg("pg_upmap_items", static pg => pg["mappings"].Items.Select(PairOf).ToArray()),
            PgUpmapPrimaries = primaries,
        };

        static (int From, int To) PairOf(ReportValue pair) => (pair["from"].Number<int>(), pair["to"].Number<int>());
    }

    private OsdMapDaemonPart ReadDaemonPart()
    {
        var stretch = json["stretch_mode"];
        var ranges = BlocklistOf(json["range_blocklist"]);
        return new OsdMapDaemonPart
        {
            StructVersion = json["allow_crimson"].IsTrue ? OsdMapDaemonPart.CrimsonVersion
                : ranges.Count > 0 ? OsdMapDaemonPart.RangeBlocklistVersion
                : stretch["stretch_mode_enabled"].IsTrue ? OsdMapDaemonPart.StretchVersion
                : OsdMapDaemonPart.PacificVersion,
            Blocklist = BlocklistOf(json["blocklist"].Exists ? json["blocklist"] : json["blacklist"]),
            RangeBlocklist = ranges,
            ClusterAddresses = Addresses("cluster_addrs"),
            HeartbeatBackAddresses = Addresses("heartbeat_back_addrs"),
            HeartbeatFrontAddresses = Addresses("heartbeat_front_addrs"),
            Infos = ByOsd("osds", InfoOf, default),
            ExtraInfos = ByOsd("osd_xinfo", ExtraInfoOf, OsdExtraInfo.None),
            Uuids = ByOsd("osds", static osd => osd["uuid"].Uuid(), Guid.Empty),
            NearFullRatio = json["nearfull_ratio"].Number<float>(),
            BackfillFullRatio = json["backfillfull_ratio"].Number<float>(),
            FullRatio = json["full_ratio"].Number<float>(),
            AllowCrimson = json["allow_crimson"].IsTrue,
            RequireMinCompatClient = ReleaseOf(json["require_min_compat_client"]),
            RequireOsdRelease = ReleaseOf(json["require_osd_release"]),
            CrushNodeFlags = FlagsOf(json["crush_node_flags"], crush.ItemNames),
            DeviceClassFlags = FlagsOf(json["device_class_flags"], crush.ClassNames),
            Stretch = new StretchMode(
                stretch["stretch_mode_enabled"].IsTrue,
                stretch["stretch_bucket_count"].Number(0u),
                stretch["degraded_stretch_mode"].Number(0u),
                stretch["recovering_stretch_mode"].Number(0u),
                stretch["stretch_mode_bucket"].Number(0)),
        };
    }

    /// <summary>In this list, PGs and OSDs alternate.</summary>
    private SortedDictionary<PgId, int> ReadPrimaryTemp()
    {
        SortedDictionary<PgId, int> primaries = [];
        foreach (var pair in json["primary_temp"].Items.Chunk(2))
        {
            primaries[pair[0].Pg()] = pair[^1].Number<int>();
        }

        return primaries;
    }

    private OrderedDictionary<PgId, T> ByPg<T>(string list, Func<ReportValue, T> read) =>
        json[list].ById(static pg => pg["pgid"].Pg(), read);

    private EntityAddressVector[] Addresses(string key) => ByOsd("osds", osd => osd[key].Addresses(), EntityAddressVector.Empty);

    private T[] ByOsd<T>(string list, Func<ReportValue, T> read, T unused)
    {
        var values = json[list].Required.ById(osd => osd["osd"].Between(0, _maxOsd - 1), read);
        return [.. Enumerable.Range(0, _maxOsd).Select(osd => values.GetValueOrDefault(osd, unused))];
    }
}
