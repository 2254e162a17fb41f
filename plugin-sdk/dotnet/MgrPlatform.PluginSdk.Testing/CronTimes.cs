namespace MgrPlatform.PluginSdk.Testing;

/// <summary>The times of a cron expression, by the manager's rules (plugin-sdk/protocol/cron-cases.json).</summary>
internal sealed class CronTimes
{
    private readonly ZonedCron[] _expressions;

    /// <exception cref="FormatException">The expression or the time zone is not valid.</exception>
    public CronTimes(string cron, string? zone)
    {
        if (cron.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries) is not [var minute, var hour, var day, var month, var weekday])
        {
            throw new FormatException($"the cron expression '{cron}' must have five fields");
        }

        // In a crontab, a day matches if either of its two restricted fields does. Cronos requires both.
        string[] forms = day[0] is '*' or '?' || weekday[0] is '*' or '?'
            ? [$"{minute} {hour} {day} {month} {weekday}"]
            : [$"{minute} {hour} {day} {month} *", $"{minute} {hour} * {month} {weekday}"];
        var timeZone = zone is null or "UTC" ? TimeZoneInfo.Utc
            : TimeZoneInfo.TryFindSystemTimeZoneById(zone, out var found) ? found
            : throw new FormatException($"unknown time zone '{zone}'");
        _expressions = [.. forms.Select(form => new ZonedCron(form, timeZone))];
        if (Next(DateTimeOffset.UnixEpoch) is null)
        {
            throw new FormatException($"the cron expression '{cron}' is never due");
        }
    }

    public DateTimeOffset? Next(DateTimeOffset after) => _expressions.Min(expression => expression.Next(after));
}
