using MgrPlatform.Plugins.Diagnose.Changes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose.Crashes;

/// <summary>Finds what the crash reports of the last day have in common.</summary>
internal sealed class CrashAnalysis : IAnalysis
{
    private const string Check = "RECENT_CRASH";

    /// <summary>Ceph 16.2 lacks it, and counts the exceptions of modules in <see cref="Check"/>.</summary>
    private const string ModuleCheck = "RECENT_MGR_MODULE_CRASH";

    private const int MinCrashesInLoop = 3;

    private static readonly TimeSpan Window = TimeSpan.FromDays(1);

    public string Id => "crashes";

    public async Task RunAsync(ClusterData cluster, Diagnosis diagnosis)
    {
        var checks = (await cluster.GetHealthAsync()).Checks;
        if (!checks.ContainsKey(Check) && !checks.ContainsKey(ModuleCheck))
        {
            return;
        }

        const string Needs = "needs a running cluster and the capability mgr 'allow r'";
        var crashes = Crash.ReadNew(await cluster.QueryAsync(CephTarget.Mgr, new() { ["prefix"] = "crash ls" }, Needs));
        Explain(crashes, await RunningVersion.ReadAsync(cluster), await cluster.GetNowAsync(), diagnosis);
    }

    public static void Explain(List<Crash> all, List<RunningVersion> versions, DateTimeOffset now, Diagnosis diagnosis)
    {
        var ofModule = all.Where(crash => now - crash.Time < Window).ToLookup(static crash => crash.Module.Length > 0);
        var recent = ofModule[false].ToList();
        var open = recent.ToList();
        foreach (var crashes in Shared(static crash => crash.Signature))
        {
            var subject = string.Join(',', Daemons(crashes));
            Report("CRASH_COMMON_SIGNATURE", subject, crashes, "with the same backtrace", "Search Ceph's tracker for the backtrace.");
        }

        foreach (var crashes in Shared(static crash => crash.Host))
        {
            var advice = "Check the memory, the disk controller and the kernel log of the host.";
            Report("CRASH_COMMON_HOST", crashes.Key, crashes, $"on host {crashes.Key}", advice);
        }

        // A version stands out only if the daemons of another one have not crashed.
        if (versions.Exists(version => !recent.Exists(crash => crash.Version == version.Version)))
        {
            foreach (var crashes in Shared(static crash => crash.Version))
            {
                var advice = "Another version in this cluster has not crashed. Read the release notes before you upgrade more daemons.";
                Report("CRASH_COMMON_VERSION", crashes.Key, crashes, $"with version {crashes.Key}", advice);
            }
        }

        foreach (var crashes in recent.GroupBy(static crash => crash.Daemon).Where(static crashes => crashes.Count() >= MinCrashesInLoop))
        {
            Report("DAEMON_CRASH_LOOP", crashes.Key, crashes, "again and again", "Read the backtrace and the log before the next restart.");
        }

        if (open is [var newest, ..])
        {
            var message = $"{Wording.List(Daemons(open))} crashed, last {Wording.Ago(newest.Time, now)}. See '{newest.InfoCommand}'.";
            diagnosis.Unexplained.Add(new Symptom(Check, message));
        }

        var moduleCheck = diagnosis.Health?.Checks.ContainsKey(ModuleCheck) == true ? ModuleCheck : Check;
        ModuleCrashes.Explain(ofModule[true], moduleCheck, now, diagnosis);
        foreach (var crashes in all.GroupBy(crash => crash.Module.Length > 0 ? moduleCheck : Check))
        {
            var age = Wording.Ago(crashes.First().Time, now);
            diagnosis.RuleOut($"The newest crash report is from {age}, which is more than a day.", crashes.Key);
        }

        List<IGrouping<string, Crash>> Shared(Func<Crash, string> key) =>
            [.. open.GroupBy(key).Where(static crashes => crashes.Key.Length > 0 && Daemons(crashes).Count > 1)];

        void Report(string id, string subject, IGrouping<string, Crash> crashes, string how, string advice)
        {
            open = [.. open.Except(crashes)];
            var last = crashes.First();
            diagnosis.Findings.Add(new Finding(id, Harm.LostRedundancy, subject, $"{Wording.List(Daemons(crashes))} crashed {how}.")
            {
                Evidence = [$"There were {crashes.Count():N0} crashes in 24 hours, the last {Wording.Ago(last.Time, now)}."],
                Advice = advice,
                Fix = last.InfoCommand,
                Explains = [Check],
            });
        }
    }

    private static List<string> Daemons(IEnumerable<Crash> crashes) =>
        [.. crashes.Select(static crash => crash.Daemon).Distinct().Order(StringComparer.Ordinal)];
}
