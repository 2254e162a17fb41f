using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>The names that a manifest can list under <c>capabilities.documents</c>.</summary>
public static class DocumentNames
{
    private const int MaxTypos = 2;

    /// <summary>The one document that is current without a monitor quorum.</summary>
    public const string MonitorProbe = "mon_probe";

    /// <summary>What a module can read with <c>get</c>.</summary>
    public static ImmutableArray<string> Documents { get; } =
    [
        "active_clean_pgs", "config", "config_options", "daemon_health_metrics", "devices", "df", "fs_map", "have_local_config_map",
        "health", "io_rate", "mds_metadata", "mgr_ips", "mgr_map", "modified_config_options", "module_features", "module_metrics",
        "mon_map", "mon_status", "osd_map",
        "osd_map_crush", "osd_map_tree", "osd_metadata", "osd_ping_times", "osd_pool_stats", "osd_stats", "osd_usage",
        "osdmap_crush_map_text", "pg_dump", "pg_progress", "pg_ready", "pg_stats", "pg_status", "pg_summary", "pool_stats", "service_map",
        "stats_status", "data_source", MonitorProbe,
    ];

    /// <summary>The data that daemons report only to the active manager, so that a sidecar and <c>mgrp run</c> lack it.</summary>
    public static ImmutableArray<string> OnlyInManager { get; } =
        ["counters", "daemon_health_metrics", "daemon_status", "modified_config_options", "perf_queries"];

    /// <summary>Also the names that grant other calls.</summary>
    private static ImmutableArray<string> All { get; } =
    [
        .. Documents, "counters", "daemon_options", "device", "metadata", "perf_queries", "placement", "servers",
        PluginCapabilities.Everything,
    ];

    /// <summary>The name that was probably meant; null if this one is valid or resembles none.</summary>
    internal static string? Suggest(string name) => All.Contains(name) || name.StartsWith("device ", StringComparison.Ordinal)
        ? null
        : All.Where(known => known != PluginCapabilities.Everything && Math.Abs(known.Length - name.Length) <= MaxTypos)
            .Where(known => EditDistance.Between(known, name) <= MaxTypos)
            .MinBy(known => EditDistance.Between(known, name));

    /// <summary>An error message for each listed name that grants nothing.</summary>
    public static IEnumerable<string> FindUnknown(PluginCapabilities capabilities)
    {
        foreach (var name in capabilities.Documents)
        {
            if (!All.Contains(name) && !name.StartsWith("device ", StringComparison.Ordinal))
            {
                var hint = Suggest(name) is { } nearest
                    ? $"did you mean '{nearest}'?"
                    : $"valid names are {string.Join(", ", All)}";
                yield return $"capabilities.documents: unknown document '{ModuleText.OneLine(name)}'; {hint}";
            }
        }
    }
}
