using System.Text.Json;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>A daemon that holds a role in the file system map or the manager map.</summary>
/// <param name="Gid">It changes with each start of the daemon.</param>
/// <param name="Orders">If this changes, the daemon was told to leave, so that is no failure.</param>
internal sealed record RoleHolder(string Role, string Name, string Gid, string Orders);

/// <summary>Judges the failures of OSDs, monitors, managers and MDSs over time, because each round of a loop looks like a start.</summary>
/// <param name="Subject">The daemon or the role that has failed.</param>
/// <param name="Daemons">The daemon of each failure.</param>
internal sealed record RepeatedFailures(string Subject, IReadOnlyList<string> Daemons, TimeSpan Window)
{
    public const int MinCount = 3;

    private const int MaxEpochs = 60;

    public string Evidence => $"{Subject} has failed {Daemons.Count} times in {Wording.Duration(Window)}.";

    /// <summary>A rolling restart passes a role from daemon to daemon, but takes it from each of them only once.</summary>
    /// <param name="failures">Those within the window.</param>
    public static List<RepeatedFailures> Find(IEnumerable<(string Subject, string Daemon)> failures, TimeSpan window) =>
    [
        .. from daemons in failures.GroupBy(static failure => failure.Subject, static failure => failure.Daemon)
           where daemons.Count() >= MinCount && daemons.Distinct().Count() < daemons.Count()
           select new RepeatedFailures(daemons.Key, [.. daemons], window),
    ];

    /// <summary>Reads older epochs of a map, because the log can be short, and not every monitor logs a takeover.</summary>
    /// <param name="prefix">The command that prints an epoch.</param>
    /// <param name="changedAt">When a role last changed its holder, or any later time.</param>
    public static async Task<List<RepeatedFailures>> FindInMapsAsync(
        ClusterData cluster, string prefix, JsonElement map, Func<JsonElement, DateTimeOffset?> changedAt,
        Func<JsonElement, IEnumerable<RoleHolder>> holdersOf)
    {
        var window = (await cluster.GetOptionsAsync()).FlappingWindow;
        var since = await cluster.GetNowAsync() - window;
        var oldest = await cluster.IsLiveAsync() ? Math.Max(1, (long)map.Number("epoch") - MaxEpochs) : long.MaxValue;
        var present = holdersOf(map).Select(static holder => holder.Gid).ToHashSet();
        List<RoleHolder> former = [];
        for (var epoch = (long)map.Number("epoch") - 1; epoch >= oldest && changedAt(map) > since; epoch--)
        {
            map = await cluster.TryQueryAsync(CephTarget.Mon, new() { ["prefix"] = prefix, ["epoch"] = epoch });
            former.AddRange(holdersOf(map).Where(holder => !present.Contains(holder.Gid)));
        }

        var terms = former.Distinct().GroupBy(static holder => (holder.Role, holder.Name, holder.Gid));
        return Find(terms.Where(static term => term.Count() == 1).Select(static term => (term.Key.Role, term.Key.Name)), window);
    }
}
