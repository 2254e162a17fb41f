using MgrPlatform.Linux;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>
/// The system's time, whose timestamps go on while the machine sleeps: CLOCK_BOOTTIME, where .NET's own stand still. A member that wakes up
/// must know that its lease is over before it answers anybody.
/// </summary>
public sealed class WakingTime : TimeProvider
{
    public static readonly WakingTime Instance = new();

    private const long NanosecondsPerSecond = 1_000_000_000;

    private WakingTime()
    {
    }

    public override long TimestampFrequency => NanosecondsPerSecond;

    public override long GetTimestamp() => BootClock.ReadNanoseconds();
}
