using System.Text.Json;
using System.Text.RegularExpressions;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose.Monitors;

/// <summary>Checks that a manager is active, that it responds, that its modules run, and that the OSDs report to it.</summary>
internal sealed partial class ManagerAnalysis : IAnalysis
{
    public const string ModuleFailedId = "MGR_MODULE_FAILED";
    public const string HungId = "MGR_MODULE_HUNG";

    private const string Affects = "PG states, usage and metrics are stale, and manager commands fail. Client I/O continues.";

    private static readonly string[] ModuleChecks = ["MGR_MODULE_ERROR", "MGR_MODULE_DEPENDENCY"];
    private static readonly string[] OutageChecks = ["MGR_DOWN", "MGR_SIDECAR_STALE"];

    public string Id => "managers";

    public async Task RunAsync(ClusterData cluster, Diagnosis diagnosis)
    {
        diagnosis.Findings.AddRange(ModuleChecks.SelectMany(code => FindFailedModules(diagnosis, code)));
        diagnosis.Findings.AddRange(FindHungModules(diagnosis));
        if (!await cluster.IsLiveAsync())
        {
            diagnosis.Findings.AddRange(diagnosis.Health?.Checks.ContainsKey("MGR_DOWN") == true ? [DescribeAbsent()] : []);
            return;
        }

        var map = await cluster.GetAsync("mgr_map");
        var name = $"mgr.{map.Text("active_name")}";
        var isNew = await IsRecentAsync(cluster, map.Text("active_change"));
        var isAvailable = map.At("available").ValueKind == JsonValueKind.True;
        var loops = await RepeatedFailures.FindInMapsAsync(
            cluster, "mgr dump", map, static old => CephTime.Parse(old.Text("active_change")), FindActive);
        diagnosis.Findings.AddRange(loops.Select(DescribeLoop));
        if (map.Text("active_name").Length == 0)
        {
            diagnosis.Findings.Add(DescribeAbsent());
        }
        else if (!isAvailable && isNew)
        {
            var wait = Wording.Wait((await cluster.GetOptionsAsync()).Grace, "it is not available", "read its log");
            var starting = new Finding("MGR_STARTING", Harm.None, name, $"{name} is taking over.") { Explains = OutageChecks };
            diagnosis.Findings.Add(loops.Count == 0 ? starting with { Advice = wait } : starting);
        }
        else if (!isAvailable || !await RespondsAsync(cluster))
        {
            diagnosis.Findings.Add(DescribeUnresponsive(map, name, isAvailable));
        }
        else if (!isNew)
        {
            await FindMissingReportsAsync(cluster, diagnosis);
        }
    }

    /// <summary>ceph-mgr restarts whenever a module is enabled or disabled.</summary>
    private static RoleHolder[] FindActive(JsonElement map) => map.Text("active_name") is { Length: > 0 } name
        ? [new("The active manager", $"mgr.{name}", map.Text("active_gid"), string.Join(',', map.Items("modules")))]
        : [];

    private static Finding DescribeLoop(RepeatedFailures loop) =>
        new("MGR_RESTART_LOOP", Harm.Slowness, string.Join(',', loop.Daemons.Distinct().Order()), "The managers keep failing over.")
        {
            Evidence = [loop.Evidence],
            Affects = "Manager commands and metrics pause during each takeover. Client I/O continues.",
            Advice = "Unless 'ceph mgr fail' was run that often, read the managers' logs and 'ceph crash ls'. "
                + "Check for a lack of memory, a liveness probe, and a module that delays the beacons.",
        };

    private static async Task<bool> RespondsAsync(ClusterData cluster)
    {
        try
        {
            await cluster.QueryDaemonAsync(CephTarget.Mgr, "pg stat");
            return true;
        }
        catch (MissingDataException)
        {
            return false;
        }
    }

    private static Finding DescribeAbsent() => new("MGR_DOWN", Harm.Slowness, "mgr", "No manager is active.")
    {
        Affects = Affects,
        Advice = "Start a manager on its host, because 'ceph orch' needs a manager itself. If it exits again, read its log.",
        Explains = OutageChecks,
    };

