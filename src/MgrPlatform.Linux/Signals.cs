namespace MgrPlatform.Linux;

/// <summary>Ignores a signal or restores its default action, which .NET has no API for.</summary>
public static class Signals
{
    public const int HangUp = 1; // SIGHUP
    public const int BrokenPipe = 13; // SIGPIPE

    private const nint DefaultAction = 0; // SIG_DFL
    private const nint IgnoreAction = 1; // SIG_IGN

    public static void RestoreDefault(int number) => _ = Libc.SetSignalAction(number, DefaultAction);

    internal static void Ignore(int number) => _ = Libc.SetSignalAction(number, IgnoreAction);
}
