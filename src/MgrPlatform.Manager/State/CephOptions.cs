using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Client.Configuration;
using MgrPlatform.Configuration;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Manager.State;

/// <summary>
/// Ceph's own options as this manager sees them: the defaults, what the monitors say, what the configuration file and the command line
/// say, and what the running manager was told. The later of these win. Immutable.
/// </summary>
public sealed class CephOptions
{
    private const int Monitors = 1; // Ceph's numbers of the levels.
    private const int File = 2;
    private const int CommandLine = 4;
    private const int Override = 5;

    private static readonly string[] OfLaterReleases = ["log_to_journald"];

    private static readonly ImmutableSortedDictionary<string, string> None =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    private ImmutableSortedDictionary<string, string> _monitors = None;
    private readonly ImmutableSortedDictionary<string, string> _file;
    private readonly ImmutableSortedDictionary<string, string> _commandLine;
    private ImmutableSortedDictionary<string, string> _overrides = None;
    private CephConfiguration? _source;

    /// <param name="file">What the configuration file says.</param>
    /// <param name="commandLine">What the command line and the environment say; null for nothing.</param>
    public CephOptions(ImmutableSortedDictionary<string, string> file, ImmutableSortedDictionary<string, string>? commandLine = null) =>
        (_file, _commandLine) = (file, commandLine ?? None);

    private CephOptions(CephOptions other)
        : this(other._file, other._commandLine) =>
        (_monitors, _overrides, _source, Fill, Defaults, Catalog) =
            (other._monitors, other._overrides, other._source, other.Fill, other.Defaults, other.Catalog);

    public OptionCatalog Catalog { get; private init; } = OptionCatalog.Bundled;

    /// <summary>Puts the daemon's own name and folders for the variables of a default.</summary>
    public Func<string, string> Fill { get; init; } = static text => text;

    /// <summary>What the command line has put in the place of Ceph's defaults.</summary>
    public ImmutableSortedDictionary<string, string> Defaults { get; init; } = None;

    /// <summary>Told of each option that is asked for; null unless somebody wants to know.</summary>
    internal Action<string>? WhenAsked { get; init; }

    /// <summary>What a daemon's own file and command line say of the options that there are.</summary>
    public static CephOptions Of(CephConfiguration configuration, OptionCatalog? catalog = null)
    {
        catalog ??= OptionCatalog.Bundled;
        var file = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        var commandLine = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        // They are shown to clients and modules: our own key is not among them.
        foreach (var name in catalog.Names.Concat(OfLaterReleases).Where(name => name != "key" && configuration.IsSet(name)))
        {
            var text = configuration.Find(name)!;
            if (!catalog.IsIgnored(name, text))
            {
                (configuration.IsOverridden(name) ? commandLine : file)[name] = catalog.Normal(name, text);
            }
        }

        file["name"] = configuration.Name.ToString();
        file["cluster"] = configuration.Cluster;
        return new CephOptions(file.ToImmutable(), commandLine.ToImmutable())
        {
            Catalog = catalog,
            _source = configuration,
            Fill = configuration.Expand,
            Defaults = configuration.Defaults
                .Where(option => option.Key != "key" && !catalog.IsIgnored(option.Key, option.Value))
                .ToImmutableSortedDictionary(
                    static option => option.Key, option => catalog.Normal(option.Key, configuration.Expand(option.Value))),
        };
    }

    /// <summary>The same for another version of Ceph: the file may set options that only that one has.</summary>
    public CephOptions With(OptionCatalog catalog) =>
        new CephOptions(_source is null ? this : Of(_source, catalog)) { Catalog = catalog, _overrides = _overrides }.With(_monitors);

    /// <summary>The same with other values from the monitors.</summary>
    public CephOptions With(IEnumerable<KeyValuePair<string, string>> monitors) => new(this)
    {
        _monitors = monitors
            .Where(option => !option.Key.StartsWith("mgr/", StringComparison.Ordinal) && !Catalog.IsIgnored(option.Key, option.Value))
            .ToImmutableSortedDictionary(
                static option => option.Key, option => Catalog.Normal(option.Key, option.Value), StringComparer.Ordinal),
    };

    /// <summary>The same, but for what the running manager is told; null takes back what it was told.</summary>
    public CephOptions WithOverride(string name, string? value) => new(this)
    {
        _overrides = value is null ? _overrides.Remove(name) : _overrides.SetItem(name, Catalog.Normal(name, value)),
    };

    /// <summary>An option's value as text; null when there is none of that name.</summary>
    public string? Find(string name)
    {
        WhenAsked?.Invoke(name);
        return FindSet(name) ?? (Catalog.Find(name) is { } option ? Fill(option.Default) : null);
    }

    /// <summary>The same when somebody has set it; null when it has its default.</summary>
    public string? FindSet(string name) => _overrides.GetValueOrDefault(name)
        ?? _commandLine.GetValueOrDefault(name)
        ?? _file.GetValueOrDefault(name)
        ?? _monitors.GetValueOrDefault(name)
        ?? Defaults.GetValueOrDefault(name);

    /// <summary>An option that is a number.</summary>
    public double Number(string name, double otherwise) =>
        double.TryParse(Find(name), CultureInfo.InvariantCulture, out var number) && double.IsFinite(number) ? number : otherwise;

    public bool Flag(string name, bool otherwise) => ConfigValue.ParseBoolean(Find(name)) ?? otherwise;

    /// <summary>The same as its type has it.</summary>
    public JsonNode? FindTyped(string name) => Find(name) is { } text ? Typed(name, text) : null;

    /// <summary>The document <c>config</c>: all values as text.</summary>
    public void Write(Utf8JsonWriter json)
    {
        var values = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in Catalog.Defaults)
        {
            values[name] = Fill(value);
        }

        foreach (var (name, value) in Defaults.Concat(_monitors).Concat(_file).Concat(_commandLine).Concat(_overrides))
        {
            values[name] = value;
        }

        values.Remove("");
        json.WriteStartObject();
        foreach (var (name, value) in values)
        {
            json.WriteString(name, value);
        }

        json.WriteEndObject();
    }

    /// <summary>What is set somewhere, with all levels that have a value, as daemons report it.</summary>
    public DaemonConfig ToDaemonConfig()
    {
        Dictionary<string, OrderedDictionary<int, string>> values = new(StringComparer.Ordinal);
        foreach (var (level, options) in
            new[] { (Monitors, _monitors), (File, _file), (CommandLine, _commandLine), (Override, _overrides) })
        {
            foreach (var (name, value) in options.Where(option => Catalog.Find(option.Key) is not null))
            {
                if (!values.TryGetValue(name, out var levels))
                {
                    values[name] = levels = [];
                }

                levels[level] = value;
            }
        }

        return new DaemonConfig(values, new Dictionary<string, string>());
    }

    /// <summary>A value as its option's type has it.</summary>
    internal JsonNode Typed(string name, string text) => Catalog.Find(name)?.Type switch
    {
        "bool" => JsonValue.Create(OptionCatalog.IsTrue(text)),
        "float" or "secs" or "millisecs" when double.TryParse(text, CultureInfo.InvariantCulture, out var number) => Real(number),
        "int" or "uint" or "size" when long.TryParse(text, CultureInfo.InvariantCulture, out var number) =>
            JsonValue.Create(number),
        _ => JsonValue.Create(text),
    };

    private static JsonNode Real(double number) => JsonNode.Parse(
        number == Math.Floor(number) && Math.Abs(number) < 1e15
            ? number.ToString("F1", CultureInfo.InvariantCulture)
            : number.ToString("R", CultureInfo.InvariantCulture))!;
}
