namespace MgrPlatform.Configuration;

/// <summary>The options that affect a client. The manager also uses those that concern its connection to the monitors.</summary>
public static class ClientKeys
{
    internal static readonly KeyList Connection = new KeyList(OptionUse.Local).Named(
        "fsid", "mon_host", "mon_host_override", "mon_dns_srv_name", "key", "keyfile", "keyring", "auth_supported", "host", "run_dir",
        "admin_socket");

    private static readonly KeyList Own =
        new KeyList(OptionUse.Local).Named("auth_client_required", "ms_mon_client_mode", "ms_client_mode");

    public static readonly OptionKey<int> HuntParallel = Connection.Whole<int>("mon_client_hunt_parallel", 1, 16);
    public static readonly OptionKey<TimeSpan> HuntInterval = Connection.Seconds("mon_client_hunt_interval");
    public static readonly OptionKey<double> HuntBackoff = Connection.Real("mon_client_hunt_interval_backoff", 1, 10);
    public static readonly OptionKey<double> HuntMaxMultiple = Connection.Real("mon_client_hunt_interval_max_multiple", 1, 100);
    public static readonly OptionKey<TimeSpan> MountTimeout = Own.Seconds("client_mount_timeout", max: TenYears);
    public static readonly OptionKey<TimeSpan> MonitorOpTimeout = Own.Seconds("rados_mon_op_timeout", max: TenYears);
    public static readonly OptionKey<TimeSpan> OsdOpTimeout = Own.Seconds("rados_osd_op_timeout", max: TenYears);

    private const double TenYears = 3650 * 86400;

    public static ObeyedOptions All { get; } = new("mgrp ceph", static _ => false, Connection, Own);
}
