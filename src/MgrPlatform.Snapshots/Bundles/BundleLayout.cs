namespace MgrPlatform.Snapshots.Bundles;

/// <summary>Where sos, ODF's must-gather, Clyso's ceph_diagnostics and 42on's ceph-collect store the output of each command.</summary>
internal static class BundleLayout
{
    public const string Report = "report";
    public const string PgDump = "pg dump";
    public const string ConfigDump = "config dump";
    public const string MgrDump = "mgr dump";
    public const string OsdDump = "osd dump";
    public const string CrushDump = "osd crush dump";
    public const string MonDump = "mon dump";
    public const string FsDump = "fs dump";
    public const string Health = "health detail";

    /// <summary>Words of a file name that do not identify the command.</summary>
    private static readonly string[] Fillers = ["ceph", "cluster", "info", "f", "format", "json", "pretty", "txt", "out", "tailed"];

    /// <summary>One run of a collector spreads its files over these folders.</summary>
    private static readonly string[] Subfolders =
        ["sos_commands", "sos_strings", "json_output", "must_gather_commands", "must_gather_commands_json_output", "COMMANDS"];

    public static string Metadata(string daemonType) => $"{daemonType} metadata";

    /// <summary>Returns null for any other name. Keyrings and <c>config-key dump</c> are among them.</summary>
    public static string? CommandOf(string path)
    {
        var name = Path.GetFileName(path).ToLowerInvariant();
        if (name.StartsWith('.'))
        {
            return null;
        }

        return string.Concat(name.Split('_', '-', '.', ' ', '=').Where(static word => !Fillers.Contains(word))) switch
        {
            "report" or "healthreport" => Report,
            "pgdump" or "pgdumpall" => PgDump,
            "configdump" => ConfigDump,
            "config" when name == "config.json" => ConfigDump,
            "mgrdump" or "managerdump" => MgrDump,
            "osddump" => OsdDump,
            "osdcrushdump" or "crushdump" => CrushDump,
            "mondump" or "monitordump" => MonDump,
            "fsdump" => FsDump,
            "healthdetail" => Health,
            "osdmetadata" => Metadata("osd"),
            "mdsmetadata" => Metadata("mds"),
            "monmetadata" or "monitormetadata" => Metadata("mon"),
            "mgrmetadata" or "managermetadata" => Metadata("mgr"),
            _ => null,
        };
    }

    /// <summary>People save their own files near the top. Deeper down, a sosreport has many thousands that are not Ceph's.</summary>
    public static bool MayBeRenamed(string path) => path.AsSpan().Count('/') <= 3 && !Path.GetFileName(path).StartsWith('.');

    /// <summary>The folder of the collector's run that wrote a file. Files of different runs are never combined.</summary>
    public static string RunOf(string path) =>
        string.Join('/', path.Split('/').SkipLast(1).TakeWhile(static folder => !Subfolders.Contains(folder)));

    /// <summary>The shell command that creates a usable file.</summary>
    public static string HowToSave(string command) =>
        command == Report ? "'ceph report > report.json'" : $"'ceph {command} -f json > {command.Replace(' ', '_')}.json'";
}
