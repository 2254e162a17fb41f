using System.Globalization;
using System.Numerics;
using System.Text.RegularExpressions;
using MgrPlatform.Snapshots.Reports;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Snapshots.Dumps;

/// <summary>Reads a PG's <c>scrub_schedule</c>. It is the inverse of <see cref="PgStat.DescribeScrub"/>.</summary>
internal static partial class ScrubScheduleText
{
    public static PgStat Apply(string text, PgStat pg)
    {
        var status = text.Split(' ') switch
        {
            ["no", "scrub", ..] => ScrubStatus.NotQueued,
            ["queued", ..] => ScrubStatus.Queued,
            ["Blocked!", ..] => ScrubStatus.Blocked,
            ["Reserving.", ..] or [.., "scrubbing", "for", _] => ScrubStatus.Active,
            [.., "scheduled", "@", _] => ScrubStatus.Scheduled,
            _ => ScrubStatus.Unknown,
        };
        var progress = Progress().Match(text).Groups;
        return pg with
        {
            StructVersion = PgStat.TentacleVersion,
            Schedule = new ScrubSchedule(
                ScheduledAt: status == ScrubStatus.Scheduled ? ReportValue.ParseTime(text[text.LastIndexOf(' ')..]) : default,
                DurationSeconds: NumberIn<int>(progress["seconds"]),
                status,
                IsActive: status is ScrubStatus.Active or ScrubStatus.Blocked,
                IsDeep: text.Contains("deep", StringComparison.Ordinal),
                IsPeriodic: text.StartsWith("periodic", StringComparison.Ordinal)),
            OsdToRespond = NumberIn<ushort>(progress["osd"]),
            ReservationOrdinal = NumberIn<byte>(progress["ordinal"]),
            ReservationCount = NumberIn<byte>(progress["count"]),
        };
    }

    private static T NumberIn<T>(Group group)
        where T : struct, INumber<T> => T.TryParse(group.ValueSpan, CultureInfo.InvariantCulture, out var number) ? number : T.Zero;

    [GeneratedRegex(@" (?<seconds>[0-9]+)s( for OSD\.(?<osd>[0-9]+) \((?<ordinal>[0-9]+)/(?<count>[0-9]+)\))?")]
    private static partial Regex Progress();
}
