using MgrPlatform.Linux;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>
/// A time provider whose timestamps use CLOCK_BOOTTIME, which, unlike .NET's clock, advances while the machine is suspended. A monitor
/// that resumes must see that its lease has expired before it serves any request.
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