    private static Finding DescribeUnresponsive(JsonElement map, string name, bool isAvailable)
    {
        var hasStandby = map.Items("standbys").Any();
        var cause = isAvailable
            ? $"{name} is the active manager, but does not respond at {map.Text("active_addr")}."
            : $"{name} is the active manager, but has not finished starting.";
        return new Finding("MGR_UNRESPONSIVE", Harm.Slowness, name, cause)
        {
            Affects = Affects,
            Advice = $"Check that {name} runs and is reachable. "
                + (hasStandby ? "A standby can take over." : "There is no standby, so restart it or start another manager."),
            Fix = hasStandby ? Wording.Ceph("mgr fail", map.Text("active_name")) : null,
            Explains = OutageChecks,
        };
    }

    /// <summary>The PG analysis finds the OSDs that have reported to this manager and then stopped.</summary>
    private static async Task FindMissingReportsAsync(ClusterData cluster, Diagnosis diagnosis)
    {
        var status = await cluster.FindAsync("stats_status");
        var hasNoReports = status.ValueKind == JsonValueKind.Undefined && await AreAllPgsUnknownAsync(cluster);
        status = hasNoReports ? status : await cluster.GetAsync("stats_status");
        var missing = status.Items("missing_osds").Select(static osd => osd.GetInt32()).ToHashSet();
        if ((missing.Count == 0 && !hasNoReports) || status.At("collecting").ValueKind == JsonValueKind.True)
        {
            return;
        }

        var map = await cluster.GetAsync("osd_map");
        var up = map.Items("osds").Where(static osd => osd.Number("up") != 0).Select(static osd => (int)osd.Number("osd")).ToList();
        missing = [.. up.Where(osd => hasNoReports || missing.Contains(osd))];
        if (!await IsRecentAsync(cluster, map.Text("last_up_change")))
        {
            await ManagerLink.ExplainAsync(cluster, diagnosis, missing, areAll: missing.Count == up.Count);
        }
    }

    /// <summary>The host withholds the statistics of a new manager for a fixed time, which can be longer than the grace.</summary>
    private static async Task<bool> AreAllPgsUnknownAsync(ClusterData cluster) =>
        (await cluster.QueryDaemonAsync(CephTarget.Mgr, "pg stat")).At("pg_summary").Items("num_pg_by_state").ToList() is [var only]
        && only.Text("name") == "unknown";

    /// <summary>A manager gets as long to start, and an OSD to send its first report, as a PG may be inactive.</summary>
    private static async Task<bool> IsRecentAsync(ClusterData cluster, string time)
    {
        var grace = (await cluster.GetOptionsAsync()).Grace;
        return await cluster.GetNowAsync() - CephTime.Parse(time) < grace;
    }

    private static IEnumerable<Finding> FindFailedModules(Diagnosis diagnosis, string code) =>
        from detail in diagnosis.DetailsOf(code)
        let match = ModulePattern().Match(detail)
        where match.Success
        let module = match.Groups["name"].Value
        let isBlocked = match.Groups["blocked"].Success
        let state = isBlocked ? "is blocked" : "has failed"
        select new Finding(ModuleFailedId, Harm.Slowness, module, $"The manager module {module} {state}.")
        {
            Evidence = [detail.ReplaceLineEndings(" ")],
            Affects = "The module's commands and background work do not run. Client I/O continues.",
            Advice = isBlocked ? "Fix what blocks it. The manager then starts it automatically."
                : code == "MGR_MODULE_DEPENDENCY"
                ? "Install what the module needs on the managers' hosts, or fix the error in the evidence. "
                    + "Then restart the module or the manager, or else disable the module."
                : "The manager's log has the full error. Fix its cause, and then restart the module or the manager.",
            Explains = [code],
        };

    private static IEnumerable<Finding> FindHungModules(Diagnosis diagnosis) =>
        from detail in diagnosis.DetailsOf(HungId)
        let match = HungPattern().Match(detail)
        where match.Success
        let module = match.Groups["name"].Value
        select new Finding(HungId, Harm.Slowness, module, $"A command of the manager module {module} hangs.")
        {
            Evidence = [match.Value],
            Affects = "The module's other commands may wait behind it. Client I/O continues.",
            Advice = "The module's stacks show what it waits for, often an MDS or an OSD. Fix that first. "
                + "Reloading the module aborts the command, which may have been partly applied.",
            Fix = Wording.Ceph("module profile", module, "stacks"),
            Explains = [HungId],
        };

    [GeneratedRegex("^Module '(?<name>[^']+)' [^;]+")]
    private static partial Regex HungPattern();

    [GeneratedRegex("^Module '(?<name>[^']+)' (has failed|(?<blocked>cannot start))")]
    private static partial Regex ModulePattern();
}
