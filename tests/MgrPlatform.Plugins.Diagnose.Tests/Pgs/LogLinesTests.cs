using MgrPlatform.Plugins.Diagnose.Pgs;

namespace MgrPlatform.Plugins.Diagnose.Tests.Pgs;

public sealed class LogLinesTests
{
    private const string Boot = "osd.12 [v2:10.0.0.1:6800/7,v1:10.0.0.1:6801/7] boot";
    private const string Stop = "osd.12 marked itself down and dead";
    private const string Crash = "osd.12 failed (root=default,host=a) (connection refused reported by osd.3)";
    private const string Hang = "osd.12 failed (root=default,host=a) (2 reporters from different host after 21.0 >= grace 20.0)";
    private const string StillRunning = "Monitor daemon marked osd.12 down, but it is still running";

    [Theory]
    [InlineData(Boot, "12 Booted")]
    [InlineData(Stop, "12 Stopped")]
    [InlineData(Crash, "12 Crashed")]
    [InlineData(Hang, "12 NoHeartbeat")]
    [InlineData(StillRunning, "12 StillRunning")]
    [InlineData("osd.12 marked down after no beacon for 901.2 seconds", "12 NoBeacon")]
    [InlineData("Health check failed: 1 osds down (OSD_DOWN)", null)]
    [InlineData("osd.99999999999 marked itself down", null)]
    public void A_line_shows_how_an_osd_went_down(string line, string? expected) =>
        Assert.Equal(expected, Parse(line) is { } entry ? $"{entry.Osd} {entry.Kind}" : null);

    [Theory]
    [InlineData("2.1f shard 7 soid 2:f8:::a:head : candidate had a read error", "2.1f 7 candidate had a read error")]
    [InlineData("2.1fs0 shard 7(2) soid 2:f8:::a:head : candidate size 1 info size 2, more", "2.1f 7 candidate size 1 info size 2")]
    [InlineData("2.1f shard 7 2:f8:::a:head : missing", "2.1f 7 missing")]
    [InlineData("2.1f soid 2:f8:::a:head : omap_digest 0x1 != omap_digest 0x2 from shard 7", null)]
    public void A_scrub_error_blames_a_shard_only_if_it_starts_with_one(string line, string? expected)
    {
        var error = LogLines.ParseShardError(new LogLine(line, DateTimeOffset.UnixEpoch));

        Assert.Equal(expected, error is null ? null : $"{error.Pg} {error.Osd} {error.Text}");
    }

    [Theory]
    [InlineData(0, Stop, Boot, Stop, Boot, Boot)]
    [InlineData(2, Hang, StillRunning, Boot, Crash, Boot, Crash)]
    public void Only_a_return_after_a_failure_counts_as_flapping(int expected, params string[] lines)
    {
        var events = lines.Select(Parse).OfType<OsdEvent>().ToList();

        Assert.Equal(expected, FlappingOsds.FindFailures(events, DateTimeOffset.MinValue).Count);
        Assert.Empty(FlappingOsds.FindFailures(events, DateTimeOffset.UnixEpoch));
    }

    private static OsdEvent? Parse(string line) => LogLines.ParseOsdEvent(new LogLine(line, DateTimeOffset.UnixEpoch));
}
