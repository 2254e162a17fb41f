using System.Buffers.Binary;
using MgrPlatform.Modules.Features.Schedules;

namespace MgrPlatform.Modules.Tests.Schedules;

/// <summary>The expected times come from the zone files themselves (RFC 8536), not from .NET's reading of them.</summary>
public sealed class ClockChangeTests
{
    private const string ZoneFolder = "/usr/share/zoneinfo";
    private const long Day = 86400;

    [Fact]
    public void Every_clock_change_of_every_installed_zone_advances_a_schedule_by_the_documented_rules()
    {
        var zones = Directory.EnumerateFiles(ZoneFolder, "*", SearchOption.AllDirectories)
            .Select(static path => Path.GetRelativePath(ZoneFolder, path))
            .Where(static name => char.IsAsciiLetterUpper(name[0]));
        var changes = zones.SelectMany(ReadChanges).Where(static change => change.At > 0).ToList();

        Assert.Contains(changes, static change => change.Zone == "Europe/Dublin");
        Assert.All(changes, Check);
    }

    /// <summary>The values are those of <c>zdump</c>.</summary>
    [Theory]
    [InlineData("Africa/Cairo", 2156191200, 7200, 10800)]
    [InlineData("Africa/Cairo", 2171912400, 10800, 7200)]
    [InlineData("America/Santiago", 2153962800, -10800, -14400)]
    [InlineData("America/Santiago", 2167272000, -14400, -10800)]
    [InlineData("America/Nuuk", 2153350800, -7200, -3600)]
    [InlineData("America/Nuuk", 2172099600, -3600, -7200)]
    [InlineData("Asia/Jerusalem", 2153174400, 7200, 10800)]
    [InlineData("Asia/Jerusalem", 2172092400, 10800, 7200)]
    [InlineData("Europe/Dublin", 2216250000, 0, 3600)]
    [InlineData("Europe/Dublin", 2234998800, 3600, 0)]
    [InlineData("Australia/Lord_Howe", 2216818800, 39600, 37800)]
    [InlineData("Australia/Lord_Howe", 2233150200, 37800, 39600)]
    public void A_change_after_the_listed_ones_follows_the_zones_yearly_rule(string zone, long at, int before, int after) =>
        Check(new Change(zone, at, before, after));

    private static void Check(Change change)
    {
        var everyMinute = CronTiming.Parse("* * * * *", change.Zone);
        foreach (var time in (long[])[change.At - 1800, change.At - 1, change.At, change.At + 1800])
        {
            Assert.InRange(Next(everyMinute, time), time + 1, time + 60);
        }

        if (change.Before % 60 != 0)
        {
            return; // .NET has no offsets with seconds. Africa/Monrovia had the last one, until 1972.
        }

        // A wall time that is skipped or repeated.
        var wall = change.At + Math.Min(change.Before, change.After) + 60;
        var daily = CronTiming.Parse($"{wall / 60 % 60} {wall / 3600 % 24} * * *", change.Zone);
        var expected = change.After > change.Before ? change.At : wall - change.Before;
        Assert.Equal(expected, Next(daily, expected - (Day / 2)));
        Assert.Equal(wall + Day - change.After, Next(daily, expected));

        var date = DateTimeOffset.FromUnixTimeSeconds(wall);
        var yearly = CronTiming.Parse($"{date.Minute} {date.Hour} {date.Day} {date.Month} *", change.Zone);
        Assert.Equal(expected, Next(yearly, expected - (300 * Day)));
    }

    private static long Next(CronTiming timing, long after) =>
        timing.Next(DateTimeOffset.FromUnixTimeSeconds(after), default)!.Value.ToUnixTimeSeconds();

    private static IEnumerable<Change> ReadChanges(string zone)
    {
        const int HeaderBytes = 44;
        var file = File.ReadAllBytes(Path.Combine(ZoneFolder, zone));
        if (!file.AsSpan().StartsWith("TZif"u8))
        {
            yield break;
        }

        var header = file.AsSpan().LastIndexOf("TZif"u8); // The second part has 64-bit times.
        var count = BinaryPrimitives.ReadInt32BigEndian(file.AsSpan(header + 32));
        var times = header + HeaderBytes;
        var typeIndexes = times + (8 * count);
        int OffsetAfter(int at) => BinaryPrimitives.ReadInt32BigEndian(file.AsSpan(typeIndexes + count + (6 * file[typeIndexes + at])));
        foreach (var index in Enumerable.Range(0, count).Skip(1).Where(at => OffsetAfter(at) != OffsetAfter(at - 1)))
        {
            var time = BinaryPrimitives.ReadInt64BigEndian(file.AsSpan(times + (8 * index)));
            yield return new Change(zone, time, OffsetAfter(index - 1), OffsetAfter(index));
        }
    }

    private sealed record Change(string Zone, long At, int Before, int After);
}
