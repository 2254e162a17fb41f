using System.Runtime.InteropServices;

namespace MgrPlatform.Monitor.Daemon;

/// <summary>
/// The system's time, whose timestamps go on while the machine sleeps: CLOCK_BOOTTIME, where .NET's own stand still. A member that wakes up
/// must know that its lease is over before it answers anybody.
/// </summary>
public sealed partial class WakingTime : TimeProvider
{
    public static readonly WakingTime Instance = new();

    private const int BootTime = 7;
    private const long NanosecondsPerSecond = 1_000_000_000;

    private WakingTime()
    {
    }

    public override long TimestampFrequency => NanosecondsPerSecond;

    public override long GetTimestamp() => ClockGetTime(BootTime, out var time) == 0
        ? (time.Seconds * NanosecondsPerSecond) + time.Nanoseconds
        : throw new PlatformNotSupportedException("this system has no clock that advances during suspend");

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int ClockGetTime(int clock, out ClockTime time);

    [StructLayout(LayoutKind.Sequential)]
    private struct ClockTime
    {
        public nint Seconds;
        public nint Nanoseconds;
    }
}
