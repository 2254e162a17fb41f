using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose;

public sealed partial class DiagnoseModule
{
    /// <summary>The symptoms of all analyses, and the module's own check. The console links these health checks to the page.</summary>
    internal const string HealthChecks = "OSD_DOWN|OSD_FULL|POOL_FULL|PG_AVAILABILITY|PG_DEGRADED|PG_BACKFILL_FULL|PG_RECOVERY_FULL"
        + "|PG_DAMAGED|OBJECT_UNFOUND|OBJECT_MISPLACED|OSD_SCRUB_ERRORS|RECENT_CRASH|DAEMON_OLD_VERSION|OSD_UPGRADE_FINISHED"
        + "|MON_DOWN|MON_NETSPLIT|MON_CLOCK_SKEW|MON_DISK_LOW|MON_DISK_CRIT|MON_DISK_BIG|MGR_MONITORS_UNREACHABLE"
        + "|MGR_DOWN|MGR_MODULE_ERROR|MGR_MODULE_DEPENDENCY|MGR_MODULE_HUNG|RECENT_MGR_MODULE_CRASH"
        + "|MDS_ALL_DOWN|FS_DEGRADED|FS_WITH_FAILED_MDS|MDS_INSUFFICIENT_STANDBY|MDS_UP_LESS_THAN_MAX|MDS_DAMAGE|MDS_READ_ONLY"
        + "|MDS_CLIENT_LATE_RELEASE|MDS_CLIENT_RECALL|MDS_CLIENT_OLDEST_TID"
        + "|MDS_SLOW_METADATA_IO|MDS_SLOW_REQUEST|MDS_TRIM|MDS_ESTIMATED_REPLAY_TIME"
        + "|SLOW_OPS|OSD_SLOW_PING_TIME_BACK|OSD_SLOW_PING_TIME_FRONT|PG_NOT_DEEP_SCRUBBED|PG_NOT_SCRUBBED|"
        + Slow.HistoryRecorder.CheckCode;

    /// <summary>Ceph names these checks after the bucket type. A finding that explains OSD_DOWN explains them too.</summary>
    private const string BucketChecks = "OSD_HOST_DOWN|OSD_CHASSIS_DOWN|OSD_RACK_DOWN|OSD_ROW_DOWN|OSD_PDU_DOWN|OSD_POD_DOWN"
        + "|OSD_ROOM_DOWN|OSD_DATACENTER_DOWN|OSD_ZONE_DOWN|OSD_REGION_DOWN|OSD_ROOT_DOWN";

    [ModuleCommand("diagnose findings", Permission = "r", Description = "Show the diagnosis as a table, for the console")]
    public async Task<ResultTable> FindingsAsync(
        [Argument(Choices = $"{HealthChecks}|{BucketChecks}", Description = "Show only the causes of this health check")]
        string? healthCheck = null,
        CancellationToken cancellationToken = default) =>
        DiagnosisTable.Format(await RunAsync(null, cancellationToken), healthCheck);
}
