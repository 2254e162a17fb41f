using System.Text.Json.Nodes;
using MgrPlatform.Commands;

namespace MgrPlatform.Benchmarks.Scale;

internal enum Recipient
{
    Monitor,
    MonitorTell,
    Manager,
    ManagerTell,

    /// <summary>One of Ceph's modules. Its process is measured together with the manager.</summary>
    Module,
}

/// <param name="Line">The command as it is typed after <c>ceph</c>.</param>
/// <param name="ExpectedCode">Not 0 if the command correctly returns an error in the simulated cluster.</param>
internal sealed record ReadCommand(Recipient Recipient, string Line, string Json, int ExpectedCode)
{
    public string Name => $"{Label}: {Line}{(ExpectedCode == 0 ? "" : $" (returns {ExpectedCode})")}";

    private string Label => Recipient switch
    {
        Recipient.Monitor => "mon",
        Recipient.MonitorTell => "tell mon",
        Recipient.ManagerTell => "tell mgr",
        _ => "mgr",
    };

    public bool Accepts(int code) => Math.Min(code, 0) == ExpectedCode || IsMissingIndex(code);

    // A packaged installation has a package index, and a build directory has none.
    private bool IsMissingIndex(int code) => code == -Errno.NotFound && Line.StartsWith("module search", StringComparison.Ordinal);
}

/// <summary>Every read command in the command tables, plain and as JSON, with arguments that fit a <c>scale</c> cluster.</summary>
internal static class ReadCommands
{
    public const string OkToStop = "osd ok-to-stop 7 --max 20";

    private static readonly (Recipient Recipient, CommandCatalog Catalog, string[] Samples)[] Tables =
    [
        (Recipient.Monitor, CommandCatalog.Monitor, [
            "auth get osd.7", "auth get-key osd.7", "auth print-key osd.7", "auth print_key osd.7",
            "config get osd.7", "config help osd_max_backfills", "config-key exists sample", "config-key get sample",
            "df", "df detail", "health", "health detail",
            "fs compat show files", "fs get files", "fs lsflags files",
            "mds count-metadata hostname", "mds last-seen a", "mds ok-to-stop a",
            "mgr count-metadata hostname", "mon count-metadata hostname", "mon ok-to-rm c", "mon ok-to-stop c",
            "osd count-metadata hostname", "osd metadata", "osd metadata 7", "osd find 7", "osd last-stat-seq 7",
            "osd crush class ls-osd hdd", "osd crush get-device-class 7", "osd crush get-tunable straw_calc_version",
            "osd crush ls host1", "osd crush rule ls-by-class hdd", "osd erasure-code-profile get default",
            "osd ls-tree default", "osd tree-from rack0", "osd map pool0 object", "pg map 1.7",
            "osd pool get pool0 all", "osd pool get-quota pool0", "osd pool ls", "osd pool ls detail",
        ]),
        (Recipient.MonitorTell, CommandCatalog.MonitorTell, ["config diff get mon_lease", "config get mon_lease"]),
        (Recipient.ManagerTell, CommandCatalog.ManagerTell, ["config diff get mgr_tick_period", "config get mgr_tick_period"]),
        (Recipient.Manager, CommandCatalog.ModuleHost, [
            "module actions balancer", "module info balancer", "module job show balancer 1", "module logs balancer",
            "module explain balancer", "module export balancer", "module options balancer", "module wait balancer",
            "module routes balancer", "module check-option mgr/balancer/mode",
        ]),
        (Recipient.Manager, CommandCatalog.Manager, [
            "config show mgr.x", "config show-with-defaults mgr.x",
            "device info disk_7", "device ls-by-daemon osd.7", "device ls-by-host host1",
            "osd df", "osd df tree", "osd ok-to-stop 7", OkToStop, "osd ok-to-upgrade host1 99.2.0", "osd safe-to-destroy 7",
            "pg debug degraded_pgs_exist", "pg dump", "pg dump pgs_brief", "pg ls-by-osd 7", "pg ls-by-primary 7",

            // With all PGs, these two would repeat 'pg dump' and 'pg ls', which take Ceph seconds.
            "pg dump_json osds", "pg ls-by-pool data",
        ]),
    ];

    // The cluster is of release 16.2, and has no job and no empty OSD.
    private static readonly Dictionary<string, int> ExpectedErrors = new()
    {
        ["mds last-seen a"] = Errno.NotSupported,
        ["mds last-seen a -f json"] = Errno.NotSupported,
        ["module job show balancer 1"] = Errno.NotFound,
        ["module job show balancer 1 -f json"] = Errno.NotFound,
        ["osd safe-to-destroy 7"] = Errno.Busy,
    };

    /// <exception cref="InvalidOperationException">A command lacks a sample, or a sample does not fit its command.</exception>
    public static List<ReadCommand> List()
    {
        var commands = InBothFormats(Recipient.Module, "osd status", new JsonObject { ["prefix"] = "osd status" }).ToList();
        foreach (var (recipient, catalog, samples) in Tables)
        {
            var samplesByPrefix = samples.ToLookup(line => (string)Bind(catalog, line)["prefix"]!);
            var reads = catalog.Declarations.Where(row => IsRead(catalog, row));
            var lines = reads.SelectMany(row => samplesByPrefix[row.Prefix].DefaultIfEmpty(row.Prefix));
            commands.AddRange(lines.SelectMany(line => InBothFormats(recipient, line, Bind(catalog, line))));
        }

        return commands;
    }

    // A monitor's own settings need no leader, so its tell commands have no 'write' mark.
    private static bool IsRead(CommandCatalog catalog, CommandDeclaration row) => catalog == CommandCatalog.MonitorTell
        ? row.Permission == "r"
        : (row.Traits & (CommandTraits.Write | CommandTraits.Unsupported)) == 0;

    private static JsonObject Bind(CommandCatalog catalog, string line)
    {
        var binding = ArgumentBinder.Bind(catalog.Table, line.Split(' '));
        return binding.Command
            ?? throw new InvalidOperationException($"'{line}' needs valid sample arguments in ReadCommands.cs: {binding.Error}");
    }

    private static IEnumerable<ReadCommand> InBothFormats(Recipient recipient, string line, JsonObject command)
    {
        yield return Create(line);
        command["format"] = "json";
        yield return Create($"{line} -f json");

        ReadCommand Create(string typed) => new(recipient, typed, command.ToJsonString(), -ExpectedErrors.GetValueOrDefault(typed));
    }
}
