using System.Security;
using System.Text.RegularExpressions;
using Cronos;
using MgrPlatform.PluginSdk.Testing;

namespace MgrPlatform.Modules.Schedules;

/// <summary>A cron expression in a time zone.</summary>
internal sealed partial class CronTiming : ScheduleTiming
{
    private const int DayOfMonth = 2;
    private const int DayOfWeek = 4;

    private readonly ZonedCron[] _expressions;

    private CronTiming(string rule, ZonedCron[] expressions) => (Rule, _expressions) = (rule, expressions);

    public override string Rule { get; }

    /// <exception cref="FormatException">The message describes the error.</exception>
    public static CronTiming Parse(string cron, string zone)
    {
        var fields = cron.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
        var text = string.Join(' ', fields);
        if (fields.Length != 5)
        {
            throw new FormatException($"the cron expression '{text}' must have 5 fields: minute, hour, day of month, month, day of week");
        }

        // If both days are restricted, crontab runs when either matches, and Cronos only when both do.
        string[] alternatives = IsRestricted(fields[DayOfMonth]) && IsRestricted(fields[DayOfWeek])
            ? [WithAny(fields, DayOfMonth), WithAny(fields, DayOfWeek)]
            : [text];
        var timing = new CronTiming($"cron {text} ({zone})", Array.ConvertAll(alternatives, one => ParseOne(one, text, FindZone(zone))));
        return timing.After(DateTimeOffset.UnixEpoch) is null
            ? throw new FormatException($"the cron expression '{text}' is never due")
            : timing;
    }

    public override DateTimeOffset? Next(DateTimeOffset cursor, DateTimeOffset notBefore) => After(notBefore > cursor ? notBefore : cursor);

    public override DateTimeOffset Latest(DateTimeOffset first, DateTimeOffset now)
    {
        // Looks back in growing steps, because a year of missed minutes would take too long to walk through.
        var latest = first;
        for (var back = TimeSpan.FromMinutes(1); back < now - first && latest == first; back *= 2)
        {
            latest = After(now - back) is { } recent && recent <= now ? recent : first;
        }

        while (After(latest) is { } next && next <= now)
        {
            latest = next;
        }

        return latest;
    }

    public override string ToString() => Rule;

    private DateTimeOffset? After(DateTimeOffset time) => _expressions.Min(expression => expression.Next(time));

    private static bool IsRestricted(string field) => field[0] is not ('*' or '?');

    private static string WithAny(string[] fields, int index) => string.Join(' ', fields.Select((field, at) => at == index ? "*" : field));

    private static ZonedCron ParseOne(string expression, string declared, TimeZoneInfo zone)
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

    private static TimeZoneInfo FindZone(string name)
    {
        var unknown = $"the time zone '{name}' is unknown; use a name such as Europe/Berlin, and install tzdata on the managers' hosts";
        try
        {
            return name == "UTC" ? TimeZoneInfo.Utc
                : ZoneName().IsMatch(name) ? TimeZoneInfo.FindSystemTimeZoneById(name)
                : throw new FormatException(unknown);
        }
        catch (Exception error) when (error is TimeZoneNotFoundException or InvalidTimeZoneException or SecurityException)
        {
            throw new FormatException(unknown, error);
        }
    }

    // The first capital also excludes 'localtime', which can differ between managers.
    [GeneratedRegex(@"^[A-Z][A-Za-z0-9_+/-]{0,63}\z")]
    private static partial Regex ZoneName();
}
