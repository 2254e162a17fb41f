namespace MgrPlatform.Client.Tests;

public sealed class TimerDelayTests
{
    private static readonly TimeSpan Now = TimeSpan.FromSeconds(10);

    [Theory]
    [InlineData(-5000, 0)]
    [InlineData(-1, 0)] // To a timer, a delay of -1 ms means never.
    [InlineData(0, 0)]
    [InlineData(250, 250)]
    [InlineData(int.MaxValue, 86_400_000)]
    public void A_delay_is_between_zero_and_one_day(int untilWake, int expected) =>
        Assert.Equal(TimeSpan.FromMilliseconds(expected), TimerDelay.Until(Now + TimeSpan.FromMilliseconds(untilWake), Now));

    [Fact]
    public void Extreme_wake_times_mean_no_delay_and_an_infinite_delay()
    {
        Assert.Equal(TimeSpan.Zero, TimerDelay.Until(TimeSpan.MinValue, Now));
        Assert.Equal(Timeout.InfiniteTimeSpan, TimerDelay.Until(TimeSpan.MaxValue, Now));
    }
}
