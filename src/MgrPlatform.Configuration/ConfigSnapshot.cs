using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Configuration;

/// <summary>
/// The options of one program at one moment. The valid setting at the highest <see cref="ConfigLevel"/> applies, and otherwise the
/// default. Immutable and thread-safe. Option names have underscores; see <see cref="OptionName.Normalize"/>.
/// </summary>
public sealed class ConfigSnapshot
{
    private readonly List<ConfigSetting> _settings;
    private readonly Dictionary<string, ConfigSetting> _effective = new(StringComparer.Ordinal);
    private readonly Identity? _identity;

    /// <summary>Creates a snapshot in which nothing is set, and which does not expand variables.</summary>
    public ConfigSnapshot(ObeyedOptions obeyed)
        : this(obeyed, OptionSchema.Of(Release.Pacific), null, [])
    {
    }

    /// <summary>Creates a snapshot in which nothing is set.</summary>
    public ConfigSnapshot(ObeyedOptions obeyed, EntityName name, string cluster)
        : this(obeyed, OptionSchema.Of(Release.Pacific), new Identity(name, cluster), [])
    {
    }

    private ConfigSnapshot(ObeyedOptions obeyed, OptionSchema schema, Identity? identity, List<ConfigSetting> settings)
    {
        (Obeyed, Schema, _identity, _settings) = (obeyed, schema, identity, settings);
        foreach (var setting in settings)
        {
            if (setting.Error is null && (!_effective.TryGetValue(setting.Name, out var other) || other.Level < setting.Level))
            {
                _effective[setting.Name] = setting;
            }
        }
    }

    public ObeyedOptions Obeyed { get; }

    public OptionSchema Schema { get; }

    /// <summary>The settings of all levels, including overridden and invalid ones.</summary>
    public IReadOnlyList<ConfigSetting> Settings => _settings;

    /// <summary>The settings that are skipped because their text is invalid.</summary>
    public IReadOnlyList<ConfigSetting> Problems => _settings.FindAll(static setting => setting.Error is not null);

    /// <summary>Replaces all settings of a level. Returns this snapshot if they are the same as before.</summary>
    /// <param name="sourceOf">Returns where an option was read, by its name.</param>
    public ConfigSnapshot With(ConfigLevel level, IEnumerable<KeyValuePair<string, string>> texts, Func<string, string>? sourceOf = null)
    {
        List<ConfigSetting> given = [];
        foreach (var (name, text) in texts)
        {
            given.Add(new ConfigSetting(name, text, level, sourceOf?.Invoke(name) ?? level.ToSource()));
        }

        if (HaveSameTexts(given, _settings.FindAll(setting => setting.Level == level)))
        {
            return this;
        }

        var settings = _settings.FindAll(setting => setting.Level != level);
        given.ForEach(setting => settings.Add(Parse(setting, Schema, Obeyed)));
        return new ConfigSnapshot(Obeyed, Schema, _identity, settings);
    }

    /// <summary>Sets one option at one level, or unsets it if <paramref name="text"/> is null.</summary>
    public ConfigSnapshot With(ConfigLevel level, string name, string? text)
    {
        var settings = _settings.FindAll(setting => setting.Level != level || setting.Name != name);
        if (text is not null)
        {
            settings.Add(Parse(new ConfigSetting(name, text, level, level.ToSource()), Schema, Obeyed));
        }

        return new ConfigSnapshot(Obeyed, Schema, _identity, settings);
    }

    /// <summary>Returns the same settings, read as another Ceph release reads them.</summary>
    public ConfigSnapshot With(OptionSchema schema) =>
        new(Obeyed, schema, _identity, _settings.ConvertAll(setting => Parse(setting, schema, Obeyed)));

    /// <summary>Returns the same settings for a daemon. The secret <c>key</c> is left out, because clients can read these.</summary>
    public ConfigSnapshot ForDaemon(ObeyedOptions obeyed)
    {
        var settings = _settings.FindAll(static setting => setting.Name != "key");
        return new ConfigSnapshot(obeyed, Schema, _identity, settings.ConvertAll(setting => Parse(setting, Schema, obeyed)));
    }

    public T Get<T>(OptionKey<T> key) =>
        key.Read(Expand(_effective.TryGetValue(key.Name, out var setting) ? setting.Exact : BuiltInDefault(key.Name, key) ?? ""));

    /// <summary>Returns <paramref name="otherwise"/> instead of the default if the option is not set.</summary>
    public T GetOr<T>(OptionKey<T> key, T otherwise) => _effective.ContainsKey(key.Name) ? Get(key) : otherwise;

    /// <summary>Returns a value as Ceph prints it, with variables expanded; null if the option is unknown and not set.</summary>
    public string? Find(string name) => name switch
    {
        "name" when _identity is not null => _identity.Name.ToString(),
        "cluster" when _identity is not null => _identity.Cluster,
        _ => FindUnexpanded(name) is { } value ? Expand(value) : null,
    };

    /// <summary>The same as <see cref="Find"/>, but null if the option is not set at any level.</summary>
    public string? FindSet(string name) => _effective.TryGetValue(name, out var setting) ? Expand(setting.Value) : null;

    /// <summary>Returns the setting that applies; null if there is none.</summary>
    public ConfigSetting? FindSetting(string name) => _effective.GetValueOrDefault(name);

    /// <summary>Returns the declaration of an option of any release.</summary>
    public ConfigOption? FindOption(string name) => Schema.FindHereOrInOtherReleases(name);

    /// <summary>Returns the built-in default as Ceph prints it, with variables not expanded; null if the option is unknown.</summary>
    public string? FindDefault(string name)
    {
        var text = BuiltInDefault(name, Obeyed.Find(name));
        return text is not null && FindOption(name) is { } option ? OptionSchema.NormalDefault(option, text) : text;
    }

    /// <summary>Expands variables such as <c>$cluster</c>, <c>$id</c> and <c>$run_dir</c>.</summary>
    public string Expand(string text) => _identity is null || !text.Contains('$', StringComparison.Ordinal)
        ? text
        : new CephVariables(_identity.Name, _identity.Cluster, FindUnexpanded).Expand(text);

    private static ConfigSetting Parse(ConfigSetting setting, OptionSchema schema, ObeyedOptions obeyed) =>
        setting.Parse(schema.FindHereOrInOtherReleases(setting.Name), obeyed.Find(setting.Name)?.IsDuration == true);

    private static bool HaveSameTexts(List<ConfigSetting> first, List<ConfigSetting> second)
    {
        var areSame = first.Count == second.Count;
        for (var i = 0; areSame && i < first.Count; i++)
        {
            areSame = first[i].Name == second[i].Name && first[i].Text == second[i].Text;
        }

        return areSame;
    }

    private string? FindUnexpanded(string name) => _effective.TryGetValue(name, out var setting) ? setting.Value : FindDefault(name);

    private string? BuiltInDefault(string name, OptionKey? key)
    {
        // The tables have the clients' search path, and a daemon uses its data directory instead. The path of 16.2 ends with a
        // comma.
        if (name == "keyring" && _identity?.Name.Type is { } type)
        {
            return type == EntityType.Client ? FindOption(name)?.Default.TrimEnd(',') : $"${type.ToName()}_data/keyring";
        }

        return key?.DefaultOverride ?? FindOption(name)?.Default;
    }

    private sealed record Identity(EntityName Name, string Cluster);
}
