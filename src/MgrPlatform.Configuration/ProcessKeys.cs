namespace MgrPlatform.Configuration;

/// <summary>The options that affect a daemon only when it is started as <c>ceph-mon</c> or <c>ceph-mgr</c>.</summary>
public static class ProcessKeys
{
    internal static readonly KeyList Process = new KeyList(OptionUse.Local).Named("daemonize", "pid_file", "setuser", "setgroup");
    internal static readonly KeyList Log = new(OptionUse.Runtime);

    public static readonly OptionKey<string> LogFile = Log.Text("log_file");
    public static readonly OptionKey<bool> LogToFile = Log.Flag("log_to_file");
    public static readonly OptionKey<bool> LogToStderr = Log.Flag("log_to_stderr");
    public static readonly OptionKey<bool> ErrorsToStderr = Log.Flag("err_to_stderr");
    public static readonly OptionKey<bool> LogToJournal = Log.Flag("log_to_journald");
    public static readonly OptionKey<string> StderrPrefix = Log.Text("log_stderr_prefix");

    /// <summary>Whether both ceph-mon and ceph-mgr read the option.</summary>
    internal static bool IsCommon(string name) => name != "auth_client_required" && ObeyedOptions.HasPrefix(
        name, "ms_", "auth_", "cephx_", "public_", "log_", "err_", "clog_", "admin_socket", "debug_ms");
}
