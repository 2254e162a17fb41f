using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd.Texts;

/// <summary>Formats a duration as Ceph's status output does, as a whole number of one unit.</summary>
internal static class CephAge
{
    private const long Minute = 60;
    private const long Hour = 60 * Minute;
    private const long Day = 24 * Hour;
    private const long Week = 7 * Day;
    private const long Month = 30 * Day;
    private const long Year = 365 * Day;

    /// <summary>Returns text such as <c>83s</c>, <c>5m</c>, <c>3h</c>, <c>2d</c> or <c>4w</c>.</summary>
    public static string Of(TimeSpan age)
    {
        var seconds = (long)Math.Max(0, age.TotalSeconds);
        return seconds switch
        {
            < 120 => $"{seconds}s",
            < 120 * Minute => $"{seconds / Minute}m",
            < 48 * Hour => $"{seconds / Hour}h",
            < 14 * Day => $"{seconds / Day}d",
            < 12 * Week => $"{seconds / Week}w",
            < 24 * Month => $"{seconds / Month}M",
            _ => $"{seconds / Year}y",
        };
    }

    public static string Since(UTime time, UTime now) => Of(now.ToDateTimeOffset() - time.ToDateTimeOffset());
}
