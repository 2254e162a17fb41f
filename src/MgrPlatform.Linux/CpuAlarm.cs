using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Linux;

/// <summary>A timer on the CPU clock of another process, so that a process that is idle need not be polled.</summary>
public sealed class CpuAlarm() : SafeHandleMinusOneIsInvalid(ownsHandle: true)
{
    /// <summary>SIGURG. It is ignored by default, so a late one cannot kill this process.</summary>
    private const int Signal = 23;

    /// <summary>A <c>struct sigevent</c> has 16 integers. Its default is to send a signal.</summary>
    private const int EventLength = 16;

    private const int EventSignalIndex = 2;

    private static readonly PosixSignalRegistration Handler = PosixSignalRegistration.Create((PosixSignal)Signal, static context =>
    {
        context.Cancel = true;
        Expired?.Invoke();
    });

    /// <summary>Raised on any thread when one or more alarms have expired.</summary>
    public static event Action? Expired;

    /// <returns>Null if the process is gone, or the kernel refuses the timer.</returns>
    public static unsafe CpuAlarm? TryCreate(int processId)
    {
        GC.KeepAlive(Handler);
        var notification = stackalloc int[EventLength];
        notification[EventSignalIndex] = Signal;
        var timer = 0;
        var clock = ProcessTable.CpuClockOf(processId);
        if (!SystemCall.AreKnown || Libc.Call(SystemCall.TimerCreate, clock, (nint)notification, (nint)(&timer)) != 0)
        {
            return null;
        }

        var alarm = new CpuAlarm();
        alarm.SetHandle(timer);
        return alarm;
    }

    /// <summary>Expires once, when the process has used this much more CPU time. It replaces the previous setting.</summary>
    /// <param name="nanoseconds">Less than a second.</param>
    public unsafe bool TrySet(long nanoseconds)
    {
        // A struct itimerspec: the interval and the first expiry, each in seconds and nanoseconds.
        var setting = stackalloc long[] { 0, 0, 0, nanoseconds };
        return !IsClosed && Libc.Call(SystemCall.TimerSetTime, handle, 0, (nint)setting) == 0;
    }

    protected override bool ReleaseHandle() => Libc.Call(SystemCall.TimerDelete, handle) == 0;
}
