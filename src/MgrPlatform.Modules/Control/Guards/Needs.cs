using System.Text.Json;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Control.Guards;

/// <summary>Compares a call with the module's manifest.</summary>
/// <returns>Null if the call is allowed.</returns>
internal delegate MissingCapability? CallCapability(Plugin plugin, JsonElement parameters);

/// <summary>The capabilities that do not depend on a call's parameters.</summary>
internal static class Needs
{
    public static CallCapability Nothing { get; } = static (_, _) => null;

    public static CallCapability Health { get; } = Flag(static granted => granted.Health, "health", "raise health checks");

    public static CallCapability Progress { get; } = Flag(static granted => granted.Progress, "progress", "report progress");

    public static CallCapability ClusterLog { get; } =
        Flag(static granted => granted.ClusterLog, "cluster_log", "write to the cluster log");

    public static CallCapability Rados { get; } = Flag(static granted => granted.Rados, "rados", "connect to the cluster with librados");

    public static CallCapability CallRoutes { get; } =
        Flag(static granted => granted.CallRoutes, "call_routes", "call the routes of modules");

    public static CallCapability KeepPorts { get; } = static (plugin, _) => plugin.Manifest is { KeepsPorts: true }
        ? null
        : new("listen on a kept port", Entry: null) { Problem = "'listen' needs \"keep_ports\": true in the module's plugin.json" };

    public static CallCapability Document(string name) => (plugin, _) => FindMissingDocument(plugin, name);

    public static MissingCapability? FindMissingDocument(Plugin plugin, string name)
    {
        if (plugin.Capabilities.AllowsDocument(name))
        {
            return null;
        }

        var entry = name.Split(' ', 2) is [("pg_stats" or "daemon_options") and var kind, _] ? kind : name;
        return new($"read '{name}'", new CapabilityEntry("documents", entry))
        {
            Problem = DocumentNames.Suggest(name) is { } meant ? $"there is no document '{name}'; did you mean '{meant}'?" : null,
        };
    }

    private static CallCapability Flag(Func<PluginCapabilities, bool> isGranted, string member, string what) =>
        (plugin, _) => isGranted(plugin.Capabilities) ? null : new(what, new CapabilityEntry(member));
}
