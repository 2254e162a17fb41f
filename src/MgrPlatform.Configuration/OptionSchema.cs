using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Configuration;

/// <summary>The options of one Ceph release. Immutable and thread-safe. Nothing is loaded before it is used.</summary>
public sealed class OptionSchema
{
    private static readonly OptionSchema Pacific = new("pacific-options.tsv");
    private static readonly OptionSchema Reef = new("reef-options.tsv");
    private static readonly OptionSchema Tentacle = new("tentacle-options.tsv");

    private readonly OptionTableFile _table;
    private readonly Dictionary<string, ConfigOption> _found = new(StringComparer.Ordinal);

    private OptionSchema(string resource) => _table = new OptionTableFile(resource);

    /// <summary>Every option, in Ceph's order. This decodes the whole table, unlike <see cref="Find"/>.</summary>
    public IReadOnlyList<ConfigOption> All => field ??= [.. _table.Rows().Select(OptionTableFile.ToOption)];

    /// <summary>17.2 and 19.2 use the table of the next release, and releases after 20.2 use that of 20.2.</summary>
    public static OptionSchema Of(Release release) => release switch
    {
        <= Release.Pacific => Pacific,
        <= Release.Reef => Reef,
        _ => Tentacle,
    };

    /// <summary>Searches 16.2 first, then the later releases.</summary>
    public static ConfigOption? FindInAnyRelease(string name) => Pacific.FindHereOrInOtherReleases(name);

    /// <param name="name">With underscores; see <see cref="OptionName.Normalize"/>.</param>
    public ConfigOption? Find(string name)
    {
        lock (_found)
        {
            if (!_found.TryGetValue(name, out var option) && _table.FindRow(name) is { } row)
            {
                _found[name] = option = OptionTableFile.ToOption(row);
            }

            return option;
        }
    }

    /// <summary>During an upgrade, daemons of several releases share one configuration.</summary>
    public ConfigOption? FindHereOrInOtherReleases(string name) =>
        Find(name) ?? Reef.Find(name) ?? Tentacle.Find(name) ?? Pacific.Find(name);
}
