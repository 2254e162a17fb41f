using System.Globalization;
using System.Text.RegularExpressions;

namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>A fixed rate, counted from the previous due time, so that late runs do not add up to a drift.</summary>
internal sealed partial class IntervalTiming(TimeSpan interval) : ScheduleTiming
{
    public const string Expected = "a time from 1s to 3650d, such as 30s, 5m or 1h30m";

    private const double MaxSeconds = 3650 * 86400;
    private const int MaxTextLength = 64;

    /// <summary>Empty: a changed interval is counted from the last run.</summary>
    public override string Rule => "";

    /// <returns>Null when the length is out of range.</returns>
    public static IntervalTiming? FromSeconds(double? seconds) =>
        seconds is >= 1 and <= MaxSeconds ? new IntervalTiming(TimeSpan.FromMilliseconds(Math.Round(seconds.Value * 1000))) : null;

    /// <summary>Reads <c>90</c>, <c>5m</c> or <c>1h 30m</c>.</summary>
    /// <returns>Null when the text is not a time.</returns>
    public static double? ParseSeconds(string text)
    {
        var compact = text.Replace(" ", "", StringComparison.Ordinal);
        var withUnit = compact.Length > 0 && char.IsAsciiDigit(compact[^1]) && !compact.Any(char.IsLetter) ? compact + "s" : compact;
        if (withUnit.Length > MaxTextLength || Parts().Match(withUnit) is not { Success: true } parts)
        {
            return null;
        }

        return parts.Groups["number"].Captures.Zip(parts.Groups["unit"].Captures)
            .Sum(static part => double.Parse(part.First.Value, CultureInfo.InvariantCulture) * SecondsOf(part.Second.Value));
    }

    /// <summary>Only what the clocks of two managers differ by, so the next run stays about one interval away.</summary>
    public override TimeSpan ToleratedClockStep(DateTimeOffset handled) => TimeSpan.FromSeconds(1);

    public override DateTimeOffset? Next(DateTimeOffset cursor, DateTimeOffset notBefore) =>
        (notBefore > cursor ? Latest(cursor, notBefore) : cursor) + interval;

    public override DateTimeOffset Latest(DateTimeOffset first, DateTimeOffset now) =>
        now.AddTicks(-((now - first).Ticks % interval.Ticks));

    /// <summary>Exact, such as <c>every 1h30m</c>.</summary>
    public override string ToString()
    {
        (int Count, string Unit)[] parts =
            [(interval.Days, "d"), (interval.Hours, "h"), (interval.Minutes, "m"), (interval.Seconds, "s"), (interval.Milliseconds, "ms")];
        return "every " + string.Concat(parts.Where(static part => part.Count > 0).Select(static part => $"{part.Count}{part.Unit}"));
    }

    private static double SecondsOf(string unit) => unit switch
    {
        "ms" => 0.001,
        "s" => 1,
        "m" => 60,
        "h" => 3600,
        "d" => 86400,
        _ => 7 * 86400,
    };

    [GeneratedRegex(@"^(?:(?<number>[0-9]+(?:\.[0-9]+)?)(?<unit>ms|[smhdw]))+\z")]
    private static partial Regex Parts();
}
