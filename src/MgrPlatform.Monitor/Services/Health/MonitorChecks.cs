using System.Globalization;
using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Services.TimeCheck;
using MgrPlatform.Wire.Maps.Health;

namespace MgrPlatform.Monitor.Services.Health;

/// <summary>The health checks of the monitors themselves, mostly with Ceph's codes and messages.</summary>
internal static class MonitorChecks
{
    private const string ClockSkew = "MON_CLOCK_SKEW";
    private const string OldVersion = "DAEMON_OLD_VERSION";

    private static readonly string[] FromMemberReports = ["MON_DISK_CRIT", "MON_DISK_LOW", "MON_DISK_BIG", SlowDisk.Code, "SLOW_OPS"];

    /// <param name="committed">
    /// The current checks. After an election, each stays until the reports that it depends on have arrived. Clearing it even briefly
    /// would remove its mute.
    /// </param>
    public static SortedDictionary<string, HealthCheck> Of(
        MonitorContext monitor,
        IReadOnlyDictionary<string, MemberReport> members,
        TimeCheckService clocks,
        VersionCheck versions,
        IReadOnlyDictionary<string, HealthCheck> committed)
    {
        var checks = new SortedDictionary<string, HealthCheck>(StringComparer.Ordinal);
        AddMissing(monitor, checks);
        AddBrokenLinks(monitor, checks);
        AddDisks(monitor, members, checks);
        AddSkew(monitor, clocks, checks);
        if (SlowOperations.Check(members) is { } slow)
        {
            checks["SLOW_OPS"] = slow;
        }

        if (versions.Find(isRaised: committed.ContainsKey(OldVersion)) is { } old)
        {
            checks[OldVersion] = old;
        }

        if (monitor.Options.Osds.DownOutInterval == TimeSpan.MaxValue)
        {
            checks["OSD_NO_DOWN_OUT_INTERVAL"] = new HealthCheck(
                HealthSeverity.Warning, $"mon {monitor.Name} has mon_osd_down_out_interval set to 0",
                ["a failed OSD is never marked out, so its data is not recovered elsewhere (as with noout)"], 1);
        }

        if (monitor.Config.Get(MonitorKeys.EmergencyCiphers).Length > 0)
        {
            checks["AUTH_EMERGENCY_CIPHERS_SET"] =
                new HealthCheck(HealthSeverity.Warning, "Monitors are configured to use emergency allowed ciphers", [], 1);
        }

        var awaitsReports = members.Count < monitor.Quorum.Count;
        var awaitsClocks = monitor.Quorum.Any(rank => rank != monitor.Rank && !clocks.Skews.ContainsKey(rank));
        foreach (var (code, check) in committed)
        {
            if ((awaitsReports && FromMemberReports.Contains(code)) || (awaitsClocks && code == ClockSkew))
            {
                checks[code] = check;
            }
        }

        if (SlowDisk.Check(monitor, members) is { } slowDisks)
        {
            checks.TryAdd(SlowDisk.Code, slowDisks);
        }

        return checks;
    }

    private static void AddMissing(MonitorContext monitor, SortedDictionary<string, HealthCheck> checks)
    {
        var map = monitor.MonMap;
        var missing = Enumerable.Range(0, map.Ranks.Count).Except(monitor.Quorum).ToList();
        if (missing.Count == 0 || !monitor.IsInQuorum)
        {
            return;
        }

        var names = string.Join(',', monitor.Quorum.Select(rank => map.Ranks[rank]));
        checks["MON_DOWN"] = new HealthCheck(
            HealthSeverity.Warning,
            $"{missing.Count}/{map.Ranks.Count} mons down, quorum {names}",
            [.. missing.Select(
                rank => $"mon.{map.Ranks[rank]} (rank {rank}) addr {map.Monitors[map.Ranks[rank]].Addresses} is down (out of quorum)")],
            missing.Count);
    }

    private static void AddBrokenLinks(MonitorContext monitor, SortedDictionary<string, HealthCheck> checks)
    {
        var links = monitor.BrokenLinks().Select(static link => $"Netsplit detected between mon.{link.One} and mon.{link.Other}").ToList();
        if (links.Count > 0)
        {
            var summary = $"{links.Count} network partition{(links.Count == 1 ? "" : "s")} detected";
            checks["MON_NETSPLIT"] = new HealthCheck(HealthSeverity.Warning, summary, links, links.Count);
        }
    }

    private static void AddDisks(
        MonitorContext monitor, IReadOnlyDictionary<string, MemberReport> members, SortedDictionary<string, HealthCheck> checks)
    {
        var options = monitor.Options;
        Add("MON_DISK_CRIT", HealthSeverity.Error, "very low on available space", Available, report =>
            report.Space.AvailablePercent <= options.DataAvailableCritical);
        Add("MON_DISK_LOW", HealthSeverity.Warning, "low on available space", Available, report =>
            report.Space.AvailablePercent <= options.DataAvailableWarn && report.Space.AvailablePercent > options.DataAvailableCritical);
        Add("MON_DISK_BIG", HealthSeverity.Warning, "using a lot of disk space", Taken, report =>
            report.Space.StoreBytes > options.DataSizeWarn);

        string Available(MemberReport report) => $"has {report.Space.AvailablePercent}% avail";

        string Taken(MemberReport report) =>
            $"is {report.Space.StoreBytes >> 20} MiB >= mon_data_size_warn ({options.DataSizeWarn >> 20} MiB)";

        void Add(string code, HealthSeverity severity, string what, Func<MemberReport, string> detail, Func<MemberReport, bool> isWrong)
        {
            var found = members.Where(member => isWrong(member.Value)).ToList();
            if (found.Count > 0)
            {
                var (plural, verb) = found.Count == 1 ? ("", "is") : ("s", "are");
                checks[code] = new HealthCheck(
                    severity,
                    $"mon{plural} {string.Join(',', found.Select(static member => member.Key))} {verb} {what}",
                    [.. found.Select(member => $"mon.{member.Key} {detail(member.Value)}")],
                    found.Count);
            }
        }
    }

    private static void AddSkew(MonitorContext monitor, TimeCheckService clocks, SortedDictionary<string, HealthCheck> checks)
    {
        var allowed = monitor.Options.ClockDriftAllowed.TotalSeconds;
        var skewed = clocks.Skews.Where(member => member.Value > allowed && member.Key < monitor.MonMap.Ranks.Count).ToList();
        if (skewed.Count == 0)
        {
            return;
        }

        checks[ClockSkew] = new HealthCheck(
            HealthSeverity.Warning,
            "clock skew detected on " + string.Join(", ", skewed.Select(member => "mon." + monitor.MonMap.Ranks[member.Key])),
            [
                .. skewed.Select(member => string.Create(
                    CultureInfo.InvariantCulture,
                    $"mon.{monitor.MonMap.Ranks[member.Key]} clock skew {member.Value:0.######}s > max {allowed:0.###}s " +
                    $"(latency {clocks.Latencies.GetValueOrDefault(member.Key):0.######}s)")),
            ],
            skewed.Count);
    }
}
