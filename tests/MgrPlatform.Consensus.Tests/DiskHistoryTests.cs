using MgrPlatform.Consensus.Timing;

namespace MgrPlatform.Consensus.Tests;

public sealed class DiskHistoryTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private DiskHistory _history = new();
    private TimeSpan _now = TimeSpan.FromSeconds(100);

    [Theory]
    [InlineData(9, false)]
    [InlineData(7, true)]
    public void Repeated_stalls_make_a_disk_fail_only_if_they_take_most_of_the_time(int gap, bool fails)
    {
        for (var stall = 0; stall < 100; stall++)
        {
            Pass(gap);
            Stall(8);
        }

        Assert.Equal(fails, _history.IsFailing);
    }

    [Fact]
    public void A_disk_that_fails_right_after_each_return_waits_longer_up_to_a_limit() =>
        Assert.Equal([10, 20, 40, 80, 80], Enumerable.Range(0, 5).Select(_ => FailAndRecover()));

    [Fact]
    public void A_stay_that_was_mostly_useful_resets_the_wait()
    {
        FailAndRecover();
        FailAndRecover();
        Pass(11);

        Assert.Equal(10, FailAndRecover());
    }

    [Fact]
    public void A_disk_that_has_returned_has_its_whole_allowance()
    {
        FailAndRecover();
        Stall(9.9);

        Assert.False(_history.IsFailing);
    }

    /// <summary>Returns the seconds until the disk has recovered.</summary>
    private int FailAndRecover()
    {
        Stall(30);
        var seconds = 0;
        for (; _history.IsFailing && seconds < 1000; seconds++)
        {
            Pass(1);
        }

        return seconds;
    }

    private void Stall(double seconds)
    {
        _now += seconds * Second;
        _history = _history.AfterOutlier(seconds * Second, _now);
    }

    private void Pass(int seconds)
    {
        _now += seconds * Second;
        _history = _history.AfterNormalSync(_now);
    }
}
