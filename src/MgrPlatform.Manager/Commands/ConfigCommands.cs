using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Manager.State;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Manager.Commands;

/// <summary><c>ceph config show</c>: a daemon's running configuration and the source of each value.</summary>
internal static class ConfigCommands
{
    private static readonly string[] Levels = ["default", "mon", "file", "env", "cmdline", "override", "final"];

    public static BuiltInReply Show(CommandCall call, BuiltInContext context)
    {
        var who = call.Arguments.Find("who") ?? "";
        var dot = who.IndexOf('.', StringComparison.Ordinal);
        if (dot <= 0)
        {
            return BuiltInReply.Refuse(Errno.Invalid, "invalid daemon name: use <type>.<id>");
        }

        if (context.OptionsOf(who[..dot], who[(dot + 1)..]) is not { } options)
        {
            return BuiltInReply.Refuse(Errno.NotFound, $"no config state for daemon {who}");
        }

        if (options is { Config: null, Defaults.Count: 0 } && call.Arguments.Find("key") != "fsid")
        {
            return who[..dot] == "mon"
                ? new BuiltInReply(
                    CommandResult.Failure(Errno.NotFound, $"cannot get the options of {who}; run 'ceph tell {who} config diff' instead"),
                    [new BuiltInEffect.FetchMonitorOptions(who[(dot + 1)..])])
                : BuiltInReply.Refuse(Errno.NotFound, $"{who} does not report its configuration to the manager");
        }

        if (call.Prefix == "config show" && call.Arguments.Find("key") is { } key)
        {
            return One(context, options, key);
        }

        if (options.Defaults.Count == 0)
        {
            return BuiltInReply.Text("");
        }

        var settings = call.Prefix == "config show" ? Set(options) : All(options);
        return call.WantsJson
            ? BuiltInReply.Coded(0, call.Json(json => Write(json, options, settings)), "")
            : BuiltInReply.Text(Table(options, settings).WriteTo);
    }

    /// <summary>The name of the source of values at this level.</summary>
    public static string NameOf(int level) => level >= 0 && level < Levels.Length ? Levels[level] : "???";

    private static BuiltInReply One(BuiltInContext context, DaemonOptions options, string key)
    {
        if (key == "fsid")
        {
            return BuiltInReply.Text($"{context.Map.OsdMap.Client.Fsid}\n");
        }

        var value = options.Config?.Values.TryGetValue(key, out var levels) == true && levels.Count > 0
            ? Top(levels).Value
            : options.Defaults.GetValueOrDefault(key);
        return value is null ? BuiltInReply.Refuse(Errno.NotFound, "") : BuiltInReply.Text(value + "\n");
    }

    private static IEnumerable<(string Name, IReadOnlyList<KeyValuePair<int, string>> Levels)> Set(DaemonOptions options) =>
        (options.Config?.Values.AsEnumerable() ?? [])
            .Where(static option => option.Value.Count > 0)
            .OrderBy(static option => option.Key, StringComparer.Ordinal)
            .Select(static option => (option.Key, Ordered(option.Value)));

    private static IEnumerable<(string Name, IReadOnlyList<KeyValuePair<int, string>> Levels)> All(DaemonOptions options)
    {
        foreach (var (name, value) in options.Defaults.OrderBy(static option => option.Key, StringComparer.Ordinal))
        {
            yield return options.Config?.Values.TryGetValue(name, out var levels) == true && levels.Count > 0
                ? (name, Ordered(levels))
                : (name, [KeyValuePair.Create(0, value)]);
        }
    }

    private static IReadOnlyList<KeyValuePair<int, string>> Ordered(OrderedDictionary<int, string> levels) =>
        [.. levels.OrderBy(static level => level.Key)];

    private static KeyValuePair<int, string> Top(OrderedDictionary<int, string> levels) => levels.MaxBy(static level => level.Key);

    private static void Write(
        Utf8JsonWriter json, DaemonOptions options, IEnumerable<(string Name, IReadOnlyList<KeyValuePair<int, string>> Levels)> settings)
    {
        json.WriteStartArray();
        foreach (var (name, levels) in settings)
        {
            json.WriteStartObject();
            json.WriteString("name", name);
            json.WriteString("value", levels[^1].Value);
            json.WriteString("source", NameOf(levels[^1].Key));
            if (levels.Count > 1)
            {
                json.WriteStartArray("overrides");
                foreach (var (level, value) in levels.SkipLast(1))
                {
                    json.WriteStartObject();
                    json.WriteString("source", NameOf(level));
                    json.WriteString("value", value);
                    json.WriteEndObject();
                }

                json.WriteEndArray();
            }

            if (IsIgnored(options, name))
            {
                json.WriteString("ignores", "mon");
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static TextTable Table(
        DaemonOptions options, IEnumerable<(string Name, IReadOnlyList<KeyValuePair<int, string>> Levels)> settings)
    {
        var table = new TextTable(("NAME", false), ("VALUE", false), ("SOURCE", false), ("OVERRIDES", false), ("IGNORES", false));
        foreach (var (name, levels) in settings)
        {
            var (top, value) = levels[^1];
            var overrides = levels.SkipLast(1).Reverse()
                .Select(level => level.Value == value ? $"({NameOf(level.Key)}[{level.Value}])" : $"{NameOf(level.Key)}[{level.Value}]");
            table.Add(name, value, NameOf(top), string.Join(',', overrides), IsIgnored(options, name) ? "mon" : "");
        }

        return table;
    }

    private static bool IsIgnored(DaemonOptions options, string name) => options.Config?.Ignored.ContainsKey(name) == true;
}
