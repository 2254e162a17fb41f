using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Settings;

namespace MgrPlatform.DevHost.Replay;

/// <summary>Decides when two commands are the same, for a recording and for its replay.</summary>
public static class CommandKey
{
    /// <summary>The order of the arguments does not matter.</summary>
    public static string Of(string daemon, JsonObject command) => string.Join('\0', ArgumentsOf(command).Prepend(daemon));

    /// <returns>See <see cref="Snapshots.RecordedReply.Daemon"/>.</returns>
    public static string DaemonOf(OutgoingCommand command) => command.Target switch
    {
        ("mgr", _) or ("mon", "") => "",
        ("mds", var id) => $"mds.{FindMdsName(command, id) ?? id}",
        var (type, id) => $"{type}.{id}",
    };

    /// <summary>Each argument and the prefix, as <c>name=value</c>.</summary>
    internal static IEnumerable<string> ArgumentsOf(JsonObject command) => command
        .Where(static argument => argument.Value is not null)
        .Select(static argument => $"{argument.Key}={TextOf(argument.Value)}")
        .Order(StringComparer.Ordinal);

    /// <summary>Types are ignored, because the host converts an argument only if the target has a signature for it.</summary>
    private static string TextOf(JsonNode? value) => value switch
    {
        JsonArray list => string.Join('\n', list.Select(TextOf)),
        _ when value?.GetValueKind() == JsonValueKind.Number
            && decimal.TryParse($"{value}", NumberStyles.Float, CultureInfo.InvariantCulture, out var number) =>
            number.ToString("G29", CultureInfo.InvariantCulture),
        _ => $"{value}",
    };

    /// <summary>An MDS has another GID in a replica, but the same name.</summary>
    private static string? FindMdsName(OutgoingCommand command, string gid)
    {
        if (!gid.All(char.IsAsciiDigit) || command.FindDocument("fs_map") is not { } document
            || JsonNode.Parse(document.Json.Span) is not JsonObject map)
        {
            return null;
        }

        var ranked = (map["filesystems"] as JsonArray ?? []).Select(filesystem => filesystem?["mdsmap"]?["info"]?[$"gid_{gid}"]);
        return ranked.Concat(map["standbys"] as JsonArray ?? []).FirstOrDefault(mds => $"{mds?["gid"]}" == gid)?["name"]?.ToString();
    }
}
