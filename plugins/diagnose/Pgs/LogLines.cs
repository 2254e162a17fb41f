using System.Globalization;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>An error that a scrub has found in one shard.</summary>
internal sealed record ShardError(string Pg, int Osd, string Text);

internal enum OsdEventKind
{
    Booted,
    Stopped,
    Crashed,
    NoHeartbeat,
    NoBeacon,

    /// <summary>The OSD has noticed that it was marked down, and asks to be marked up again.</summary>
    StillRunning,
}

internal sealed record OsdEvent(int Osd, OsdEventKind Kind, DateTimeOffset Time);

internal sealed record LogLine(string Message, DateTimeOffset Time);

/// <summary>What the cluster log reveals about OSDs and PGs.</summary>
internal static partial class LogLines
{
    private const int MaxLines = 1000;

    /// <summary>The oldest comes first. The log only adds evidence, so there are no lines if it is not available.</summary>
    public static Task<List<LogLine>> ReadAsync(ClusterData cluster) => ReadAsync(cluster, "cluster", "info");

    /// <summary>The errors of the daemons, without those that repeat a health check.</summary>
    public static async Task<List<LogLine>> ReadErrorsAsync(ClusterData cluster) =>
        (await ReadAsync(cluster, "cluster", "error")).FindAll(static line => !HealthPattern().IsMatch(line.Message));

    /// <summary>The commands that change something.</summary>
    public static Task<List<LogLine>> ReadAuditAsync(ClusterData cluster) => ReadAsync(cluster, "audit", "info");

    /// <summary>It reaches less far back, because the manager adds a line every two seconds.</summary>
    public static Task<List<LogLine>> ReadDebugAsync(ClusterData cluster) => ReadAsync(cluster, "cluster", "debug");

    /// <summary>In the order of their times. An OSD's own lines can reach the log after later ones of the monitors.</summary>
    public static async Task<ILookup<int, OsdEvent>> ReadOsdEventsAsync(ClusterData cluster) => (await ReadAsync(cluster))
        .Select(ParseOsdEvent)
        .OfType<OsdEvent>()
        .OrderBy(static entry => entry.Time)
        .ToLookup(static entry => entry.Osd);

    public static JsonObject Command(string channel, string level) =>
        new() { ["prefix"] = "log last", ["num"] = MaxLines, ["level"] = level, ["channel"] = channel };

    public static ShardError? ParseShardError(LogLine line) => ShardErrorPattern().Match(line.Message) is { Success: true } match
        ? new ShardError(match.Groups["pg"].Value, OsdOf(match), match.Groups["text"].Value)
        : null;

    public static OsdEvent? ParseOsdEvent(LogLine line)
    {
        if (OsdEventPattern().Match(line.Message) is not { Success: true } match)
        {
            return null;
        }

        var kind = match.Groups["event"].Value switch
        {
            "marked itself down" => OsdEventKind.Stopped,
            "connection refused" => OsdEventKind.Crashed,
            "reporters" => OsdEventKind.NoHeartbeat,
            "no beacon" => OsdEventKind.NoBeacon,
            "still running" => OsdEventKind.StillRunning,
            _ => OsdEventKind.Booted,
        };
        return new OsdEvent(OsdOf(match), kind, line.Time);
    }

    private static Task<List<LogLine>> ReadAsync(ClusterData cluster, string channel, string level) =>
        cluster.OnceAsync<List<LogLine>>($"{channel} log at {level}", async () =>
        {
            var lines = (await cluster.TryQueryAsync(CephTarget.Mon, Command(channel, level))).Items();
            return [.. lines.Select(static line => new LogLine(line.Text("message"), CephTime.Parse(line.Text("stamp")) ?? default))];
        });

    private static int OsdOf(Match match) => int.Parse(match.Groups["osd"].ValueSpan, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"^(?<pg>[0-9]+\.[0-9a-f]+)(s[0-9]+)? shard (?<osd>[0-9]{1,9})(\([0-9]+\))? .*? : (?<text>[^,]{1,200})")]
    private static partial Regex ShardErrorPattern();

    [GeneratedRegex(@"^(Health |overall HEALTH|\[(ERR|WRN)\] |\s)")]
    private static partial Regex HealthPattern();

    [GeneratedRegex(@"^(Monitor daemon marked )?osd\.(?<osd>[0-9]{1,9}) .*?"
        + "(?<event>marked itself down|connection refused|reporters|no beacon|still running|boot$)")]
    private static partial Regex OsdEventPattern();
}
