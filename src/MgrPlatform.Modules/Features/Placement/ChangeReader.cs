using System.Globalization;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Modules.Features.Placement;

/// <summary>Reads hypothetical map changes. It is strict, because an ignored mistake would look like "nothing moves".</summary>
internal static class ChangeReader
{
    private const int MaxNewOsds = 4096;
    private const int MaxCrushCommands = 256;

    private static readonly string[] CrushVerbs = ["move", "reweight", "set-device-class", "rm-device-class"];

    public static OsdMapDraft Draft(JsonElement parameters)
    {
        var draft = Section(parameters, "draft", "get_placement");
        return new OsdMapDraft
        {
            Weights = Weights(draft, "weights"),
            CompatWeights = Weights(draft, "compat_weights"),
            UpmapItems = UpmapItems(draft),
        };
    }

    public static MapChange Change(JsonElement parameters)
    {
        var change = Section(parameters, "change", "get_what_if");
        var reweights = Weights(change, "reweights");
        if (reweights.Values.Any(static weight => weight is < 0 or > 1))
        {
            throw new ModuleCallException(-Errno.Invalid, "'reweights' must be from 0 to 1");
        }

        var mapped = Read(change, "mapped", "map each PG to a list of OSD ids", static pgs => Map(pgs, Shards)) ?? [];
        var crushForm = $"be a list of up to {MaxCrushCommands} commands that start with one of {string.Join(", ", CrushVerbs)}";
        var acting = Read(change, "acting", "map each PG to a list of OSD ids", static pgs => Map(pgs, Shards)) ?? [];
        return new MapChange
        {
            Crush = Read(change, "crush", crushForm, CrushCommands) ?? [],
            Out = Read(change, "out", "be a list of OSD ids", Osds) ?? [],
            Reweights = reweights,
            Rules = Read(change, "rules", "map pool names to rule names", static rules => Map(rules, Name)) ?? [],
            Mapped = [.. mapped.Select(static pg => (pg.Key, pg.Value))],
            Acting = [.. acting.Select(static pg => (pg.Key, pg.Value))],
        };
    }

    public static AssessmentRequest Assessment(JsonElement parameters)
    {
        var change = Section(parameters, "change", "get_assessment");
        var (script, prefix) = (Read(change, "script", "be a string", Name) ?? "", Read(change, "prefix", "be a string", Name));
        var arguments = Read(change, "arguments", "map names to lists of strings", static given => Map(given, Names)) ?? [];
        if (prefix is null ? arguments.Count > 0 : script.Length > 0)
        {
            throw new ModuleCallException(-Errno.Invalid, "give either 'script', or 'prefix' with its 'arguments'");
        }

        return new AssessmentRequest(script)
        {
            Command = prefix is null ? null : new AssessedCommand(prefix, arguments),
            Input = Read(change, "input", "be base64", static input => input.GetBytesFromBase64()),
            Host = Read(change, "host", "be a string", Name),
            Variables = Read(change, "variables", "map names to strings", static variables => Map(variables, Name)) ?? [],
            HasRootPrompts = change.GetValueOrDefault("prompts").ValueKind == JsonValueKind.True,
            UpmapItems = UpmapItems(change),
            NewOsds = Read(change, "new_osds", $"be a list of up to {MaxNewOsds} new OSDs", NewOsds) ?? [],
            Rebuilds = parameters.TryGetProperty("rebuilds", out var rebuilds) && rebuilds.ValueKind == JsonValueKind.True,
            ListsOsds = parameters.TryGetProperty("osd_usage", out var usage) && usage.ValueKind == JsonValueKind.True,
        };
    }

    public static FixRequest[] Fixes(JsonElement parameters) =>
        parameters.TryGetProperty("fixes", out var fixes) && fixes.ValueKind == JsonValueKind.Array
            ? [.. fixes.EnumerateArray().Select(OneFix)]
            : throw new ModuleCallException(-Errno.Invalid, "'fixes' must be a list");

    private static FixRequest OneFix(JsonElement json)
    {
        var fix = Members(json, "fix", "get_fix_reviews.params.fixes");
        var change = new AssessmentRequest(Read(fix, "script", "be a string", Name) ?? "")
        {
            UpmapItems = Read(fix, "upmaps", "map each PG to an even number of OSD ids", static pgs => Map(pgs, FlatPairs)) ?? [],
            Rebuilds = IsSet("rebuilds"),
        };
        var kind = Read(fix, "kind", "be a string", Name) ?? "";
        return new FixRequest(change, kind, IsSet("moves_data"), IsSet("restores_io"), IsSet("is_paced"));

        bool IsSet(string name) => fix.GetValueOrDefault(name).ValueKind == JsonValueKind.True;
    }

