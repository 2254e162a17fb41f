namespace MgrPlatform.Plugins.Diagnose.Pgs;

/// <summary>OSDs that fail and return again and again, so that the cluster looks healthy in between.</summary>
internal static class FlappingOsds
{
    private const int MinReturns = RepeatedFailures.MinCount;

    /// <param name="disconnected">The OSDs whose failures a network finding explains.</param>
    public static async Task FindAsync(PgSurvey survey, IReadOnlySet<int> disconnected)
    {
        var events = await LogLines.ReadOsdEventsAsync(survey.Cluster);
        var history = new FailureHistory(survey);
        List<Flaps> flapping = [];
        foreach (var osd in survey.Model.Osds.Keys.OrderByDescending(survey.Map.DownAt))
        {
            var flaps = FindInLog(survey, osd, events[osd]) ?? await FindInOlderMapsAsync(survey, osd, history) ?? FindInMap(survey, osd);
            if (flaps is not null && (flaps.HasCrashed || !disconnected.Contains(osd)))
            {
                flapping.Add(flaps);
            }
        }

        foreach (var host in flapping.GroupBy(flaps => (Name: survey.HostOf(flaps.Osd), flaps.HasCrashed)))
        {
            var ids = host.Select(static flaps => flaps.Osd).ToList();
            var subject = ids.Count > 1 ? host.Key.Name : Wording.OsdSubject(ids);
            var isLoop = host.Key.HasCrashed && !ids.TrueForAll(survey.IsUp);
            var cause = $"{Wording.Osds(ids)} {Wording.Is(ids.Count)} {(isLoop ? "in a crash loop" : "flapping between up and down")}.";
            survey.Add(new Finding(isLoop ? "OSD_CRASH_LOOP" : "OSD_FLAPPING", Harm.LostRedundancy, subject, cause)
            {
                Evidence = [host.First().Evidence],
                Affects = "Each time, the PGs pause their I/O to peer, and then recover.",
                Advice = host.Key.HasCrashed
                    ? "The process exits each time. Check 'ceph crash ls', the OSD's log, and the kernel log for a lack of memory."
                    : $"The process keeps running. Check both networks of {host.Key.Name}, including the MTU, and then its disks.",

                // It comes before the advice to start the OSD again.
                Extent = isLoop ? survey.Model.Pgs.Count + 1 : 0,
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

    private static Flaps? FindInLog(PgSurvey survey, int osd, IEnumerable<OsdEvent> events)
    {
        var window = survey.Options.FlappingWindow;
        var failures = FindFailures(events, survey.Now - window);
        if (!survey.IsUp(osd) && events.LastOrDefault() is { Kind: not (OsdEventKind.Booted or OsdEventKind.Stopped) } last)
        {
            failures.Add(last);
        }

        return RepeatedFailures.Find(failures.Select(_ => ($"osd.{osd}", $"osd.{osd}")), window) is [var repeated]
            ? new Flaps(osd, repeated.Evidence, HasCrashed: failures[^1].Kind == OsdEventKind.Crashed)
            : null;
    }

    private static async Task<Flaps?> FindInOlderMapsAsync(PgSurvey survey, int osd, FailureHistory history)
    {
        var window = survey.Options.FlappingWindow;
        return await history.HasCrashedRepeatedlyAsync(osd, MinReturns, survey.Now - window)
            ? new Flaps(osd, $"osd.{osd} has crashed at least {MinReturns} times in {Wording.Duration(window)}.", HasCrashed: true)
            : null;
    }

    /// <summary>Ceph 16.2 keeps only 50 lines of the log, and a file has none.</summary>
    private static Flaps? FindInMap(PgSurvey survey, int osd)
    {
        // Each return of a process that kept running moves the probability 30% of the way to 1.
        const double ThreeReturns = 0.65;
        var history = survey.Map.HistoryOf(osd);
        if (!survey.IsUp(osd)
            || history.Number("laggy_probability") < ThreeReturns
            || survey.Now - CephTime.Parse(history.Text("down_stamp")) is not { } age
            || age >= survey.Options.FlappingWindow)
        {
            return null;
        }

        var evidence = $"osd.{osd} was marked down at least {MinReturns} times while it was running, last {Wording.Duration(age)} ago.";
        return new Flaps(osd, evidence, HasCrashed: false);
    }

    private sealed record Flaps(int Osd, string Evidence, bool HasCrashed);
}
