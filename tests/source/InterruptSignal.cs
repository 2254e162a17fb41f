using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace MgrPlatform.TestKit;

/// <summary>
/// Compiled into each test project that sends SIGINT. A script starts its background commands with SIGINT ignored, and their children
/// inherit that. mgrp must keep ignoring it, or Ctrl-C on the script would stop it, so the tests must not pass it on.
/// </summary>
internal static class InterruptSignal
{
    private const int Number = 2; // SIGINT
    private const nint DefaultAction = 0; // SIG_DFL

    [ModuleInitializer]
    internal static void RestoreIfIgnored()
    {
        const string Field = "SigIgn:";
        var line = File.ReadLines("/proc/self/status").First(static line => line.StartsWith(Field, StringComparison.Ordinal));
        var ignored = ulong.Parse(line.AsSpan(Field.Length).Trim(), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
        if ((ignored & (1UL << (Number - 1))) != 0)
        {
            _ = SetAction(Number, DefaultAction);
        }
    }

    [DllImport("libc", EntryPoint = "signal")]
    private static extern nint SetAction(int number, nint action);
}
