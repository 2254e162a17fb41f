using System.Collections.Frozen;
using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Primitives;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Monitor.Configuration;

/// <summary>The options of 16.2.15, as its monitors list them, and those that the manager's modules declare.</summary>
public static class ConfigSchema
{
    private const string ModulePrefix = "mgr/";

    // A daemon needs them before it has found a monitor, or they make a cluster once.
    private static readonly FrozenSet<string> Local = FrozenSet.ToFrozenSet(
    [
        "host", "fsid", "monmap", "mon_host", "mon_host_override", "no_config_file", "lockdep", "daemonize", "chdir", "mempool_debug",
        "key", "keyfile", "keyring", "mon_data", "mon_initial_members", "mon_cache_target_full_warn_ratio", "mon_osd_full_ratio",
        "mon_osd_backfillfull_ratio", "mon_osd_nearfull_ratio", "mon_osd_initial_require_min_compat_client", "osd_data", "osd_journal",
        "mgr_initial_modules", "mgr_data", "rgw_data", "mds_data", "fuse_debug", "client_use_faked_inos",
    ]);

    // 17.2 and 19.2 have the table of the release after them.
    private static readonly (Release Release, Lazy<OrderedDictionary<string, ConfigOption>> Options)[] Tables =
    [
        .. new[] { Release.Pacific, Release.Reef, Release.Tentacle }
            .Select(static release => (release, new Lazy<OrderedDictionary<string, ConfigOption>>(() => Load(release)))),
    ];

    public static IEnumerable<ConfigOption> All(Release release) => Nearest(release).First().Values;

    public static IEnumerable<string> OfModules(MgrMap modules) => modules.AvailableModules
        .SelectMany(static module => module.Options.Keys, static (module, option) => $"{ModulePrefix}{module.Name}/{option}");

    /// <summary>Whether an option can be in files alone, never with the monitors.</summary>
    public static bool IsLocal(string name) => Local.Contains(name);

    /// <remarks>What that release lacks is looked for in the others: during an upgrade their daemons run too.</remarks>
    public static ConfigOption? Find(string name, Release release = Release.Pacific) =>
        Nearest(release).Select(table => table.GetValueOrDefault(name)).FirstOrDefault(static option => option is not null);

    /// <param name="modules">What the active manager and the standbys said they have.</param>
    public static ConfigOption? Find(string name, MgrMap modules, Release release = Release.Pacific)
    {
        // mgr/MODULE/OPTION, or mgr/MODULE/INSTANCE/OPTION for one manager alone.
        if (!name.StartsWith(ModulePrefix, StringComparison.Ordinal) || name.Split('/') is not [_, var module, .., var last])
        {
            return Find(name, release);
        }

        var declared = modules.AvailableModules.Concat(modules.Standbys.Values.SelectMany(static standby => standby.AvailableModules))
            .FirstOrDefault(other => other.Name == module)?.Options.GetValueOrDefault(last);
        return declared is null ? null : new ConfigOption(
            name, TypeName(declared.Type), "advanced", (declared.Flags & 1) != 0, declared.DefaultValue, declared.EnumAllowed,
            Limit(declared.Min), Limit(declared.Max))
        {
            Description = declared.Description,
        };
    }

    /// <summary>Names the option of a module that is a typing mistake or two away; empty when there is none.</summary>
    public static string Hint(string name, MgrMap modules) => OfModules(modules)
        .FirstOrDefault(known => Math.Abs(known.Length - name.Length) <= 2 && EditDistance.Between(known, name) <= 2) is { } near
        ? $"; did you mean '{near}'?"
        : "";

    private static string TypeName(MgrOptionType type) => Enum.IsDefined(type) ? MgrModuleOption.ToName(type) : "str";

    private static IEnumerable<OrderedDictionary<string, ConfigOption>> Nearest(Release release) =>
        Tables.Where(table => table.Release >= release).Concat(Tables).Select(static table => table.Options.Value);

    private static OrderedDictionary<string, ConfigOption> Load(Release release)
    {
        var resource = $"{release.ToName()}-options.tsv";
        using var stream = typeof(ConfigSchema).Assembly.GetManifestResourceStream(resource)
            ?? throw new InvalidOperationException($"the assembly has no {resource}");
        using var reader = new StreamReader(stream);
        OrderedDictionary<string, ConfigOption> options = [];
        while (reader.ReadLine() is { } line)
        {
            if (line.Split('\t') is [var name, var type, var level, var canUpdate, var byDefault, var choices, .. var range])
            {
                options.Add(name, new ConfigOption(
                    name,
                    type,
                    level,
                    canUpdate == "1",
                    byDefault,
                    choices.Split('|', StringSplitOptions.RemoveEmptyEntries),
                    Bound(range.FirstOrDefault("")),
                    Bound(range.ElementAtOrDefault(1) ?? "")));
            }
        }

        return options;
    }

    // A module may say anything; what is no number limits nothing.
    private static decimal? Limit(string text) =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var limit) ? limit : null;

    private static decimal? Bound(string text) => text.Length == 0 ? null : decimal.Parse(text, CultureInfo.InvariantCulture);
}
