using System.Security;
using System.Text.RegularExpressions;
using Cronos;

namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>The times of a cron expression (plugin-sdk/protocol/cron-cases.json).</summary>
internal sealed partial class CronTimes
{
    private const int DayOfMonth = 2;
    private const int DayOfWeek = 4;

    private static readonly string[] FullRanges = ["0-59", "0-23", "1-31", "1-12", "0-6"];

    private readonly ZonedCron[] _expressions;

    /// <exception cref="FormatException">The expression or the time zone is not valid.</exception>
    public CronTimes(string cron, string? zone)
    {
        var fields = cron.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        Text = string.Join(' ', fields);
        if (fields.Length != 5)
        {
            throw new FormatException($"the cron expression '{Text}' must have 5 fields: minute, hour, day of month, month, day of week");
        }

        // If both days are restricted, crontab runs when either matches, and Cronos only when both do.
        string[] expanded = [.. fields.Select(ExpandStars)];
        string[] alternatives = IsRestricted(fields[DayOfMonth]) && IsRestricted(fields[DayOfWeek])
            ? [WithAny(expanded, DayOfMonth), WithAny(expanded, DayOfWeek)]
            : [string.Join(' ', expanded)];
        _expressions = Array.ConvertAll(alternatives, one => ParseOne(one, Text, FindZone(zone ?? "UTC")));
        if (Next(DateTimeOffset.UnixEpoch) is null)
        {
            throw new FormatException($"the cron expression '{Text}' is never due");
        }
    }

    /// <summary>The expression, with single spaces.</summary>
    public string Text { get; }

    public DateTimeOffset? Next(DateTimeOffset after) => _expressions.Min(expression => expression.Next(after));

    /// <summary>Unlike crontab, Cronos accepts no star in a list.</summary>
    private static string ExpandStars(string field, int index) => field.Split(',') is { Length: > 1 } parts
        ? string.Join(',', parts.Select(part => part is ['*' or '?'] or ['*' or '?', '/', ..] ? FullRanges[index] + part[1..] : part))
        : field;

    private static bool IsRestricted(string field) => field[0] is not ('*' or '?');

    private static string WithAny(string[] fields, int index) => string.Join(' ', fields.Select((field, at) => at == index ? "*" : field));

    private static ZonedCron ParseOne(string expression, string declared, ZoneOffsets zone)
    {
        try
        {
            return new ZonedCron(expression, zone);
        }
        catch (CronFormatException error)
        {
            throw new FormatException($"the cron expression '{declared}' is invalid: {error.Message}", error);
        }
        catch (MissingSeedException error)
        {
            throw new FormatException($"the cron expression '{declared}' has an H, which is not supported", error);
        }
    }

    private static ZoneOffsets FindZone(string name)
    {
        var unknown = $"the time zone '{name}' is unknown; use a name such as Europe/Berlin, and install tzdata on the managers' hosts";
        try
        {
            var zone = name == "UTC" ? TimeZoneInfo.Utc
                : ZoneName().IsMatch(name) ? TimeZoneInfo.FindSystemTimeZoneById(name)
                : throw new FormatException(unknown);

            // .NET's cache ignores case, so a wrong spelling would work only after another module had used the right one.
            var isMisspelled = zone.Id != name && zone.Id != "UTC" && zone.Id.Equals(name, StringComparison.OrdinalIgnoreCase);
            return isMisspelled ? throw new FormatException(unknown) : ZoneOffsets.Of(zone);
        }
        catch (Exception error) when (error is TimeZoneNotFoundException or InvalidTimeZoneException or SecurityException or IOException)
        {
            throw new FormatException(unknown, error);
        }
    }

    // The first capital also excludes 'localtime', which can differ between managers.
    [GeneratedRegex(@"^[A-Z][A-Za-z0-9_+/-]{0,63}\z")]
    private static partial Regex ZoneName();
}
