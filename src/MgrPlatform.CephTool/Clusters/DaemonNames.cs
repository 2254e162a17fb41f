using System.Text.Json;

namespace MgrPlatform.CephTool.Clusters;

/// <summary>Extracts the IDs of a cluster's daemons from the JSON output of monitor commands.</summary>
internal static class DaemonNames
{
    /// <param name="json">
    /// The output of <c>mon dump</c>, <c>osd ls</c>, <c>fs dump</c> or <c>mgr dump</c>, depending on the type.
    /// </param>
    public static IEnumerable<string> Of(string type, JsonElement json) => type switch
    {
        "mon" => json.GetProperty("mons").EnumerateArray().Select(Name),
        "osd" => json.EnumerateArray().Select(static id => id.ToString()),
        "mgr" => [json.GetProperty("active_name").GetString()!], // Standby managers do not accept commands.
        _ => json.GetProperty("standbys").EnumerateArray().Concat(
            json.GetProperty("filesystems").EnumerateArray().SelectMany(static filesystem =>
                filesystem.GetProperty("mdsmap").GetProperty("info").EnumerateObject().Select(static rank => rank.Value))).Select(Name),
    };

    private static string Name(JsonElement daemon) => daemon.GetProperty("name").GetString()!;
}
