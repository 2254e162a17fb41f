namespace MgrPlatform.Linux.Sandbox;

/// <summary>Blocks a thread, and passes a seccomp listener's calls to its <see cref="CallSupervisor"/>.</summary>
public static unsafe class SupervisorLoop
{
    private const int ExitPollMilliseconds = 100;
    private const int DoNotWait = 1; // WNOHANG

    /// <summary>Returns when a child process has exited, and reaps it.</summary>
    /// <returns>
    /// Its exit code, and the signal if one killed it. Null if .NET reaped it first, as it does if the manager was started with SIGCHLD
    /// ignored.
    /// </returns>
    public static (int Code, int? Signal)? RunUntilExit(int processId, CallSupervisor? supervisor)
    {
        var exit = (int)Libc.Call(SystemCall.PidfdOpen, processId);
        var entries = stackalloc Libc.PollEntry[2];
        int reaped, status;
        while ((reaped = Libc.WaitPid(processId, out status, DoNotWait)) == 0)
        {
            entries[0] = new(exit);
            entries[1] = new(supervisor?.Listener ?? -1);
            _ = Libc.Poll(entries, 2, exit < 0 ? ExitPollMilliseconds : -1);
            if ((entries[1].Events & Libc.Readable) != 0)
            {
                supervisor!.HandleCall();
            }
            else if ((entries[1].Events & Libc.HungUp) != 0)
            {
                supervisor!.Dispose(); // No process uses the filter any more.
            }
        }

        if (exit >= 0)
        {
            Libc.Close(exit);
        }

        if (reaped < 0)
        {
            return null;
        }

        var signal = status & 0x7F;
        return ((status >> 8) & 0xFF, signal == 0 ? null : signal);
    }

    /// <summary>Returns when no process uses the filter any more.</summary>
    public static void RunUntilUnused(CallSupervisor supervisor)
    {
        while (true)
        {
            var entry = new Libc.PollEntry(supervisor.Listener);
            _ = Libc.Poll(&entry, 1, -1);
            if ((entry.Events & Libc.Readable) != 0)
            {
                supervisor.HandleCall();
            }
            else if ((entry.Events & Libc.HungUp) != 0)
            {
                return;
            }
        }
    }
}
