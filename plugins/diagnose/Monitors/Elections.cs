using System.Text.RegularExpressions;
using MgrPlatform.Plugins.Diagnose.Pgs;

namespace MgrPlatform.Plugins.Diagnose.Monitors;

/// <summary>Finds more elections in the cluster log than a restart of every monitor causes.</summary>
internal static partial class Elections
{
    public static Finding? Find(IEnumerable<LogLine> log, IReadOnlyList<string> monitors, DateTimeOffset now, TimeSpan window)
    {
        var quorums = log.Where(line => now - line.Time < window)
            .Select(static line => Pattern().Match(line.Message))
            .Where(static match => match.Success)
            .Select(static match => match.Groups["members"].Value.Split(',').Select(static id => $"mon.{id}").ToHashSet())
            .ToList();

        // A monitor that is missing from the first quorum may have left with that election.
        var changes = quorums.Prepend([.. monitors]).Zip(quorums).ToList();
        var departures = changes.SelectMany(static change => change.First.Except(change.Second));
        var unstable = RepeatedFailures.Find(departures.Select(static name => (name, name)), window)
            .ToDictionary(static failures => failures.Subject, static failures => failures.Daemons.Count);
        var needless = changes.Skip(1).Count(static change => change.First.SetEquals(change.Second));
        if (unstable.Count == 0 && needless <= Math.Max(RepeatedFailures.MinCount, monitors.Count))
        {
            return null;
        }

        var subject = unstable.Count > 0 ? string.Join(',', unstable.Keys) : "monitors";
        var cause = $"The monitors have held {quorums.Count} elections in the last {Wording.Duration(window)}.";
        return new Finding("MON_ELECTIONS", Harm.Slowness, subject, cause)
        {
            Evidence = [.. unstable.Select(static monitor => $"{monitor.Key} has left the quorum {monitor.Value} times.")],
            Affects = "Commands, new clients and map changes wait during each election.",
            Advice = QuorumLoss.Advise("responds", unstable.Count > 0 ? Wording.List(unstable.Keys) : "each monitor"),
            Link = QuorumLoss.Procedure,
        };
    }

    [GeneratedRegex(@"^mon\.\S+ is new leader, mons (?<members>\S+) in quorum")]
    private static partial Regex Pattern();
}
