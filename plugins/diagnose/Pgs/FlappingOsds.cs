using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>OSDs that fail and return again and again, so that the cluster looks healthy in between.</summary>
internal static class FlappingOsds
{
    private const int MinReturns = 3;
    private const int GracesInWindow = 10;

    public static async Task FindAsync(PgSurvey survey)
    {
        var events = await LogLines.ReadOsdEventsAsync(survey.Cluster);
        var flapping = survey.Model.Osds.Values.Where(static osd => osd.IsUp)
            .Select(osd => FindInLog(survey, osd, events[osd.Id]) ?? FindInMap(survey, osd))
            .OfType<Flaps>();
        foreach (var host in flapping.GroupBy(static flaps => flaps.Osd.Location.GetValueOrDefault("host") ?? $"osd.{flaps.Osd.Id}"))
        {
            var ids = host.Select(static flaps => flaps.Osd.Id).ToList();
            var subject = ids.Count > 1 ? host.Key : Wording.OsdSubject(ids);
            var cause = $"{Wording.Osds(ids)} {Wording.Is(ids.Count)} flapping between up and down.";
            survey.Add(new Finding("OSD_FLAPPING", Harm.LostRedundancy, subject, cause)
            {
                Evidence = [host.First().Evidence],
                Affects = "Each time, the PGs pause their I/O to peer, and then recover.",
                Advice = host.First().HasCrashed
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

    private static Flaps? FindInLog(PgSurvey survey, PlacementOsd osd, IEnumerable<OsdEvent> events)
    {
        var window = survey.Grace * GracesInWindow;
        var failures = FindFailures(events, survey.Now - window);
        if (failures.Count < MinReturns)
        {
            return null;
        }

        var evidence = $"osd.{osd.Id} has failed and returned {failures.Count} times in {Wording.Duration(window)}.";
        return new Flaps(osd, evidence, HasCrashed: failures[^1].Kind == OsdEventKind.Crashed);
    }

    /// <summary>Ceph 16.2 keeps only 50 lines of the log, and a file has none.</summary>
    private static Flaps? FindInMap(PgSurvey survey, PlacementOsd osd)
    {
        // Each return of a process that kept running moves the probability 30% of the way to 1.
        const double ThreeReturns = 0.65;
        var history = survey.Map.HistoryOf(osd.Id);
        if (history.Number("laggy_probability") < ThreeReturns
            || survey.Now - CephTime.Parse(history.Text("down_stamp")) is not { } age
            || age >= survey.Grace * GracesInWindow)
        {
            return null;
        }

        var evidence = $"osd.{osd.Id} was marked down at least {MinReturns} times while it was running, last {Wording.Duration(age)} ago.";
        return new Flaps(osd, evidence, HasCrashed: false);
    }

    private sealed record Flaps(PlacementOsd Osd, string Evidence, bool HasCrashed);
}
