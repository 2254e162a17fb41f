using MgrPlatform.Linux;

namespace MgrPlatform.CephTool;

/// <summary>The executables next to a published <c>mgrp</c>, which run the subcommands that the launcher does not.</summary>
public static class SiblingProgram
{
    private const string Native = "mgrp-native";

    /// <summary>A link to <see cref="Native"/>, so that <c>ps</c> and <c>pgrep</c> can distinguish a monitor from a manager.</summary>
    private const string Monitor = "mgrp-mon";

    /// <summary>The executable that runs a command line, as <see cref="ProgramName.AsSubcommand"/> returns it.</summary>
    public static string For(string[] args) => args is ["mon", "run", ..] or [ProgramName.Monitor, ..] ? Monitor : Native;

    /// <summary>Replaces this process with the executable, which keeps the PID, the terminal and the open files.</summary>
    /// <returns>An exit code, only if the executable cannot be started.</returns>
    public static int Exec(string name, string[] args)
    {
        var path = Path.Combine(AppContext.BaseDirectory, name);
        var programName = ProgramName.IsCephs ? ProgramName.Current : path;

        // .NET ignores SIGPIPE, and the new program and its children would inherit that.
        Signals.RestoreDefault(Signals.BrokenPipe);
        var reason = CurrentProcess.Exec(path, [programName, .. args]);
        Console.Error.WriteLine($"mgrp: cannot start {path}: {reason}; reinstall mgrp");
        return ExitCode.Failure;
    }
}
