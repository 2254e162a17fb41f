using System.Collections.Concurrent;
using MgrPlatform.TestKit;

namespace MgrPlatform.Integration.Tests.Plugins;

/// <summary>A virtual clock that records when its timers fire. Timers that fire together are one wake-up.</summary>
internal sealed class CountingClock : TimeProvider
{
    private readonly ManualTimeProvider _clock = new(DateTimeOffset.FromUnixTimeSeconds(System.GetUtcNow().ToUnixTimeSeconds()));
    private readonly ConcurrentDictionary<long, bool> _wakeUps = new();

    public int WakeUps => _wakeUps.Count;

    public override long TimestampFrequency => _clock.TimestampFrequency;

    public override long GetTimestamp() => _clock.GetTimestamp();

    public override DateTimeOffset GetUtcNow() => _clock.GetUtcNow();

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        return _clock.CreateTimer(Fire, state, dueTime, period);

        void Fire(object? argument)
        {
            _wakeUps[GetTimestamp()] = true;
            callback(argument);
        }
    }

    /// <summary>Stops in the first millisecond in which a timer fires, or at the limit.</summary>
    public void AdvanceToWakeUp(DateTimeOffset limit)
    {
        var before = WakeUps;
        while (WakeUps == before && GetUtcNow() < limit)
        {
            _clock.Advance(TimeSpan.FromMilliseconds(1));
        }
    }
}
