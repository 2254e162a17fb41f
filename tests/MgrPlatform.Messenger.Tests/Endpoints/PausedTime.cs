namespace MgrPlatform.Messenger.Tests.Endpoints;

/// <summary>Timers fire, but no time elapses until <see cref="Resume"/>. A short timeout then cannot expire while a test sets up.</summary>
internal sealed class PausedTime : TimeProvider
{
    private readonly long _pausedAt = System.GetTimestamp();
    private long _resumedAt;

    public void Resume() => Interlocked.CompareExchange(ref _resumedAt, base.GetTimestamp(), 0);

    public override long GetTimestamp()
    {
        var resumedAt = Volatile.Read(ref _resumedAt);
        return resumedAt == 0 ? _pausedAt : _pausedAt + (base.GetTimestamp() - resumedAt);
    }
}
