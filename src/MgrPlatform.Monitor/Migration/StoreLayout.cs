using MgrPlatform.Consensus.Store;
using MgrPlatform.Monitor.Services.ConfigKey;
using MgrPlatform.Monitor.Store;

namespace MgrPlatform.Monitor.Migration;

/// <summary>The prefixes and keys that a conversion reads and writes; see docs/internals/protocol/store-conversion.md.</summary>
internal static class StoreLayout
{
    public const string Auth = "auth";
    public const string Config = "config";
    public const string Creating = "osd_pg_creating";
    public const string CreatingKey = "creating";
    public const string FsMap = "mdsmap";
    public const string FullLatest = "full_latest";
    public const string Gateways = "nvmeofgw";
    public const string Health = "health";
    public const string Kv = "kv";
    public const string Log = "logm";
    public const string MgrMap = "mgr";
    public const string MgrStat = "mgrstat";
    public const string OsdMap = "osdmap";
    public const string OsdSnap = "osd_snap";
    public const string PurgedKeys = "purged_";

    /// <summary>
    /// A key under the prefix <c>monitor</c>. It holds the last committed Paxos version of the store that this one was converted
    /// from.
    /// </summary>
    public const string ConvertedFrom = "converted_from";

    /// <summary>The prefixes that ceph-mon and mgrp store in the same format.</summary>
    public static readonly IReadOnlyList<string> Unchanged =
        ["mds_metadata", "mgr_command_descs", "mgr_metadata", KvService.ValuesPrefix, "monitor_store", "osd_metadata"];

    /// <summary>
    /// The health keys to copy. Without the services' stored checks, each check would clear and return, and alerts would fire
    /// twice.
    /// </summary>
    public static readonly IReadOnlyList<string> HealthKeys = ["mutes", FsMap, MgrStat, OsdMap];

    /// <summary>
    /// The prefixes that have version counters. No counter may go back, because subscribers ask for the version after the one that
    /// they have.
    /// </summary>
    public static readonly IReadOnlyList<string> Counters =
        [StoreKeys.Paxos, StoreKeys.MonMap, Auth, Config, FsMap, Health, Kv, Log, MgrMap, MgrStat, OsdMap];

    public static string FullKey(ulong version) => "full_" + MonitorTransaction.Version(version);

    public static string PurgedSnapsPrefix(StoreKind kind) => kind == StoreKind.Ceph ? OsdSnap : OsdMap;
}
