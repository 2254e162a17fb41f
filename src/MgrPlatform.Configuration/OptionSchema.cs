using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Configuration;

/// <summary>The options of one Ceph release. Immutable and thread-safe. Nothing is loaded before it is used.</summary>
public sealed class OptionSchema
{
    private static readonly OptionSchema Pacific = new("pacific-options.tsv");
    private static readonly OptionSchema Reef = new("reef-options.tsv");
    private static readonly OptionSchema Tentacle = new("tentacle-options.tsv");

    private readonly OptionTableFile? _table;
    private readonly Dictionary<string, ConfigOption> _found = new(StringComparer.Ordinal);
    private IReadOnlyList<ConfigOption>? _all;
    private byte[]? _document;

    private OptionSchema(string resource) => _table = new OptionTableFile(resource);

    private OptionSchema(byte[] document)
    {
        (_document, _all) = (document, OptionDocument.Read(document));
        foreach (var option in _all)
        {
            _found[option.Name] = option;
        }
    }

    /// <summary>Every option, in Ceph's order. This decodes the whole table, unlike <see cref="Find"/>.</summary>
    public IReadOnlyList<ConfigOption> All => _all ??= [.. _table!.Rows().Select(OptionTableFile.ToOption)];

    /// <summary>The default of every option as a daemon reports it, with variables not expanded.</summary>
    public IReadOnlyDictionary<string, string> Defaults => field ??= All
        .DistinctBy(static option => option.Name)
        .ToDictionary(static option => option.Name, static option => NormalDefault(option, option.Default));

    /// <summary>The document <c>config_options</c>. The built-in tables have the descriptions of 16.2.</summary>
    public ReadOnlyMemory<byte> Document => _document ??= OptionDocument.Write(All);

    /// <summary>Reads a <see cref="Document"/>, for a release whose options were fetched from its monitors.</summary>
    /// <exception cref="System.Text.Json.JsonException">It is not JSON.</exception>
    /// <exception cref="KeyNotFoundException">A member is missing.</exception>
    /// <exception cref="InvalidOperationException">A member has the wrong type.</exception>
    public static OptionSchema FromDocument(byte[] document) => new(document);

    /// <summary>Returns Ceph's one-line description; empty for an option that 16.2 does not have.</summary>
    public static string FindSummary(string name) => OptionDocument.FindSummary(name);

    /// <summary>Returns a default as a daemon reports it.</summary>
    public static string NormalDefault(ConfigOption option, string text) =>
        ImageFeatures.Normalize(option.Name, ConfigValue.Normalize(option, text));

    /// <summary>17.2 and 19.2 use the table of the next release, and releases after 20.2 use that of 20.2.</summary>
    public static OptionSchema Of(Release release) => release switch
    {
        <= Release.Pacific => Pacific,
        <= Release.Reef => Reef,
        _ => Tentacle,
    };

    /// <summary>Searches 16.2 first, then the later releases.</summary>
    public static ConfigOption? FindInAnyRelease(string name) => Pacific.FindHereOrInOtherReleases(name);

    /// <param name="name">The normalized name; see <see cref="OptionName.Normalize"/>.</param>
    public ConfigOption? Find(string name)
    {
        lock (_found)
        {
            if (!_found.TryGetValue(name, out var option) && _table?.FindRow(name) is { } row)
            {
                _found[name] = option = OptionTableFile.ToOption(row);
            }

            return option;
        }
    }

    /// <summary>
    /// Finds an option in this release, or else in any other, because daemons of several releases share one configuration during an
    /// upgrade.
    /// </summary>
    public ConfigOption? FindHereOrInOtherReleases(string name) =>
        Find(name) ?? Reef.Find(name) ?? Tentacle.Find(name) ?? Pacific.Find(name);

    /// <summary>Lists the declarations of an option in all built-in tables, the latest release first.</summary>
    internal static IEnumerable<ConfigOption> FindInEachRelease(string name) =>
        ((ConfigOption?[])[Tentacle.Find(name), Reef.Find(name), Pacific.Find(name)]).OfType<ConfigOption>();
}
