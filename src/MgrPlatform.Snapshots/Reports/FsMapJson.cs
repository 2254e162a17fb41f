using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Fs;

namespace MgrPlatform.Snapshots.Reports;

/// <summary>The reverse of <see cref="FsMap.Dump"/>.</summary>
internal static class FsMapJson
{
    public static FsMap Read(ReportValue json)
    {
        var filesystems = json["filesystems"].ById(static fs => fs["id"].Number<int>(), ReadFilesystem);
        var standbys = json["standbys"].ById(GidOf, ReadDaemon);
        var roles = new SortedDictionary<ulong, int>(standbys.Keys.ToDictionary(static gid => gid, static _ => -1));
        foreach (var (id, filesystem) in filesystems)
        {
            foreach (var gid in filesystem.MdsMap.Daemons.Keys)
            {
                roles[gid] = id;
            }
        }

        return new FsMap
        {
            Epoch = json["epoch"].Number(0u),
            DefaultFilesystem = json["default_fscid"].Number(-1),
            NextFilesystemId = (ulong)filesystems.Keys.LastOrDefault() + 1,
            Compat = ReadCompat(json["compat"]),
            EnableMultiple = json["feature_flags"]["enable_multiple"].IsTrue,
            EverEnabledMultiple = json["feature_flags"]["ever_enabled_multiple"].IsTrue,
            Filesystems = [.. filesystems.Values],
            MdsRoles = roles,
            Standbys = standbys,
            StandbyEpochs = json["standbys"].ById(GidOf, static mds => mds["epoch"].Number(0u)),
        };
    }

    private static ulong GidOf(ReportValue mds) => mds["gid"].Number<ulong>();

    private static Filesystem ReadFilesystem(ReportValue json) => new(
        json["id"].Number<int>(),
        ReadMdsMap(json["mdsmap"].Required),
        new MirrorInfo(json["mirror_info"].Exists, [.. json["mirror_info"]["peers"].Members.Select(ReadPeer)]));

    private static MirrorPeer ReadPeer(ReportValue json) =>
        new(json.Key, json["remote"]["client_name"].Text(""), json["remote"]["cluster_name"].Text(""), json["remote"]["fs_name"].Text(""));

    private static MdsMap ReadMdsMap(ReportValue json) => new()
    {
        StructVersion = json["bal_rank_mask"].Exists ? MdsMap.ReefVersion : MdsMap.PacificVersion,
        Flags = (MdsMapFlags)json["flags"].Number<uint>(),
        FsName = json["fs_name"].Text(),
        Epoch = json["epoch"].Number(0u),
        Enabled = json["enabled"].IsTrue,
        Created = json["created"].Time(),
        Modified = json["modified"].Time(),
        EverAllowedFeatures = json["ever_allowed_features"].Number<byte>(0),
        ExplicitlyAllowedFeatures = json["explicitly_allowed_features"].Number<byte>(0),
        Tableserver = json["tableserver"].Number(0),
        Root = json["root"].Number(0),
        SessionTimeout = json["session_timeout"].Number(0u),
        SessionAutoclose = json["session_autoclose"].Number(0u),
        MaxFileSize = json["max_file_size"].Number(0UL),
        LastFailure = json["last_failure"].Number(0u),
        LastFailureOsdEpoch = json["last_failure_osd_epoch"].Number(0u),
        MaxMds = json["max_mds"].Number<int>(),
        StandbyCountWanted = json["standby_count_wanted"].Number(-1),
        In = json["in"].Numbers<int>(),
        Failed = json["failed"].Numbers<int>(),
        Damaged = json["damaged"].Numbers<int>(),
        Stopped = json["stopped"].Numbers<int>(),
        MetadataPool = json["metadata_pool"].Number<long>(),
        DataPools = json["data_pools"].Numbers<long>(),
        Up = json["up"].ById(static rank => rank.KeyNumber(), static rank => rank.Number<ulong>()),
        Daemons = json["info"].ById(GidOf, ReadDaemon),
        Compat = ReadCompat(json["compat"]),
        RequiredClientFeatures = ReadFeatures(json["required_client_features"]).Mask is > 0 and var mask ? [mask] : [],
        Balancer = json["balancer"].Text(""),
        BalanceRankMask = json["bal_rank_mask"].Text(MdsMap.DefaultBalanceRankMask),
        MaxXattrSize = json["max_xattr_size"].Number(MdsMap.DefaultMaxXattrSize),
    };

    private static MdsInfo ReadDaemon(ReportValue json) => new()
    {
        Gid = GidOf(json),
        Name = json["name"].Text(),
        Rank = json["rank"].Number(-1),
        Incarnation = json["incarnation"].Number(0),
        StateSequence = json["state_seq"].Number(0UL),
        JoinFilesystem = json["join_fscid"].Number(-1),
        LaggySince = json["laggy_since"].Time(),
        ExportTargets = json["export_targets"].Numbers<int>(),
        Flags = json["flags"].Number(0UL),
        State = json["state"].Named<MdsState>(MdsStateNames.ToName) ?? throw json["state"].Invalid("an MDS state"),
        Addresses = json["addrs"].Addresses(),
        Features = (Features)json["features"].Number(0UL),
        Compat = ReadCompat(json["compat"]),
    };

    private static CompatSet ReadCompat(ReportValue json) =>
        new(ReadFeatures(json["compat"]), ReadFeatures(json["ro_compat"]), ReadFeatures(json["incompat"]));

    private static CompatFeatures ReadFeatures(ReportValue json)
    {
        var names = json.ById(static feature => (ulong)feature.KeyNumber(), static feature => feature.Text());
        return new CompatFeatures(names.Keys.Aggregate(0UL, static (mask, bit) => mask | (1UL << (int)bit)), names);
    }
}
