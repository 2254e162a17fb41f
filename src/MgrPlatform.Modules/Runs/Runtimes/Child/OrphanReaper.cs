using System.ComponentModel;
using System.Threading.Channels;

namespace MgrPlatform.Modules.Runs.Runtimes.Child;

/// <summary>
/// Kills the process groups of all modules when the manager dies without cleaning up, as after <c>kill -9</c>. Runners then exit, but the
/// programs that their modules started do not. While such groups exist, a helper shell waits for its stdin to close and then kills them.
/// </summary>
internal static class OrphanReaper
{
    // Each line is the complete list. A last line that was cut off has no line feed, so 'read' fails for it.
    internal const string Script =
        """groups=; while read -r line; do groups=$line; done; for group in $groups; do kill -s KILL -- "-$group"; done""";

    private static readonly Lock Gate = new();
    private static readonly HashSet<int> Groups = [];
    private static ChannelWriter<string>? _lists;

    /// <param name="leader">A child that leads its own session and process group.</param>
    public static void Add(int leader)
    {
        lock (Gate)
        {
            Groups.Add(leader);
            _lists ??= Start();
            _lists.TryWrite(string.Join(' ', Groups));
        }
    }

    /// <summary>Must be called when the group is gone, because its id will be reused.</summary>
    public static void Remove(int leader)
    {
        lock (Gate)
        {
            Groups.Remove(leader);
            _lists?.TryWrite(string.Join(' ', Groups));
            if (Groups.Count == 0)
            {
                _lists?.TryComplete();
                _lists = null;
            }
        }
    }

    private static ChannelWriter<string> Start()
    {
        var lists = Channel.CreateBounded<string>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });
        _ = Task.Run(() => RunAsync(lists.Reader));
        return lists.Writer;
    }

    private static async Task RunAsync(ChannelReader<string> lists)
    {
        try
        {
            using var shell = OwnProcess.Spawn("/bin/sh", ["-c", Script, "mgrp-reaper"], [], "/");
            using var output = shell.StandardOutput;
            using var errors = shell.StandardError;
            await using (var input = shell.StandardInput)
            {
                await foreach (var list in lists.ReadAllAsync())
                {
                    await input.WriteLineAsync(list);
                }
            }

            await shell.WaitForExitAsync();
        }
        catch (Exception error) when (error is IOException or Win32Exception)
        {
            // There is no shell, or it was killed. The next manager that starts on this host kills the leftovers instead.
        }
    }
}
