namespace MgrPlatform.CephTool;

/// <summary>The name that this process was started by. Through a link with one of Ceph's names it takes that program's words.</summary>
public static class ProgramName
{
    public const string Tool = "ceph";
    public const string Manager = "ceph-mgr";
    public const string Monitor = "ceph-mon";

    public static string Current { get; } = Read();

    public static bool IsCephs => Current is Tool or Manager or Monitor;

    /// <summary>The command line as <c>mgrp</c> would have got it: Ceph's name is the verb.</summary>
    public static string[] AsSubcommand(string[] args) => IsCephs ? [Current, .. args] : args;

    public static bool AsksCephsVersion(string[] subcommand) => Current == Tool && subcommand is [_, "--version" or "-v"];

    // .NET gives the assembly's path in the place of argv[0].
    private static string Read()
    {
        try
        {
            return Path.GetFileName(File.ReadAllText("/proc/self/cmdline").Split('\0', 2)[0]);
        }
        catch (IOException)
        {
            // Without its name the program cannot tell which command line it has. This runs before any error handler is set up.
            Console.Error.WriteLine("mgrp: cannot read /proc/self/cmdline; mount /proc and try again");
            Environment.Exit(ExitCode.Failure);
            throw;
        }
    }
}
