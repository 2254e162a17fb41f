namespace MgrPlatform.Modules.Data.Backend;

/// <summary>Ceph's names for the notifications that a module can receive.</summary>
public static class NotifyTypes
{
    public const string MonMap = "mon_map";
    public const string MonStatus = "mon_status";
    public const string OsdMap = "osd_map";
    public const string FsMap = "fs_map";
    public const string ServiceMap = "service_map";
    public const string PgSummary = "pg_summary";
    public const string Health = "health";
    public const string ClusterLog = "clog";
    public const string Command = "command";
    public const string PerfSchemaUpdate = "perf_schema_update";

    /// <summary>Every notification of these types is delivered. Of the other types, only the latest is.</summary>
    public static bool IsQueued(string type) => type is ClusterLog or Command;
}
