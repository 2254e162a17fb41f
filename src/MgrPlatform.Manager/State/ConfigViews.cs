using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.State;

/// <summary>The manager's options in the forms that modules and clients get.</summary>
internal static class ConfigViews
{
    // A snapshot never changes, so each view of its 2,000 options is computed once.
    private static readonly ConditionalWeakTable<ConfigSnapshot, List<KeyValuePair<string, string>>> Values = [];
    private static readonly ConditionalWeakTable<ConfigSnapshot, DaemonOptions> Reports = [];

    /// <summary>
    /// Returns null for an option that the cluster's release does not have, because modules probe for options. Lines of ceph.conf that
    /// are not Ceph's options stay private.
    /// </summary>
    public static string? Find(ConfigSnapshot config, string name)
    {
        var isVisible = name is "name" or "cluster"
            || config.Schema.Find(name) is not null
            || (config.FindSetting(name) is { } setting && (setting.Level == ConfigLevel.Monitor || config.FindOption(name) is not null));
        return isVisible ? config.Find(name) : null;
    }

    /// <summary>The result of <c>get_ceph_option</c>.</summary>
    public static JsonNode? FindTyped(ConfigSnapshot config, string name) =>
        Find(config, name) is { } value ? ConfigJson.AsForModules(config.FindOption(name)?.Type, value) : null;

    /// <summary>The document <c>config</c>: all values as text.</summary>
    public static void Write(ConfigSnapshot config, Utf8JsonWriter json)
    {
        json.WriteStartObject();
        foreach (var (name, value) in Values.GetValue(config, ListValues))
        {
            json.WriteString(name, value);
        }

        json.WriteEndObject();
    }

    /// <summary>Every option that is set, with its value at each level, as daemons report it.</summary>
    public static DaemonOptions ToDaemonOptions(ConfigSnapshot config) => Reports.GetValue(config, BuildReport);

    private static List<KeyValuePair<string, string>> ListValues(ConfigSnapshot config)
    {
        var names = new SortedSet<string>(config.Schema.Defaults.Keys, StringComparer.Ordinal) { "name", "cluster" };
        names.UnionWith(config.Settings.Select(static setting => setting.Name));
        List<KeyValuePair<string, string>> values = [];
        foreach (var name in names)
        {
            if (Find(config, name) is { } value)
            {
                values.Add(new(name, value));
            }
        }

        return values;
    }

    private static DaemonOptions BuildReport(ConfigSnapshot config)
    {
        Dictionary<string, OrderedDictionary<int, string>> values = new(StringComparer.Ordinal);
        foreach (var setting in config.Settings.OrderBy(static setting => setting.Level))
        {
            if (setting is { Error: null, Level: >= ConfigLevel.Monitor } && config.Schema.Find(setting.Name) is not null)
            {
                values.TryAdd(setting.Name, []);

                // Ceph numbers the monitors' level 1, and the higher ones in the same order.
                values[setting.Name][1 + (setting.Level - ConfigLevel.Monitor)] = config.Expand(setting.Value);
            }
        }

        var ignored = config.Settings
            .Where(setting => setting.Level == ConfigLevel.Monitor && IsIgnored(config, setting))
            .ToDictionary(static setting => setting.Name, static setting => setting.Text);
        var defaults = new Dictionary<string, string>(config.Schema.Defaults) { ["keyring"] = config.FindDefault("keyring") ?? "" };
        return new DaemonOptions(new DaemonConfig(values, ignored), defaults);
    }

    // An option that only modules read is not marked, because a module may well use it.
    private static bool IsIgnored(ConfigSnapshot config, ConfigSetting setting) => setting.Error is not null
        || (config.Obeyed.Find(setting.Name) is not null && ConfigReport.FindNote(config, setting.Name) is not null);
}
