using Cronos;

namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>
/// A five-field cron expression in a time zone. Cronos only matches wall clock times here. Its own
/// handling of clock changes relies on <see cref="TimeZoneInfo.IsAmbiguousTime(DateTime)"/> and
/// <see cref="TimeZoneInfo.IsInvalidTime"/>, which are wrong where daylight saving is negative, as in Europe/Dublin.
/// </summary>
/// <param name="cron">Its fields are separated by single spaces.</param>
internal sealed class ZonedCron(string cron, ZoneOffsets zone)
{
    /// <summary>In seconds, like all times here. No zone changes its clocks twice within a day, or by more than a day.</summary>
    private const long Day = 86400;

    private readonly CronExpression _expression = CronExpression.Parse(cron);
    private readonly bool _runsInBothPasses = cron.Split(' ').Take(2).Any(static part => part.Any("*?-/".Contains));

    /// <returns>A time later than <paramref name="after"/>, or null if the expression is never due again.</returns>
    public DateTimeOffset? Next(DateTimeOffset after)
    {
        var cursor = after.ToUnixTimeSeconds();
        var offset = zone.At(cursor);
        while (NextWallTime(cursor + offset) is { } wallTime)
        {
            var due = wallTime - offset;
            var end = Math.Min(due, cursor + Day);
            if (zone.At(end) != offset)
            {
                var change = FindChange(cursor, end, offset);
                (cursor, offset) = (change - 1, zone.At(change));
                if (wallTime < change + offset)
                {
                    return DateTimeOffset.FromUnixTimeSeconds(change); // The clocks skip this wall time.
                }
            }
            else if (due == end && (_runsInBothPasses || !IsSecondPass(due)))
            {
                return DateTimeOffset.FromUnixTimeSeconds(due);
            }
            else
            {
                cursor = Math.Max(end, due - (2 * Day)); // An earlier change cannot skip or repeat this wall time.
                offset = zone.At(cursor);
            }
        }

        return null;
    }

    private long? NextWallTime(long after)
    {
        var next = _expression.GetNextOccurrence(DateTimeOffset.FromUnixTimeSeconds(after), TimeZoneInfo.Utc)?.ToUnixTimeSeconds();
        return next <= after ? throw new InvalidOperationException($"the cron expression '{cron}' does not advance") : next;
    }

    /// <summary>The first second after <paramref name="start"/> that has another offset.</summary>
    private long FindChange(long start, long end, long offset)
    {
        while (end - start > 1)
        {
            var middle = start + ((end - start) / 2);
            (start, end) = zone.At(middle) == offset ? (middle, end) : (start, middle);
        }

        return end;
    }

    private bool IsSecondPass(long time)
    {
        var earlierOffset = zone.At(time - Day);
        var setBack = earlierOffset - zone.At(time);
        return setBack > 0 && zone.At(time - setBack) == earlierOffset;
    }
}
