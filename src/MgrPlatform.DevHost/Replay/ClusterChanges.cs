using System.Collections.Concurrent;
using MgrPlatform.Commands;

namespace MgrPlatform.DevHost.Replay;

/// <summary>Tracks what has changed in a simulated cluster, so that a recording no longer describes it. Thread-safe.</summary>
public sealed class ClusterChanges
{
    private const string Cluster = "cluster";

    /// <summary>The simulation has the state that the built-in commands of these groups report.</summary>
    private static readonly string[] SimulatedGroups = ["status", "health", "df", "osd", "pg", "fs", "mds", "config", "config-key", "auth"];

    private readonly ConcurrentDictionary<string, int> _counts = new(StringComparer.Ordinal);

    internal bool IsClusterChanged => _counts.GetValueOrDefault(Cluster) > 0;

    /// <summary>Call it before the change, because modules read the cluster as soon as they are notified.</summary>
    public void MarkChanged() => Count(Cluster, 1);

    /// <summary>Runs a command, and counts it if it is a built-in change that succeeds.</summary>
    /// <param name="words">The prefix and the arguments.</param>
    public async Task<CommandResult> TrackAsync(IReadOnlyList<string> words, Func<Task<CommandResult>> run)
    {
        CommandTable[] tables = [CommandCatalog.Monitor.Table, CommandCatalog.Manager.Table];
        if (!tables.Any(table => table.FindLongestPrefix(words)?.Declaration.Traits.HasFlag(CommandTraits.Write) == true))
        {
            return await run();
        }

        Count(ScopeOf(words), 1);
        var result = await run();
        if (!result.IsSuccess)
        {
            Count(ScopeOf(words), -1);
        }

        return result;
    }

    /// <summary>Whether a change may have outdated the recorded reply to a built-in command.</summary>
    internal bool Outdates(IReadOnlyList<string> words) =>
        (IsClusterChanged && SimulatedGroups.Contains(words[0]))
        || (ScopeOf(words) is not Cluster and var scope && _counts.GetValueOrDefault(scope) > 0);

    /// <summary>A test that configures its module, or a module that stores a key, must not lose the recorded incident.</summary>
    private static string ScopeOf(IReadOnlyList<string> words) => words switch
    {
        ["config-key" or "auth" or "log", ..] => words[0],
        ["mgr", "module", ..] => "modules",
        ["config", ..] when words.Any(static word => word.StartsWith("mgr/", StringComparison.Ordinal)) => "module options",
        _ => Cluster,
    };

    private void Count(string scope, int step) => _counts.AddOrUpdate(scope, step, (_, count) => count + step);
}
