namespace MgrPlatform.Cli.Plugins.Testing;

/// <summary>The time of a module's test, which all managers share. It has a fixed start, so that cron schedules are repeatable.</summary>
internal sealed class TestClock
{
    private long _ticks = new DateTimeOffset(2026, 1, 1, 0, 0, 0, TimeSpan.Zero).UtcTicks;

    public DateTimeOffset Now
    {
        get => new(Volatile.Read(ref _ticks), TimeSpan.Zero);
        set => Volatile.Write(ref _ticks, value.UtcTicks);
    }
}
