namespace MgrPlatform.CephTool;

/// <summary>
/// The name under which this process was started. Through a link named <c>ceph</c>, <c>ceph-mgr</c> or <c>ceph-mon</c>, it
/// accepts that program's command line.
/// </summary>
public static class ProgramName
{
    public const string Tool = "ceph";
    public const string Manager = "ceph-mgr";
    public const string Monitor = "ceph-mon";

    public static string Current { get; } = Read();

    public static bool IsCephs => Current is Tool or Manager or Monitor;

    /// <summary>Returns the equivalent <c>mgrp</c> arguments, in which Ceph's program name is the subcommand.</summary>
    public static string[] AsSubcommand(string[] args) => IsCephs ? [Current, .. args] : args;

    public static bool AsksCephsVersion(string[] subcommand) => Current == Tool && subcommand is [_, "--version" or "-v"];

    // Read from /proc, because .NET replaces argv[0] with the assembly's path.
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
