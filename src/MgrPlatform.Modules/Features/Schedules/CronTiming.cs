namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>A cron expression in a time zone.</summary>
internal sealed class CronTiming : ScheduleTiming
{
    private static readonly TimeSpan MaxClockStep = TimeSpan.FromHours(1);

    private readonly CronTimes _times;

    private CronTiming(CronTimes times, string zone) => (Rule, _times) = ($"cron {times.Text} ({zone})", times);

    public override string Rule { get; }

    /// <exception cref="FormatException">The message describes the error.</exception>
    public static CronTiming Parse(string cron, string zone) => new(new CronTimes(cron, zone), zone);

    /// <summary>A daily run is not repeated after a clock correction, and a run that is due every minute continues.</summary>
    public override TimeSpan ToleratedClockStep(DateTimeOffset handled) =>
        After(handled) - handled is { } gap && gap < MaxClockStep ? gap : MaxClockStep;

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

    private DateTimeOffset? After(DateTimeOffset time) => _times.Next(time);
}
