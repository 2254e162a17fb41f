using System.Text.Json;

namespace MgrPlatform.Plugins.Diagnose.Crashes;

/// <summary>An entry of <c>crash ls</c>. A member that the report lacks is empty.</summary>
internal sealed record Crash(string Id, string Daemon, DateTimeOffset Time, string Signature, string Host, string Version)
{
    /// <summary>The manager module that raised an exception. The daemon itself has not crashed then.</summary>
    public string Module { get; init; } = "";

    /// <summary>The type of the module's exception.</summary>
    public string Exception { get; init; } = "";

    /// <summary>What the manager had called in the module.</summary>
    public string Caller { get; init; } = "";

    public string InfoCommand => Wording.Ceph("crash info", Id);

    /// <summary>The newest comes first.</summary>
    public static List<Crash> ReadNew(JsonElement list) => [.. list.Items()
        .Where(static entry => entry.Text("archived").Length == 0)
        .Select(static entry => new Crash(
            entry.Text("crash_id"),
            entry.Text("entity_name", "unknown"),
            CephTime.Parse(entry.Text("timestamp")) ?? default,
            entry.Text("stack_sig"),
            entry.Text("utsname_hostname"),
            entry.Text("ceph_version"))
        {
            Module = entry.Text("mgr_module"),
            Exception = entry.Text("mgr_python_exception"),
            Caller = entry.Text("mgr_module_caller"),
        })
        .OrderByDescending(static crash => crash.Time)];
}
