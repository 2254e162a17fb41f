namespace MgrPlatform.Plugins.Diagnose;

/// <summary>The parts from which findings build their sentences and commands.</summary>
internal static class Wording
{
    private const int MaxNames = 6;

    /// <summary>Such as "1 PG" or "2 PGs".</summary>
    public static string Count(long number, string noun) => number == 1 ? $"1 {noun}" : $"{number:N0} {noun}s";

    /// <summary>Such as "a, b and c". A long list ends with the number of the other names.</summary>
    public static string List(IEnumerable<object> names)
    {
        var all = names.Select(static name => $"{name}").ToList();
        return all.Count switch
        {
            0 or 1 => string.Concat(all),
            <= MaxNames => $"{string.Join(", ", all[..^1])} and {all[^1]}",
            _ => $"{string.Join(", ", all[..(MaxNames - 1)])} and {all.Count - MaxNames + 1:N0} more",
        };
    }

    /// <summary>Such as "pool a" or "pools a and b".</summary>
    public static string Named(string noun, IEnumerable<string> names) =>
        names.ToList() is var all && all.Count == 1 ? $"{noun} {all[0]}" : $"{noun}s {List(all)}";

    public static string Is(long count) => count == 1 ? "is" : "are";

    public static string Has(int count) => count == 1 ? "has" : "have";

    /// <summary>Unlike <see cref="Osds"/>, it names every OSD, for scripts.</summary>
    public static string OsdSubject(IEnumerable<int> ids) => string.Join(',', ids.Order().Select(static id => $"osd.{id}"));

    /// <summary>Null if there is no command.</summary>
    public static string? Chain(IEnumerable<string> commands) => string.Join(" && ", commands) is { Length: > 0 } line ? line : null;

    public static string Osds(IEnumerable<int> ids) => List(ids.Order().Select(static id => $"osd.{id}"));

    public static string Duration(TimeSpan time) => time.TotalSeconds switch
    {
        < 120 => Count((long)time.TotalSeconds, "second"),
        < 2 * 3600 => Count((long)Math.Round(time.TotalMinutes), "minute"),
        < 48 * 3600 => Count((long)Math.Round(time.TotalHours), "hour"),
        _ => Count((long)Math.Round(time.TotalDays), "day"),
    };

    /// <summary>All advice to wait is worded here, so that it has an end.</summary>
    public static string Wait(TimeSpan limit, string condition, string action) =>
        $"Wait up to {Duration(limit)}. If {condition} by then, {action}.";

    /// <summary>The clock of a daemon can be ahead.</summary>
    public static string Ago(DateTimeOffset time, DateTimeOffset now) => $"{Duration(now > time ? now - time : TimeSpan.Zero)} ago";

    /// <summary>A command line of Ceph's CLI. The arguments are quoted for a shell, because names can contain anything.</summary>
    public static string Ceph(string prefix, params IEnumerable<object> arguments) =>
        string.Join(' ', arguments.Select(static argument => Quote($"{argument}")).Prepend($"ceph {prefix}"));

    public static string Quote(string word) =>
        word.Length > 0 && word.All(static letter => char.IsAsciiLetterOrDigit(letter) || "-_.=/:,+@".Contains(letter))
            ? word
            : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
}
