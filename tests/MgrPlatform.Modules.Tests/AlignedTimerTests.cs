using MgrPlatform.TestKit;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Tests;

public sealed class AlignedTimerTests
{
    [Fact]
    public void A_timer_that_was_set_late_is_aligned_again_after_one_tick()
    {
        var clock = new ManualTimeProvider();
        var start = clock.GetUtcNow();
        List<double> ticks = [];
        void Record() => ticks.Add((clock.GetUtcNow() - start).TotalMilliseconds);
        using var timer = new AlignedTimer(new PreemptedOnce(clock), Record, TimeSpan.FromSeconds(2));

        clock.Advance(TimeSpan.FromSeconds(7));

        Assert.Equal([2007, 4000, 6000], ticks);
    }

    /// <summary>The first caller loses 7 ms after it has read the time.</summary>
    private sealed class PreemptedOnce(ManualTimeProvider clock) : TimeProvider
    {
        private bool _hasPreempted;

        public override long TimestampFrequency => clock.TimestampFrequency;

        public override long GetTimestamp()
        {
            var now = clock.GetTimestamp();
            if (!_hasPreempted)
            {
                _hasPreempted = true;
                clock.Advance(TimeSpan.FromMilliseconds(7));
            }

            return now;
        }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            clock.CreateTimer(callback, state, dueTime, period);
    }
}
