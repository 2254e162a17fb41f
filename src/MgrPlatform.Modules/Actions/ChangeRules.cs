using System.Collections.Frozen;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Lifecycle;

namespace MgrPlatform.Modules.Actions;

/// <summary>Decides whether a module's command or remote call may change something. Whatever is not known to only read does.</summary>
internal static class ChangeRules
{
    /// <summary>Commands for one daemon. Daemons declare no permissions for these.</summary>
    private static readonly FrozenSet<string> DaemonReads =
    [
        "version", "status", "help", "get_command_descriptions", "mon_status", "quorum_status", "sessions", "ops", "smart", "list_devices",
        "perf dump", "perf schema", "perf histogram dump", "perf histogram schema", "counter dump", "counter schema",
        "config get", "config show", "config diff", "config diff get", "config help",
        "dump_ops_in_flight", "dump_blocked_ops", "dump_historic_ops", "dump_historic_slow_ops", "dump_mempools", "dump_osd_network",
        "dump_historic_ops_by_duration", "dump_blocked_ops_count", "git_version", "objecter_requests", "messenger dump",
        "perfcounters_dump", "perfcounters_schema", "get_heap_property",

        // OSDs
        "dump_pgstate_history", "dump_scrubs", "dump_scrub_reservations", "dump_recovery_reservations", "dump_pg_recovery_stats",
        "dump_watchers", "dump_blocklist", "dump_op_pq_state", "dump_objectstore_kv_stats", "dump_osd_pg_stats", "dump_pool_statfs",
        "get_mapped_pools", "bluefs stats", "bluestore bluefs device info",

        // Metadata servers
        "session ls", "client ls", "damage ls", "cache status", "scrub status", "get subtrees", "dump loads",
    ];

    /// <summary>Commands for one PG. An OSD takes each as a prefix, and also as the argument <c>cmd</c> of the prefix <c>pg</c>.</summary>
    private static readonly FrozenSet<string> PgReads = ["query", "list_unfound", "log"];

    /// <summary>Ceph's modules declare some changing commands as <c>r</c>, such as <c>balancer execute</c>, so they need a list.</summary>
    private static readonly FrozenSet<string> CephModuleReads =
    [
        "balancer status", "balancer ls", "balancer show", "balancer pool ls", "balancer eval", "balancer eval-verbose",
        "crash ls", "crash ls-new", "crash info", "crash stat", "crash json_report", "device get-health-metrics", "device ls-lights",
        "fs status", "osd status", "osd pool autoscale-status", "iostat", "progress", "progress json", "healthcheck history ls",
        "fs volume ls", "fs volume info", "fs subvolume ls", "fs subvolume info", "fs subvolume getpath", "fs subvolume snapshot ls",
        "fs subvolumegroup ls", "fs subvolumegroup info", "fs subvolumegroup getpath", "fs clone status",
        "nfs cluster ls", "nfs cluster info", "orch status", "orch host ls", "orch get-security-config", "rbd task list",
    ];

    private static readonly FrozenSet<string> CephMethodReads =
    [
        "balancer.gather_telemetry", "crash.ls", "crash.do_ls", "crash.do_info", "crash.do_json_report",
        "devicehealth.get_time_format", "devicehealth.get_recent_device_metrics", "orchestrator._select_orchestrator",
        "volumes.subvolume_ls", "volumes.subvolume_info", "volumes.subvolume_getpath",
    ];

    public static bool IsChange(
        ModuleCommandTable commands, ModuleDirectory modules, ModuleModes modes, CommandTarget target, CommandRequest request)
    {
        if (IsBuiltInChange(target, request) is { } isChange)
        {
            return isChange;
        }

        if (commands.Table.Find(request.Prefix) is not { } entry || modules.Find(entry.Module)?.Plugin is not { } owner)
        {
            // A module may ask for the status of one of Ceph's modules to learn that this manager does not have it.
            return target.Type != "mgr" || !CephModuleReads.Contains(request.Prefix);
        }

        if (owner.IsCephPlugin)
        {
            return !CephModuleReads.Contains(request.Prefix);
        }

        // An observed module must not get a command past this check by declaring a harmless one of the same name.
        return entry.Declaration.Permission != "r" || (target.Type == "mon" && modes.IsObserved(owner.Name));
    }

    /// <summary>A command that only reads, and that a sidecar passes on to one of ceph-mgr's modules.</summary>
    public static bool IsForwardedRead(ModuleCommandTable commands, CommandTarget target, CommandRequest request) =>
        !IsForDaemon(target) && commands.Table.Find(request.Prefix) is null && CephModuleReads.Contains(request.Prefix);

    /// <summary>Null for a command that only a module can have declared.</summary>
    public static bool? IsBuiltInChange(CommandTarget target, CommandRequest request)
    {
        if (IsForDaemon(target))
        {
            // Since 20.2 any such command can write its output to a file on the daemon's host.
            return !IsDaemonRead(target, request) || request.Command.ContainsKey("output-file");
        }

        return FindBuiltIn(request.Prefix) is { } builtIn ? !OnlyReads(builtIn.Declaration) : null;
    }

    /// <summary>Methods declare nothing about their effects. A module that calls itself stays in its own mode.</summary>
    public static bool IsChange(string caller, Plugin? callee, string method) =>
        callee?.Name != caller && !(callee is { IsCephPlugin: true } && CephMethodReads.Contains($"{callee.Name}.{method}"));

    /// <summary>The command goes to one daemon, as with <c>ceph tell</c>.</summary>
    public static bool IsForDaemon(CommandTarget target) => target is not ({ Type: "mgr" } or { Type: "mon", Id.Length: 0 });

    /// <summary>A command of the monitors, the manager or the module host.</summary>
    public static CommandEntry? FindBuiltIn(string prefix) =>
        CommandCatalog.Manager.Table.Find(prefix) ?? CommandCatalog.ModuleHost.Table.Find(prefix)
            ?? CommandCatalog.Monitor.Table.Find(prefix);

    private static bool IsDaemonRead(CommandTarget target, CommandRequest request) =>
        DaemonReads.Contains(request.Prefix)
        || (target.Type == "osd" && PgReads.Contains(request.Prefix == "pg" ? $"{request.Command["cmd"]}" : request.Prefix));

    private static bool OnlyReads(CommandDeclaration declaration) => !declaration.Traits.HasFlag(CommandTraits.Write);
}
