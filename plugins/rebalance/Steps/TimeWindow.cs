using System.Globalization;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Rebalance.Steps;

/// <summary>A daily period, which may span midnight.</summary>
internal sealed record TimeWindow(TimeOnly Start, TimeOnly End, TimeZoneInfo Zone)
{
    /// <returns>Null for an empty text.</returns>
    public static TimeWindow? Parse(string text)
    {
        var words = text.Split(' ', 2, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (words.Length == 0)
        {
            return null;
        }

        if (words[0].Split('-').Select(ParseTime).ToArray() is not [{ } start, { } end] || start == end)
        {
            throw Invalid("use two different times and an optional time zone, such as '22:00-06:00 Europe/Berlin'");
        }

        return TimeZoneInfo.TryFindSystemTimeZoneById(words.ElementAtOrDefault(1) ?? "UTC", out var zone)
            ? new TimeWindow(start, end, zone)
            : throw Invalid("this host does not know that time zone");

        CommandException Invalid(string advice) => new(ErrorCode.Invalid, $"the option mgr/rebalance/window is '{text}'; {advice}");
    }

    public bool Contains(DateTimeOffset time) => TimeOnly.FromDateTime(TimeZoneInfo.ConvertTime(time, Zone).DateTime).IsBetween(Start, End);

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Start:HH:mm}-{End:HH:mm} {Zone.Id}");

    private static TimeOnly? ParseTime(string text) =>
        TimeOnly.TryParseExact(text, "H:mm", CultureInfo.InvariantCulture, DateTimeStyles.None, out var time) ? time : null;
}
