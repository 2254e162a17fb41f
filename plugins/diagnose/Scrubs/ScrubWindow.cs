namespace MgrPlatform.Plugins.Diagnose.Scrubs;

/// <summary>The hours and days in which an OSD starts scrubs. They are in its local time, which Ceph does not report.</summary>
internal sealed record ScrubWindow(ScrubOption BeginHour, ScrubOption EndHour, ScrubOption BeginDay, ScrubOption EndDay)
{
    public const double Day = 86400;

    public int Hours => Length(BeginHour, EndHour, 24);

    public int Days => Length(BeginDay, EndDay, 7);

    /// <summary>The share of the time in which it is open.</summary>
    public double Share => Hours * Days / (24.0 * 7);

    /// <summary>The seconds after which it repeats, or null if it is always open.</summary>
    public double? Period => (Hours, Days) switch
    {
        (24, 7) => null,
        (_, 7) => Day,
        _ => 7 * Day,
    };

    /// <summary>The options that narrow it.</summary>
    public IEnumerable<ScrubOption> Limits =>
        new[] { BeginHour, EndHour }.Where(_ => Hours < 24).Concat(new[] { BeginDay, EndDay }.Where(_ => Days < 7));

    public static ScrubWindow Of(ScrubOptions options, int osd) => new(
        options.Of(osd, "osd_scrub_begin_hour"), options.Of(osd, "osd_scrub_end_hour"),
        options.Of(osd, "osd_scrub_begin_week_day"), options.Of(osd, "osd_scrub_end_week_day"));

    /// <summary>The end is excluded, and equal values mean no limit.</summary>
    private static int Length(ScrubOption begin, ScrubOption end, int cycle) =>
        (int)(((end.Number - begin.Number) % cycle + cycle) % cycle) is > 0 and var length ? length : cycle;
}
