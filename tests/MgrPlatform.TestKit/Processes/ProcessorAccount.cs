using System.Diagnostics;

namespace MgrPlatform.TestKit.Processes;

/// <summary>
/// Charges the CPU time of a process, and of all that it starts, to the test class that started it: CI's table of the slowest classes shows
/// it. Each account is a control group in the folder that <c>MGRP_TEST_ACCOUNTS</c> names; without one nothing is charged.
/// </summary>
public static class ProcessorAccount
{
    private static readonly string? Folder =
        Environment.GetEnvironmentVariable("MGRP_TEST_ACCOUNTS") is { Length: > 0 } folder ? folder : null;

    /// <summary>Tells which test class runs here; a test project sets it, for only it knows its test framework.</summary>
    public static Func<string?> RunningClass { get; set; } = static () => null;

    /// <summary>Starts a process on the account of the test class that runs here.</summary>
    public static Process Start(ProcessStartInfo info) => Charge(Process.Start(info)!);

    /// <summary>The control group of the test class that runs here; null when nothing is charged.</summary>
    public static string? FindFolder() =>
        Folder is not null && RunningClass() is { } name ? Directory.CreateDirectory(Path.Combine(Folder, name)).FullName : null;

    /// <summary>What a started process does from now on is on the account of the test class that runs here.</summary>
    public static Process Charge(Process process)
    {
        if (FindFolder() is { } account)
        {
            try
            {
                File.WriteAllText(Path.Combine(account, "cgroup.procs"), $"{process.Id}");
            }
            catch (IOException)
            {
                // It has ended already.
            }
        }

        return process;
    }
}
