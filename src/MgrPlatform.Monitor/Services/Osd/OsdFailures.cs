using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd.Crush;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Tracks the OSDs' failure reports about their peers, and decides when they justify marking an OSD down. Only the leader has
/// them.
/// </summary>
internal sealed class OsdFailures(Func<OsdMapOptions> current, Func<UTime> wallClock)
{
    private readonly SortedDictionary<int, Dictionary<int, TimeSpan>> _reports = [];

    /// <summary>The OSDs that have at least one failure report.</summary>
    public IReadOnlyCollection<int> Suspects => _reports.Keys;

    /// <param name="since">When the reporter last heard from the target, on the monitor's monotonic clock.</param>
    public void Report(int target, int reporter, TimeSpan since)
    {
        if (!_reports.TryGetValue(target, out var reports))
        {
            _reports[target] = reports = [];
        }

        reports.TryAdd(reporter, since);
    }

    /// <summary>Cancels a report, because the reporter has heard from the target again.</summary>
    public void Withdraw(int target, int reporter)
    {
        if (_reports.TryGetValue(target, out var reports) && reports.Remove(reporter) && reports.Count == 0)
        {
            _reports.Remove(target);
        }
    }

    public void Forget(int target) => _reports.Remove(target);

    public void Clear() => _reports.Clear();

    /// <summary>Whether a suspect's reporters have stopped sending it heartbeats, and so would never cancel their reports.</summary>
    public bool IsStale(int target, TimeSpan now) =>
        now - _reports[target].Values.Max() - current().HeartbeatGrace >= current().Config.Get(MonitorKeys.HeartbeatStale);

    /// <summary>Discards the reports of reporters that no longer exist.</summary>
    public void ForgetReporters(Func<int, bool> exists)
    {
        foreach (var target in _reports.Keys.ToList())
        {
            foreach (var reporter in _reports[target].Keys.Where(reporter => !exists(reporter)).ToList())
            {
                Withdraw(target, reporter);
            }
        }
    }

    /// <summary>
    /// Whether reporters in enough different subtrees have reported the target, and the grace period has passed since any of them
    /// last heard from it.
    /// </summary>
    public bool IsFailed(PendingOsdMap map, int target, TimeSpan now)
    {
        if (!_reports.TryGetValue(target, out var reports))
        {
            return false;
        }

        var options = current();
        var failedFor = now - reports.Values.Max();
        var domains = reports.Keys.Select(reporter => FailureDomainOf(map, reporter, options)).Distinct().Take(options.MinDownReporters);
        return failedFor >= options.HeartbeatGrace
            && domains.Count() >= options.MinDownReporters
            && failedFor >= GraceOf(map, target, failedFor, reports.Keys, options);
    }

    private static int FailureDomainOf(PendingOsdMap map, int osd, OsdMapOptions options)
    {
        var crush = map.Crush;
        var place = crush.AncestorsOf(osd).FirstOrDefault(
            bucket => crush.TypeNames.GetValueOrDefault(bucket.Type) == options.ReporterSubtreeLevel);
        return place?.Id ?? osd;
    }

    // The grace period grows with the laggy history of the target and of its reporters. An OSD is laggy if it was marked down
    // earlier although it was only slow.
    private TimeSpan GraceOf(
        PendingOsdMap map, int target, TimeSpan failedFor, Dictionary<int, TimeSpan>.KeyCollection reporters, OsdMapOptions options)
    {
        if (!options.Config.Get(MonitorKeys.AdjustsHeartbeatGrace))
        {
            return options.HeartbeatGrace;
        }

        var own = LaggySeconds(map, target, failedFor, options);
        var peers = reporters.Average(reporter => LaggySeconds(map, reporter, SinceLastDown(map, reporter), options));
        return options.HeartbeatGrace + TimeSpan.FromSeconds(own + peers);
    }

    private TimeSpan SinceLastDown(PendingOsdMap map, int osd)
    {
        var age = wallClock().ToTimeSpan() - map.ExtraInfoOf(osd).DownStamp.ToTimeSpan();
        return age > TimeSpan.Zero ? age : TimeSpan.Zero;
    }

    /// <summary>The time that an OSD's laggy history adds to a timeout. It decays with the time since its failure.</summary>
    public static double LaggySeconds(PendingOsdMap map, int osd, TimeSpan awayFor, OsdMapOptions options)
    {
        var info = map.ExtraInfoOf(osd);
        var decay = Math.Pow(0.5, awayFor / options.LaggyHalfLife);
        return decay * info.LaggyInterval * info.LaggyShare();
    }
}
