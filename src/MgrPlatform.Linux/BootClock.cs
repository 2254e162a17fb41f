namespace MgrPlatform.Linux;

/// <summary>CLOCK_BOOTTIME: a monotonic clock that also advances while the machine is suspended.</summary>
public static class BootClock
{
    private const int BootTime = 7;

    public static long ReadNanoseconds() => Libc.GetClockTime(BootTime, out var time) == 0
        ? time.TotalNanoseconds
        : throw new PlatformNotSupportedException("this system has no clock that advances during suspend");
}
