using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Data.Catalog;

/// <summary>The prefixes that a manifest can list under <c>capabilities.commands</c>.</summary>
public static class CommandNames
{
    private const int MaxComparedLength = 100;
    private const int MinCorrectedLength = 4;

    /// <summary>
    /// Prefixes of the commands that mgrp's tables lack: those of Ceph's modules, OSDs and metadata servers, and some of ceph-mon's. Any
    /// arguments may follow.
    /// </summary>
    private const string OtherCommands = """
        alerts, balancer, bench, bluestore, cache, cephadm, client, cluster, cluster_log, compact, connection, counter dump
        counter schema, cpu_profiler, crash, damage, dashboard, debug, deep-scrub, deep_scrub, device check-health
        device get-health-metrics, device light, device ls-lights, device monitoring, device predict-life-expectancy
        device query-daemon-health-metrics, device scrape-daemon-health-metrics, device scrape-health-metrics, dirfrag
        diskprediction_local, dump, dump_blocked_ops, dump_blocked_ops_count, dump_historic_ops, dump_historic_ops_by_duration
        dump_historic_slow_ops, dump_mempools, dump_ops_in_flight, dump_osd_network, dump_pool_statfs, export, flush, flush_journal
        flush_path, flush_pg_stats, fs clone, fs perf, fs quiesce, fs snap-schedule, fs snapshot, fs status, fs subvolume
        fs subvolumegroup, fs volume, get subtrees, get_heap_property, healthcheck, heap, influx, injectargs, insights, iostat
        k8sevents, list_devices, list_unfound, lock, mark_unfound_lost, mds freeze, messenger, mgr self-test, mon scrub, mon set-rank
        nfs, nvme-gw, objecter_requests, op, ops, orch, osd perf counters, osd perf query, osd pool autoscale-status
        osd pool get noautoscale, osd pool get threshold, osd pool set noautoscale, osd pool set threshold, osd pool unset, osd status
        osdmap, perf histogram, perf reset, progress, prometheus, query, quiesce, rbd, restful, rgw, schedule-deep-scrub
        schedule-scrub, scrub, scrub-abort, scrub_path, session, set_heap_property, smart, smb, tag, telegraf, telemetry, tell
        test_orchestrator, trim, zabbix
        """;

    private static readonly string[] Others = OtherCommands.Split([',', '\n'], StringSplitOptions.TrimEntries);

    private static readonly string[] Targets = [CephCommandTable.Cluster, CephCommandTable.Module, "mon", "osd", "mds"];

    /// <summary>Each known command, and each of its beginnings.</summary>
    private static readonly SortedSet<string> Known = new(
        ((CommandCatalog[])[CommandCatalog.Monitor, CommandCatalog.MonitorTell, CommandCatalog.Manager, CommandCatalog.ManagerTell,
            CommandCatalog.ModuleHost, CommandCatalog.Socket])
        .SelectMany(static catalog => catalog.Table.Entries.Select(static entry => entry.Prefix))
        .Concat(Others)
        .SelectMany(Beginnings),
        StringComparer.Ordinal);

    /// <returns>Null if the entry allows at least one known command.</returns>
    public static UnknownCommand? FindUnknown(string entry)
    {
        if (entry == PluginCapabilities.Everything || Known.Contains(entry) || Beginnings(entry).Intersect(Others).Any())
        {
            return null;
        }

        var problem = $"capabilities.commands: unknown command '{ModuleText.OneLine(entry)}'";
        var typed = Plain(entry[..Math.Min(entry.Length, MaxComparedLength)]);
        var nearest = Known.MinBy(known => EditDistance.Between(Plain(known), typed))!;
        var distance = EditDistance.Between(Plain(nearest), typed);
        if (distance <= 2 && typed.Length >= MinCorrectedLength)
        {
            return new UnknownCommand($"{problem}; did you mean '{nearest}'?", IsMisspelled: distance <= 1);
        }

        // Such as "osd set noout" or "osd pool *".
        var command = Beginnings(entry).LastOrDefault(Known.Contains);
        var advice = command is null ? "" : $"; arguments and wildcards are not part of an entry such as '{command}'";
        return new UnknownCommand($"{problem}, unless another module provides it{advice}", IsMisspelled: false);
    }

    /// <summary>A command of the monitors, the manager or the module host.</summary>
    public static CommandEntry? FindBuiltIn(string prefix) =>
        CommandCatalog.Manager.Table.Find(prefix) ?? CommandCatalog.ModuleHost.Table.Find(prefix)
            ?? CommandCatalog.Monitor.Table.Find(prefix);

    /// <summary>Whether it is a command of Ceph or mgrp that only reads, on every target and with any of its arguments.</summary>
    public static bool AlwaysReads(string prefix)
    {
        var rows = Targets.Select(target => CephCommandTable.Find(target, prefix)).OfType<CephCommandRow>().ToList();
        return rows.Count > 0
            ? rows.All(static row => row.AlwaysReads)
            : FindBuiltIn(prefix)?.Declaration.Traits.HasFlag(CommandTraits.Write) == false;
    }

    private static IEnumerable<string> Beginnings(string prefix)
    {
        var words = prefix.Split(' ', count: 10);
        return Enumerable.Range(1, words.Length).Select(count => string.Join(' ', words[..count]));
    }

    private static string Plain(string prefix) => prefix.ToLowerInvariant().Replace('_', ' ').Replace('-', ' ');
}
