using System.Globalization;
using MgrPlatform.Linux;

namespace MgrPlatform.Modules.Runs.Processes;

/// <summary>
/// A child process and its descendants. They are found in /proc by parent, by session if the parent has exited, and by a marker in the
/// environment if they left the session.
/// </summary>
internal static class ChildFamily
{
    /// <summary>In the environment of every runner: <c>&lt;state directory&gt;:&lt;host process&gt;:&lt;run&gt;</c>.</summary>
    public const string Mark = "MGRP_RUN";

    private const int LooksForMarked = 50;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    public static string MarkOf(string runDirectory, string run) => $"{runDirectory}:{Environment.ProcessId}:{run};";

    /// <summary>The process and its descendants.</summary>
    public static List<int> Descendants(int processId)
    {
        List<int> found = [processId];
        for (var i = 0; i < found.Count && found.Count < 4096; i++)
        {
            AddChildren(found[i], found);
        }

        return found;
    }

    /// <summary>
    /// Kills the processes whose mark has this prefix or that belong to the session. Repeats until none is left, because a fork may have
    /// been in progress.
    /// </summary>
    public static async Task EndMarkedAsync(string markPrefix, int? session)
    {
        for (var look = 0; look < LooksForMarked && KillMarked(markPrefix, session) > 0; look++)
        {
            await Task.Delay(PollInterval);
        }
    }

    /// <summary>
    /// Kills the processes whose mark has this prefix or that are in the session of this exited leader, and returns their number.
    /// </summary>
    public static int KillMarked(string markPrefix, int? session = null)
    {
        if (session is { } ended && Directory.Exists($"/proc/{ended}"))
        {
            session = null; // The PID was reused, so no process of the session is left.
        }

        var killed = 0;
        foreach (var processId in ProcessTable.Numbers("/proc").Where(id => id != Environment.ProcessId))
        {
            if (HasMark(processId, markPrefix) || (session is { } leader && IsInSession(processId, leader)))
            {
                Posix.Signal(processId, Posix.SignalKill);
                killed++;
            }
        }

        return killed;
    }

    /// <summary>A zombie has already exited, and does not count.</summary>
    public static bool IsInSession(int processId, int leader) =>
        ProcessTable.SessionOf(processId) == leader && ProcessTable.Stat(processId) is { State: not 'Z' };

    private static bool HasMark(int processId, string prefix) =>
        ProcessTable.Variable(processId, Mark)?.StartsWith(prefix, StringComparison.Ordinal) == true;

    private static void AddChildren(int processId, List<int> found)
    {
        try
        {
            foreach (var thread in Directory.EnumerateDirectories($"/proc/{processId}/task"))
            {
                foreach (var child in File.ReadAllText(Path.Combine(thread, "children")).Split(' ', StringSplitOptions.RemoveEmptyEntries))
                {
                    found.Add(int.Parse(child, CultureInfo.InvariantCulture));
                }
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // It exited meanwhile.
        }
    }
}
