using System.Collections.Frozen;
using System.Globalization;
using System.Text.Json;
using MgrPlatform.Configuration;

namespace MgrPlatform.Manager.State;

/// <summary>Ceph's options as one version declares them, and their defaults. Immutable.</summary>
public sealed class OptionCatalog
{
    // A manager sets it before it reads anything else; the declaration has the clients'.
    private const string OwnKeyring = "$mgr_data/keyring";

    // By their bits.
    private static readonly string[] ImageFeatures =
        ["layering", "striping", "exclusive-lock", "object-map", "fast-diff", "deep-flatten", "journaling", "data-pool"];

    private static readonly Lazy<OptionCatalog> Pacific = new(static () => new OptionCatalog(ReadDeclarations()));

    private readonly FrozenDictionary<string, ConfigOption> _options;

    /// <param name="declarations">The document <c>config_options</c>.</param>
    public OptionCatalog(ReadOnlyMemory<byte> declarations) => (Declarations, _options) = (declarations, ReadOptions(declarations));

    /// <summary>Of 16.2.15. Those of later versions are learned from their monitors.</summary>
    public static OptionCatalog Bundled => Pacific.Value;

    public IEnumerable<string> Names => _options.Keys;

    public ReadOnlyMemory<byte> Declarations { get; }

    /// <summary>A daemon's, with their variables as they are written: <c>/var/lib/ceph/mgr/$cluster-$id</c>.</summary>
    public IReadOnlyDictionary<string, string> Defaults =>
        field ??= _options.ToFrozenDictionary(static option => option.Key, static option => option.Value.Default, StringComparer.Ordinal);

    public ConfigOption? Find(string name) => _options.GetValueOrDefault(name);

    /// <summary>A value in the one form in which a daemon prints it; as it is when it makes no sense.</summary>
    public string Normal(string name, string text) =>
        Find(name) is { } option ? NormalOf(name, option.Type, text) : text;

    /// <summary>Ceph ignores a boolean option whose text is no boolean, such as <c>yes</c>, and keeps the value that it had.</summary>
    public bool IsIgnored(string name, string text) => Find(name)?.Type == "bool" && ConfigValue.ParseBoolean(text) is null;

    public static bool IsTrue(string text) => ConfigValue.ParseBoolean(text) == true;

    private static string NormalOf(string name, string type, string text) => type switch
    {
        _ when name == "rbd_default_features" => SumOfImageFeatures(text),
        "bool" => IsTrue(text) ? "true" : "false",
        "float" when double.TryParse(text, CultureInfo.InvariantCulture, out var number) =>
            number.ToString("F6", CultureInfo.InvariantCulture),
        ConfigOption.DebugType => text.Split('/') is [var logged, var kept and not ""] ? $"{logged}/{kept}"
            : $"{text.TrimEnd('/')}/{text.TrimEnd('/')}",
        _ => text,
    };

    /// <summary>Daemons keep the sum of the bits, whatever was written; a name of a later release leaves the text as it is.</summary>
    private static string SumOfImageFeatures(string text)
    {
        var bits = text.Split(',', StringSplitOptions.TrimEntries).Select(static name => Array.IndexOf(ImageFeatures, name)).ToList();
        return bits.Contains(-1) ? text : bits.Distinct().Sum(static bit => 1L << bit).ToString(CultureInfo.InvariantCulture);
    }

    private static FrozenDictionary<string, ConfigOption> ReadOptions(ReadOnlyMemory<byte> declared)
    {
        using var document = JsonDocument.Parse(declared);
        return document.RootElement.GetProperty("options").EnumerateArray().Select(static option =>
        {
            var name = option.GetProperty("name").GetString()!;
            var byDefault = name == "keyring" ? OwnKeyring
                : Text(option.GetProperty("daemon_default")) is { Length: > 0 } own ? own
                : Text(option.GetProperty("default"));
            var isDebugLevel = name.StartsWith("debug_", StringComparison.Ordinal) && byDefault.Contains('/', StringComparison.Ordinal);
            var type = isDebugLevel ? ConfigOption.DebugType : option.GetProperty("type").GetString()!;
            return new ConfigOption(
                name,
                type,
                option.GetProperty("level").GetString()!,
                option.GetProperty("can_update_at_runtime").GetBoolean(),
                NormalOf(name, type, byDefault),
                option.TryGetProperty("enum_values", out var choices)
                    ? [.. choices.EnumerateArray().Select(static choice => choice.GetString()!)]
                    : [],
                Bound(option.GetProperty("min")),
                Bound(option.GetProperty("max")));
        }).ToFrozenDictionary(static option => option.Name, StringComparer.Ordinal);
    }

    private static string Text(JsonElement value) => value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();

    private static decimal? Bound(JsonElement bound) =>
        decimal.TryParse(Text(bound), NumberStyles.Float, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static ReadOnlyMemory<byte> ReadDeclarations()
    {
        const string Name = "config_options.json";
        using var stream = typeof(OptionCatalog).Assembly.GetManifestResourceStream(Name)
            ?? throw new InvalidOperationException($"the assembly lacks {Name}");
        using var copy = new MemoryStream();
        stream.CopyTo(copy);
        return copy.ToArray();
    }
}
