using System.Globalization;
using MgrPlatform.Monitor.Daemon;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class WakingTimeTests
{
    [Fact]
    public void Timestamps_count_the_time_since_boot_including_suspend()
    {
        var before = Uptime();
        var seconds = WakingTime.Instance.GetTimestamp() / (double)WakingTime.Instance.TimestampFrequency;
        var after = Uptime();

        Assert.InRange(seconds, before - 0.01, after + 0.02); // The kernel's file has hundredths, cut off.
    }

    private static double Uptime() => double.Parse(File.ReadAllText("/proc/uptime").Split(' ')[0], CultureInfo.InvariantCulture);
}
