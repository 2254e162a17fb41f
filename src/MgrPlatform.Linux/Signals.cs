namespace MgrPlatform.Linux;

/// <summary>Restores the default action of an ignored signal, which .NET has no API for.</summary>
public static class Signals
{
    public const int HangUp = 1; // SIGHUP
    public const int BrokenPipe = 13; // SIGPIPE

    private const nint DefaultAction = 0; // SIG_DFL

    public static void RestoreDefault(int number) => _ = Libc.SetSignalAction(number, DefaultAction);
}
