namespace MgrPlatform.PluginSdk;

/// <summary>Ceph's names for the notifications that a module can receive.</summary>
public static class NotifyType
{
    /// <summary>The monitor map changed.</summary>
    public const string MonMap = "mon_map";

    /// <summary>The monitors reported their status.</summary>
    public const string MonStatus = "mon_status";

    /// <summary>The OSD map changed.</summary>
    public const string OsdMap = "osd_map";

    /// <summary>The file system map changed.</summary>
    public const string FsMap = "fs_map";

    /// <summary>The service map changed.</summary>
    public const string ServiceMap = "service_map";

    /// <summary>The PG summary was updated.</summary>
    public const string PgSummary = "pg_summary";

    /// <summary>The monitors reported the cluster's health.</summary>
    public const string Health = "health";

    /// <summary>An entry was written to the cluster log. These notifications are not coalesced.</summary>
    public const string ClusterLog = "clog";

    /// <summary>A command that was sent with a tag has completed. These notifications are not coalesced.</summary>
    public const string Command = "command";

    /// <summary>A daemon reports other counters than before.</summary>
    public const string PerfSchemaUpdate = "perf_schema_update";
}
