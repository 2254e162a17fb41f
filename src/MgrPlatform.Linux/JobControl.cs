namespace MgrPlatform.Linux;

/// <summary>The shell's job control, for a process that reads a terminal but must also run in the background.</summary>
public static class JobControl
{
    private const int StandardInput = 0;
    private const int OwnProcessGroup = 0;
    private const int QuitSignal = 3; // SIGQUIT
    private const int ContinueSignal = 18; // SIGCONT
    private const int TerminalStopSignal = 20; // SIGTSTP
    private const int TerminalInputSignal = 21; // SIGTTIN

    /// <summary>Whether standard input is the controlling terminal, and another job has it.</summary>
    public static bool IsInBackground => Libc.GetTerminalGroup(StandardInput) is > 0 and var group && group != Libc.GetProcessGroup();

    /// <summary>Makes a read of the terminal from the background fail with EIO. By default, it suspends the process.</summary>
    public static void FailBackgroundReads() => Signals.Ignore(TerminalInputSignal);

    /// <summary>Does what a terminal does for Ctrl-Z.</summary>
    public static void SuspendJob() => Posix.Signal(OwnProcessGroup, TerminalStopSignal);

    /// <summary>Does what a terminal does for Ctrl-\.</summary>
    public static void QuitJob() => Posix.Signal(OwnProcessGroup, QuitSignal);

    /// <summary>Makes .NET apply its terminal settings again. It does so on SIGCONT, which <c>fg</c> sends only to a stopped job.</summary>
    public static void ReclaimTerminal() => Posix.Signal(Environment.ProcessId, ContinueSignal);
}
