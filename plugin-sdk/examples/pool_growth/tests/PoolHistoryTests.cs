namespace PoolGrowth.Tests;

public sealed class PoolHistoryTests
{
    [Fact]
    public void The_history_stays_bounded()
    {
        var history = new PoolHistory("rbd", []);
        for (var hour = 0; hour < 400 * 24; hour++)
        {
            history = history.Add(new Sample(DateTimeOffset.UnixEpoch.AddHours(hour), hour, 0), retention: TimeSpan.FromDays(180));
        }

        Assert.InRange(history.Samples.Count, 178 + PoolHistory.RecentSamples - 1, 180 + PoolHistory.RecentSamples);
        Assert.InRange((history.Samples[^1].Time - history.Samples[0].Time).TotalDays, 179, 180);
    }
}
