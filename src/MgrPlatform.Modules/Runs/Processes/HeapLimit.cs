using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Runs.Processes;

/// <summary>The memory limit that a runtime gets when it starts. A running process cannot follow a change of it.</summary>
/// <param name="MemoryMib">The module's <c>memory_mib</c> at the start.</param>
internal sealed record HeapLimit(Plugin Plugin, int MemoryMib)
{
    /// <summary>Node.js and .NET cannot start with a much smaller heap, or reserve addresses for a much larger one.</summary>
    private const int MinMib = 16, MaxMib = 1 << 20;

    public bool IsUnlimited => MemoryMib == PluginLimits.Unlimited;

    /// <summary>It is below the module's limit, so that the runtime collects garbage before the host would kill the process.</summary>
    public long Bytes => Math.Clamp(((long)MemoryMib << 20) * 9 / 10, (long)MinMib << 20, (long)MaxMib << 20);

    /// <summary>How an operator raises the limit, to append to a message.</summary>
    public string Advice =>
        $"(limits.memory_mib; to raise it, run 'ceph config set mgr mgr/{Module}/memory_mib N' and then 'ceph module reload {Module}')"
        + PgStatsAdvice(Plugin);

    /// <summary>The failure reason of a module whose heap is full.</summary>
    public string Exhausted => IsUnlimited ? "it ran out of memory" : $"it ran out of heap memory; its limit is {MemoryMib} MiB {Advice}";

    private string Module => Plugin.Name;

    /// <summary>The usual cause of a full memory in a large cluster, to append to a message. Empty if the plugin cannot have it.</summary>
    public static string PgStatsAdvice(Plugin plugin)
    {
        if (plugin.IsCephPlugin || !(plugin.Capabilities.AllowsDocument("pg_stats") || plugin.Capabilities.AllowsDocument("pg_dump")))
        {
            return "";
        }

        var call = plugin.Language switch
        {
            PluginLanguage.Python => "mgrp.pg_stats('pgid', 'state')",
            PluginLanguage.JavaScript => "mgr.pgStats('pgid', 'state')",
            PluginLanguage.DotNet => "Host.GetPgStatsAsync<T>()",
            _ => "the document 'pg_stats pgid state'",
        };
        return $"; if it reads all of pg_stats or pg_dump, select only the fields that it needs, with {call}";
    }
}
