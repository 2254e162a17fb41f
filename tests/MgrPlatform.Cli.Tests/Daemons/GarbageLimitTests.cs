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
}
