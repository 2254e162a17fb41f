using System.Text.Json.Nodes;

namespace MgrPlatform.Configuration;

/// <summary>A log message about a setting that is invalid or has no effect.</summary>
/// <param name="IsWarning">Whether the operator can make the setting work by correcting or moving it.</param>
public sealed record ConfigNotice(string Text, bool IsWarning);

/// <summary>Reports how a daemon interprets its settings: in its log, in <c>config diff</c> and in <c>--show-config</c>.</summary>
public static class ConfigReport
{
    /// <summary>Lists the invalid settings, and those that have no effect here but would have one on Ceph's daemon.</summary>
    public static IReadOnlyList<ConfigNotice> Notices(ConfigSnapshot config)
    {
        List<ConfigNotice> notices = [];
        foreach (var setting in config.Settings)
        {
            if (setting.Error is not null)
            {
                notices.Add(new ConfigNotice(setting.Message, IsWarning: true));
            }
            else if (ReferenceEquals(setting, config.FindSetting(setting.Name))
                && config.Obeyed.IsExpected(setting.Name)
                && FindNote(config, setting.Name) is { } note)
            {
                var isMisplaced = config.Obeyed.Find(setting.Name) is not null;
                notices.Add(new ConfigNotice($"{setting.Source}: {setting.Name} {note}", isMisplaced));
            }
        }

        return notices;
    }

    /// <summary>Lists the notices that an earlier snapshot did not have, so that each is logged once.</summary>
    public static IEnumerable<ConfigNotice> NewNotices(ConfigSnapshot config, ConfigSnapshot? earlier) =>
        Notices(config).Except(earlier is null ? [] : Notices(earlier));

    /// <summary>Explains why the value of an option has no effect; null if it has one, or if it is the default.</summary>
    public static string? FindNote(ConfigSnapshot config, string name)
    {
        if (config.FindSetting(name) is not { } setting)
        {
            return null;
        }

        var obeyed = config.Obeyed;
        if (obeyed.Find(name) is not { } key)
        {
            var isDefault = setting.Value == config.FindDefault(name);
            return isDefault ? null : obeyed.FindReason(name) ?? $"has no effect on {obeyed.Program}";
        }

        var comesTooLate = key.Use is OptionUse.Local or OptionUse.ClusterCreation
            && setting.Level is ConfigLevel.Monitor or ConfigLevel.Override;
        return comesTooLate && setting.Value != ValueAtStartup(config, name)
            ? $"has no effect here: {obeyed.Program} reads it only at startup, from its command line or ceph.conf"
            : null;
    }

    /// <summary>Lists the known options that are set at some level above the default, sorted by name.</summary>
    public static IEnumerable<string> SetNames(ConfigSnapshot config) => config.Settings
        .Where(setting => setting.Level != ConfigLevel.Default && config.FindDefault(setting.Name) is not null)
        .Select(static setting => setting.Name)
        .Distinct()
        .Order(StringComparer.Ordinal);

    /// <summary>
    /// Lists the sorted names that <c>config show</c> prints: the options of the release, and any others that the daemon uses.
    /// </summary>
    public static IEnumerable<string> ShownNames(ConfigSnapshot config, OptionSchema release) => release.All
        .Select(static option => option.Name)
        .Union(config.Obeyed.Keys.Select(static key => key.Name))
        .Order(StringComparer.Ordinal);

    /// <summary>
    /// Returns an option's entry in <c>config diff</c>. It has Ceph's members: the value at each level, and <c>final</c>. It also has
    /// <c>note</c> if the value has no effect, and <c>invalid</c> if a setting was skipped.
    /// </summary>
    /// <param name="toJson">Converts a value.</param>
    public static JsonObject Diff(ConfigSnapshot config, string name, Func<string, JsonNode> toJson)
    {
        var settings = config.Settings.Where(setting => setting.Name == name).OrderBy(static setting => setting.Level).ToList();
        var entry = new JsonObject { ["default"] = toJson(config.FindDefault(name) ?? "") };
        foreach (var setting in settings.Where(static setting => setting.Error is null))
        {
            entry[setting.Level.ToName()] = toJson(config.Expand(setting.Value));
        }

        entry["final"] = toJson(config.Find(name) ?? "");
        if (FindNote(config, name) is { } note)
        {
            entry["note"] = note;
        }

        JsonNode?[] invalid = [.. settings.Where(static setting => setting.Error is not null).Select(static setting => setting.Message)];
        if (invalid.Length > 0)
        {
            entry["invalid"] = new JsonArray(invalid);
        }

        return entry;
    }

    private static string? ValueAtStartup(ConfigSnapshot config, string name) => config.Settings
        .Where(setting => setting.Name == name && setting is { Error: null, Level: not (ConfigLevel.Monitor or ConfigLevel.Override) })
        .MaxBy(static setting => setting.Level)?.Value ?? config.FindDefault(name);
}
