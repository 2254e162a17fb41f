using MgrPlatform.Cli.Daemons;

namespace MgrPlatform.Cli.Tests.Daemons;

public sealed class GarbageLimitTests
{
    private const long MiB = 1 << 20;

    private readonly GarbageLimit _limit = new();

    [Theory]
    [InlineData(30, 54, false)]
    [InlineData(30, 55, true)]
    [InlineData(150, 200, false)]
    [InlineData(150, 201, true)]
    [InlineData(257, 4000, false)]
    public void A_collection_is_due_after_growth_unless_the_live_data_is_too_large(long live, long heap, bool isDue)
    {
        _limit.Collected(live * MiB, isBusy: false, TimeSpan.Zero);

        Assert.Equal(isDue, _limit.IsDue(heap * MiB, isBusy: true, TimeSpan.Zero));
        Assert.Equal(isDue, _limit.IsDue(heap * MiB, isBusy: false, TimeSpan.Zero));
    }

    [Fact]
    public void Data_that_survives_during_a_burst_is_collected_when_the_burst_has_ended()
    {
        _limit.Collected(50 * MiB, isBusy: false, TimeSpan.Zero);
        _limit.Collected(400 * MiB, isBusy: true, TimeSpan.Zero);

        Assert.False(_limit.IsDue(900 * MiB, isBusy: true, TimeSpan.Zero));
        Assert.True(_limit.IsDue(400 * MiB, isBusy: false, TimeSpan.Zero));
    }

    [Fact]
    public void Collections_resume_when_a_large_heap_has_shrunk()
    {
        _limit.Collected(400 * MiB, isBusy: false, TimeSpan.Zero);

        Assert.False(_limit.HasGrownTo(60 * MiB));
        Assert.True(_limit.IsDue(100 * MiB, isBusy: true, TimeSpan.Zero));
    }

    [Theory]
    [InlineData(50, 800, new[] { 1, 2, 9, 10 })]
    [InlineData(50, 250, new[] { 1, 2, 9, 10 })]
    [InlineData(20, 64, new int[0])]
    [InlineData(600, 700, new int[0])]
    public void Growth_that_a_quiet_collection_has_kept_is_measured_again_a_few_times(long before, long after, int[] periods)
    {
        Settle(before);
        _limit.Collected(after * MiB, isBusy: false, TimeSpan.Zero);

        Assert.Equal(periods, Settle(after));
    }

    [Fact]
    public void Rechecks_wait_for_the_end_of_a_burst_and_stop_when_its_data_is_gone()
    {
        Settle(100);
        _limit.Collected(800 * MiB, isBusy: false, TimeSpan.Zero);

        Assert.DoesNotContain(true, Enumerable.Range(0, 50).Select(_ => _limit.IsRecheckDue(400 * MiB)));
        Assert.True(_limit.IsRecheckDue(10 * MiB));
        Assert.Empty(Settle(100));
    }

    [Fact]
    public void Endless_garbage_pauses_the_daemon_for_three_percent_of_the_time()
    {
        var pause = TimeSpan.FromMilliseconds(200);
        var paused = TimeSpan.Zero;
        for (var now = TimeSpan.Zero; now < TimeSpan.FromSeconds(1000); now += TimeSpan.FromMilliseconds(250))
        {
            if (_limit.IsDue(200 * MiB, isBusy: true, now))
            {
                _limit.Collected(100 * MiB, isBusy: true, pause);
                paused += pause;
            }
        }

        Assert.InRange(paused.TotalSeconds, 30, 31.5);
    }

    /// <summary>Runs an idle daemon with this much live data, and returns the periods in which it collects again.</summary>
    private int[] Settle(long liveMib)
    {
        _limit.Collected(liveMib * MiB, isBusy: false, TimeSpan.Zero);
        return [.. Enumerable.Range(1, 100).Where(_ => _limit.IsRecheckDue(allocatedBytes: 0))];
    }
}
