namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>When a schedule is due. A cursor is the time up to which its occurrences have been handled.</summary>
internal abstract class ScheduleTiming
{
    /// <summary>Stored with the cursor. When it changes, occurrences before the change do not count as missed.</summary>
    public abstract string Rule { get; }

    /// <summary>How far the clock may go back behind a handled time before the schedule counts from the new time.</summary>
    public abstract TimeSpan ToleratedClockStep(DateTimeOffset handled);

    /// <summary>Whether the clock was set back so far that waiting for <paramref name="handled"/> would stall the schedule.</summary>
    public bool IsTooFarAhead(DateTimeOffset handled, DateTimeOffset now) => handled > now && handled - now > ToleratedClockStep(handled);

    /// <summary>The first occurrence after both times, or null when there is none.</summary>
    public abstract DateTimeOffset? Next(DateTimeOffset cursor, DateTimeOffset notBefore);

    /// <summary>The last occurrence that is not after <paramref name="now"/>.</summary>
    /// <param name="first">An occurrence that is not after <paramref name="now"/>.</param>
    public abstract DateTimeOffset Latest(DateTimeOffset first, DateTimeOffset now);
}