    private static IReadOnlyList<(int From, int To)> FlatPairs(JsonElement osds) =>
        [.. Osds(osds).Chunk(2).Select(static pair => (pair[0], pair[1]))];

    private static string[] CrushCommands(JsonElement list)
    {
        var commands = Names(list);
        var areKnown = Array.TrueForAll(commands, static command => CrushVerbs.Contains(command.Split(' ')[0]));
        return areKnown && commands.Length <= MaxCrushCommands ? commands : throw new FormatException();
    }

    private static NewOsd[] NewOsds(JsonElement osds) =>
        osds.GetArrayLength() <= MaxNewOsds ? [.. osds.EnumerateArray().Select(OneNewOsd)] : throw new FormatException();

    private static NewOsd OneNewOsd(JsonElement json)
    {
        var osd = new NewOsd(
            json.GetProperty("size").GetInt64(),
            json.TryGetProperty("fixed", out var overhead) ? overhead.GetInt64() : 0,
            json.GetProperty("crush_weight").GetDouble(),
            json.TryGetProperty("device_class", out var name) ? name.GetString() : null,
            Map(json.GetProperty("location"), Name));
        return osd.Fixed >= 0 && osd.Size > osd.Fixed ? osd : throw new FormatException();
    }

    private static OrderedDictionary<string, JsonElement> Section(JsonElement parameters, string name, string method)
    {
        parameters.TryGetProperty(name, out var section);
        return Members(section, name, $"{method}.params.{name}");
    }

    private static OrderedDictionary<string, JsonElement> Members(JsonElement section, string name, string path)
    {
        var known = MessageShape.Find(path)!.Names;
        var members = Convert(section, name, "be an object", static given => Map(given, static value => value)) ?? [];
        return members.Keys.Except(known).FirstOrDefault() is { } unknown
            ? throw new ModuleCallException(-Errno.Invalid, $"'{name}' has no member '{unknown}'; use {string.Join(", ", known)}")
            : members;
    }

    private static Dictionary<int, double> Weights(OrderedDictionary<string, JsonElement> section, string name) =>
        Read(section, name, "map OSD ids to weights", static weights => weights.EnumerateObject().ToDictionary(
            static osd => int.Parse(osd.Name, NumberStyles.None, CultureInfo.InvariantCulture), static osd => osd.Value.GetDouble())) ?? [];

    private static OrderedDictionary<string, IReadOnlyList<(int From, int To)>> UpmapItems(OrderedDictionary<string, JsonElement> given) =>
        Read(given, "upmap_items", "map each PG to pairs of OSD ids", static items => Map(items, Pairs)) ?? [];

    private static IReadOnlyList<(int From, int To)> Pairs(JsonElement pairs) =>
        [.. pairs.EnumerateArray().Select(static pair => (pair[0].GetInt32(), pair[1].GetInt32()))];

    private static int[] Osds(JsonElement osds) => [.. osds.EnumerateArray().Select(static osd => osd.GetInt32())];

    private static int?[] Shards(JsonElement osds) =>
        [.. osds.EnumerateArray().Select(static osd => osd.ValueKind == JsonValueKind.Null ? (int?)null : osd.GetInt32())];

    private static string[] Names(JsonElement list) => [.. list.EnumerateArray().Select(Name)];

    private static string Name(JsonElement name) => name.GetString() ?? throw new FormatException();

    private static OrderedDictionary<string, T> Map<T>(JsonElement members, Func<JsonElement, T> read) =>
        new(members.EnumerateObject().Select(member => KeyValuePair.Create(member.Name, read(member.Value))));

    private static T? Read<T>(OrderedDictionary<string, JsonElement> section, string name, string expected, Func<JsonElement, T> read)
        where T : class => Convert(section.GetValueOrDefault(name), name, expected, read);

    private static T? Convert<T>(JsonElement value, string name, string expected, Func<JsonElement, T> read)
        where T : class
    {
        try
        {
            return value.ValueKind is JsonValueKind.Undefined or JsonValueKind.Null ? null : read(value);
        }
        catch (Exception error) when (
            error is InvalidOperationException or FormatException or OverflowException or IndexOutOfRangeException or ArgumentException
                or KeyNotFoundException)
        {
            throw new ModuleCallException(-Errno.Invalid, $"'{name}' must {expected}");
        }
    }
}
