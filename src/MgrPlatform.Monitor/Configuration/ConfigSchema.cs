using System.Collections.Frozen;
using System.Globalization;
using MgrPlatform.Commands;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Configuration;

/// <summary>Looks up option definitions: those of the Ceph releases, and those that manager modules declare.</summary>
public static class ConfigSchema
{
    private const string ModulePrefix = "mgr/";

    // A daemon needs these options before it has reached a monitor, or they apply only when a cluster is created.
    private static readonly FrozenSet<string> Local = FrozenSet.ToFrozenSet(
    [
        "host", "fsid", "monmap", "mon_host", "mon_host_override", "no_config_file", "lockdep", "daemonize", "chdir", "mempool_debug",
        "key", "keyfile", "keyring", "mon_data", "mon_initial_members", "mon_cache_target_full_warn_ratio", "mon_osd_full_ratio",
        "mon_osd_backfillfull_ratio", "mon_osd_nearfull_ratio", "mon_osd_initial_require_min_compat_client", "osd_data", "osd_journal",
        "mgr_initial_modules", "mgr_data", "rgw_data", "mds_data", "fuse_debug", "client_use_faked_inos",
    ]);

    public static IEnumerable<ConfigOption> All(Release release) => OptionSchema.Of(release).All;

    public static IEnumerable<string> OfModules(MgrMap modules) => modules.AvailableModules
        .SelectMany(static module => module.Options.Keys, static (module, option) => $"{ModulePrefix}{module.Name}/{option}");

    /// <summary>Whether an option can be set only locally, and never in the monitors' configuration database.</summary>
    public static bool IsLocal(string name) => Local.Contains(name);

    /// <remarks>An option that this release lacks is looked up in the others, because their daemons also run during an upgrade.</remarks>
    public static ConfigOption? Find(string name, Release release = Release.Pacific) =>
        OptionSchema.Of(release).FindHereOrInOtherReleases(name);

    /// <param name="modules">The manager map, which has the modules that the active manager and the standbys reported.</param>
    public static ConfigOption? Find(string name, MgrMap modules, Release release = Release.Pacific)
    {
        // A module option is mgr/MODULE/OPTION, or mgr/MODULE/INSTANCE/OPTION for a single manager.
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

    /// <summary>Returns a "did you mean" hint with a module option that is at most two edits away, or an empty string.</summary>
    public static string Hint(string name, MgrMap modules) => OfModules(modules)
        .FirstOrDefault(known => Math.Abs(known.Length - name.Length) <= 2 && EditDistance.Between(known, name) <= 2) is { } near
        ? $"; did you mean '{near}'?"
        : "";

    private static string TypeName(MgrOptionType type) => Enum.IsDefined(type) ? MgrModuleOption.ToName(type) : "str";

    // Modules can declare any text as a limit. Text that is not a number sets no limit.
    private static decimal? Limit(string text) =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var limit) ? limit : null;
}
