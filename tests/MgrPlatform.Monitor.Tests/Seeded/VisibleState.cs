using System.Text;
using System.Text.Json;
using System.Text.RegularExpressions;

namespace MgrPlatform.Monitor.Tests.Seeded;

/// <summary>The state that the monitors' dump commands show, with one line for each value.</summary>
internal static partial class VisibleState
{
    private static readonly string[] Dumps =
    [
        "osd dump", "osd crush dump", "osd crush class ls", "fs dump", "auth ls", "config dump", "config-key dump", "mgr dump", "mon dump",
        "health",
    ];

    public static List<string> Read(SeededSession admin)
    {
        // Only this command shows the expiry of a blocklist entry that was renewed.
        var blocklist = Encoding.UTF8.GetString(admin.Run("osd blocklist ls").Span);
        List<string> lines = [$"blocklist={MinutesAndSeconds().Replace(blocklist, "")}"];
        foreach (var command in Dumps)
        {
            using var dump = JsonDocument.Parse(admin.Run(command));

            // The rest of these two depends on the number of monitors.
            var part = command switch
            {
                "mon dump" => dump.RootElement.GetProperty("mons")[0],
                "health" => dump.RootElement.GetProperty("mutes"),
                _ => dump.RootElement,
            };
            Flatten(command, part, lines);
        }

        return lines;
    }

    private static void Flatten(string path, JsonElement value, List<string> lines)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object:
                foreach (var member in value.EnumerateObject().Where(static member => !DependsOnTiming().IsMatch(member.Name)))
                {
                    Flatten($"{path}.{member.Name}", member.Value, lines);
                }

                break;
            case JsonValueKind.Array:
                foreach (var (index, item) in value.EnumerateArray().Index())
                {
                    Flatten($"{path}[{index}]", item, lines);
                }

                break;
            default:
                lines.Add($"{path}={MinutesAndSeconds().Replace(value.ToString(), "")}");
                break;
        }
    }

    // Epochs, the changes of the last epoch, first expiry times, random keys, and addresses, which contain a session's number.
    [GeneratedRegex("epoch|^last_|^up_(from|thru)$|^down_|^lost_at$|^crush_version$|^new_|^config-history/|blocklist$|^key$|_addrs?$")]
    private static partial Regex DependsOnTiming();

    // A history takes less than an hour, so the hour of a timestamp is the same in every replay.
    [GeneratedRegex(@":\d\d:\d\d[.:]\d+")]
    private static partial Regex MinutesAndSeconds();
}
