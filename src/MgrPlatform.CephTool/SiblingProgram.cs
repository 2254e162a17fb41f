using System.Runtime.InteropServices;

namespace MgrPlatform.CephTool;

/// <summary>The programs that lie beside a published <c>mgrp</c>, which hands them every verb but the quick ones.</summary>
public static partial class SiblingProgram
{
    public const string Host = "mgrp-host";
    private const string Native = "mgrp-native";

    /// <summary>A link to <see cref="Native"/>, so that <c>ps</c> and <c>pgrep</c> tell a monitor from a manager.</summary>
    private const string Monitor = "mgrp-mon";

    /// <summary>The executable that runs a command line, as <see cref="ProgramName.AsSubcommand"/> returns it.</summary>
    public static string For(string[] args) => args switch
    {
        ["module", "new", ..] or [ProgramName.Tool, ..] => Host, // They use Handlebars. The launcher runs other ceph commands itself.
        ["mon", "run", ..] or [ProgramName.Monitor, ..] => Monitor,
        _ => Native,
    };

    /// <summary>Puts it in the place of this process: same id, same terminal, same open files, and its exit code is the answer.</summary>
    /// <returns>Only when it cannot be started.</returns>
    public static int Exec(string name, string[] args)
    {
        var path = Path.Combine(AppContext.BaseDirectory, name);
        var line = new string?[args.Length + 2];
        line[0] = ProgramName.IsCephs ? ProgramName.Current : path;
        args.CopyTo(line, 1);

        // Our run time ignores it; who is started by the other program should meet it as it was.
        Signals.RestoreDefault(Signals.BrokenPipe);
        _ = Execute(path, line);
        var reason = Marshal.GetLastPInvokeErrorMessage();
        Console.Error.WriteLine($"mgrp: cannot start {path}: {reason}; reinstall mgrp");
        return ExitCode.Failure;
    }

    [LibraryImport("libc", EntryPoint = "execv", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Execute(string path, string?[] arguments);
}
