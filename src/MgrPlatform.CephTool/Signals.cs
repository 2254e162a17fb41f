using System.Runtime.InteropServices;

namespace MgrPlatform.CephTool;

/// <summary>Restores the default action of an ignored signal, which .NET has no API for.</summary>
internal static partial class Signals
{
    public const int HangUp = 1; // SIGHUP
    public const int BrokenPipe = 13; // SIGPIPE

    private const nint DefaultAction = 0; // SIG_DFL

    public static void RestoreDefault(int number) => _ = SetAction(number, DefaultAction);

    [LibraryImport("libc", EntryPoint = "signal")]
    private static partial nint SetAction(int number, nint action);
}
