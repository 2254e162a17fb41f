namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>OSDs that fail and return again and again. The maps look healthy in between, so only the cluster log reveals them.</summary>
internal static class FlappingOsds
{
    private const int MinReturns = 3;
    private const int GracesInWindow = 10;

    public static async Task FindAsync(PgSurvey survey)
    {
        var window = survey.Grace * GracesInWindow;
        var flapping = (await LogLines.ReadOsdEventsAsync(survey.Cluster))
            .Where(events => survey.IsUp(events.Key))
            .Select(events => (Osd: survey.Model.Osds[events.Key], Failures: FindFailures(events, survey.Now - window)))
            .Where(static entry => entry.Failures.Count >= MinReturns);
        foreach (var host in flapping.GroupBy(static entry => entry.Osd.Location.GetValueOrDefault("host") ?? $"osd.{entry.Osd.Id}"))
        {
            var ids = host.Select(static entry => entry.Osd.Id).ToList();
            var failures = host.MaxBy(static entry => entry.Failures.Count).Failures;
            var subject = ids.Count > 1 ? host.Key : Wording.OsdSubject(ids);
            var cause = $"{Wording.Osds(ids)} {Wording.Is(ids.Count)} flapping between up and down.";
            survey.Add(new Finding("OSD_FLAPPING", Harm.LostRedundancy, subject, cause)
            {
                Evidence = [$"osd.{failures[0].Osd} has failed and returned {failures.Count} times in {Wording.Duration(window)}."],
                Affects = "Each time, the PGs pause their I/O to peer, and then recover.",
                Advice = failures[^1].Kind == OsdEventKind.Crashed
                    ? "The process exits each time. Check 'ceph crash ls', the OSD's log, and the kernel log for a lack of memory."
                    : $"The process keeps running. Check both networks of {host.Key}, including the MTU, and then its disks.",
            });
        }
    }

    /// <summary>The last event before each boot, except for orderly restarts.</summary>
    public static List<OsdEvent> FindFailures(IEnumerable<OsdEvent> events, DateTimeOffset since)
    {
        var all = events.Where(entry => entry.Time > since).ToList();
        return [.. all.Zip(all.Skip(1))
            .Where(static pair => pair.Second.Kind == OsdEventKind.Booted)
            .Where(static pair => pair.First.Kind is not (OsdEventKind.Booted or OsdEventKind.Stopped))
            .Select(static pair => pair.First)];
    }
}
