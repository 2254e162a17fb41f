namespace MgrPlatform.Snapshots;

/// <summary>Names the files that people often have, but that do not describe a whole cluster.</summary>
internal static class ForeignInput
{
    public const string Remedy = "run 'ceph report > report.json' on the cluster, and use that file";

    /// <summary>The first row whose marks are all among the keys of the JSON object applies.</summary>
    private static readonly Sign[] JsonSigns =
    [
        new("insights", "osd_dump", "crush_map"),
        new("status", "health", "pgmap"),
        new("health", "status", "checks"),
        new("osd dump", "osds", "pools"),
        new("osd crush dump", "buckets", "rules"),
        new("osd df", "nodes", "summary"),
        new("osd tree", "nodes", "stray"),
        new("pg dump", "pg_ready"),
        new("df", "stats", "pools"),
        new("mon dump", "mons", "fsid"),
        new("mgr dump", "active_gid"),
        new("fs dump", "filesystems"),
    ];

    /// <summary>The first row whose marks are all in the text applies.</summary>
    private static readonly Sign[] TextSigns =
    [
        new("status", "cluster:", "health:"),
        new("osd df", "REWEIGHT", "%USE"),
        new("osd tree", "REWEIGHT", "PRI-AFF"),
        new("osd dump", "crush_version", "full_ratio"),
        new("pg dump", "PG_STAT"),
        new("df", "RAW STORAGE"),
        new("config dump", "WHO", "MASK", "OPTION"),
        new("config dump", "\"section\"", "\"can_update_at_runtime\""),
        new("health", "HEALTH_"),
    ];

    /// <summary>Returns the rest of an error message that starts with the file's name.</summary>
    public static string DescribeJson(Func<string, bool> hasKey) =>
        Describe(JsonSigns, hasKey) ?? $"is JSON, but not the output of 'ceph report': it has no \"crushmap\"; {Remedy}";

    /// <inheritdoc cref="DescribeJson"/>
    public static string Describe(ReadOnlySpan<byte> start, string text) => start switch
    {
        [0, 0, 1, 0, ..] => Insufficient("a binary CRUSH map"),
        [8, 7, ..] => Insufficient("a binary OSD map"),
        _ when text.Contains("# begin crush map", StringComparison.Ordinal) => Insufficient("a decompiled CRUSH map"),
        _ when text.Contains("# pveversion", StringComparison.Ordinal) => Insufficient("a Proxmox system report"),
        _ => Describe(TextSigns, mark => text.Contains(mark, StringComparison.Ordinal))
            ?? $"is not a snapshot, a support bundle or the JSON output of 'ceph report' in UTF-8; {Remedy}",
    };

    private static string? Describe(Sign[] signs, Func<string, bool> has) =>
        Array.Find(signs, sign => sign.Marks.All(has)) is { } found ? Insufficient($"the output of 'ceph {found.Command}'") : null;

    private static string Insufficient(string kind) => $"looks like {kind}, which does not describe the whole cluster; {Remedy}";

    private sealed record Sign(string Command, params string[] Marks);
}
