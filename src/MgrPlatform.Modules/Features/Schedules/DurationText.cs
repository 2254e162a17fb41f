namespace MgrPlatform.Modules.Features.Schedules;

/// <summary>The syntax of a schedule's interval, for the tools of module authors.</summary>
public static class DurationText
{
    /// <inheritdoc cref="IntervalTiming.ParseSeconds"/>
    public static double? ParseSeconds(string text) => IntervalTiming.ParseSeconds(text);
}
