using System.Globalization;
using System.Text.RegularExpressions;

namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>
/// The rule at the end of a zone's file, such as <c>EET-2EEST,M4.5.5/0,M10.5.4/24</c>. It applies after the listed changes. All values
/// are seconds.
/// </summary>
internal sealed partial record YearlyClockChanges(long Standard, long Daylight, YearlyClockChanges.Day Start, YearlyClockChanges.Day End)
{
    private const int Hour = 3600;

    /// <returns>Null if the zone's clocks no longer change.</returns>
    public static YearlyClockChanges? Parse(string rule)
    {
        if (Rule().Match(rule) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        // The rule counts offsets westward.
        var standard = -ParseTime(parts["standard"].Value);
        var daylight = parts["daylight"].Success ? -ParseTime(parts["daylight"].Value) : standard + Hour;
        return new YearlyClockChanges(standard, daylight, ParseDay(parts["start"].Value), ParseDay(parts["end"].Value));
    }

    public long OffsetAt(long time)
    {
        var year = DateTimeOffset.FromUnixTimeSeconds(time).Year;
        var (start, end) = (Start.WallTimeIn(year) - Standard, End.WallTimeIn(year) - Daylight);
        var isDaylight = start < end ? time >= start && time < end : time >= start || time < end;
        return isDaylight ? Daylight : Standard;
    }

    private static int[] ParseNumbers(string text, char separator) =>
        Array.ConvertAll(text.Split(separator), static number => int.Parse(number, CultureInfo.InvariantCulture));

    private static long ParseTime(string text) =>
        (text.StartsWith('-') ? -1 : 1) * ParseNumbers(text.TrimStart('-'), ':').Zip([Hour, 60, 1], Math.BigMul).Sum();

    private static Day ParseDay(string text)
    {
        var parts = text.Split('/');
        var date = ParseNumbers(parts[0], '.');
        return new Day(date[0], date[1], (DayOfWeek)date[2], parts is [_, var time] ? ParseTime(time) : 2 * Hour);
    }

    [GeneratedRegex(@"^(<.+?>|[A-Za-z]+)(?<standard>[-+\d:]+)(<.+?>|[A-Za-z]+)(?<daylight>[-+\d:]+)?,M(?<start>[^,]+),M(?<end>.+)$")]
    private static partial Regex Rule();

    /// <param name="Week">5 stands for the last week of the month.</param>
    /// <param name="Time">Since that day's midnight. It can be negative, or more than a day.</param>
    internal sealed record Day(int Month, int Week, DayOfWeek Weekday, long Time)
    {
        public long WallTimeIn(int year)
        {
            var first = new DateTimeOffset(year, Month, 1, 0, 0, 0, TimeSpan.Zero);
            var day = first.AddDays(((Weekday - first.DayOfWeek + 7) % 7) + (7 * (Week - 1)));
            return (day.Month == Month ? day : day.AddDays(-7)).ToUnixTimeSeconds() + Time;
        }
    }
}
