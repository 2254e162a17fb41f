using MgrPlatform.Plugins.Diagnose.Monitors;

namespace MgrPlatform.Plugins.Diagnose.Crashes;

/// <summary>Sums up the crash reports of manager modules, of which one fault can leave thousands.</summary>
internal static class ModuleCrashes
{
    private const int MaxExceptions = 3;

    /// <param name="crashes">The newest comes first.</param>
    /// <param name="check">The code of the health check that counts them.</param>
    public static void Explain(IEnumerable<Crash> crashes, string check, DateTimeOffset now, Diagnosis diagnosis)
    {
        foreach (var ofModule in crashes.GroupBy(static crash => crash.Module))
        {
            var module = ofModule.Key;
            var kinds = ofModule.GroupBy(static crash => crash.Exception).OrderByDescending(static same => same.Count()).ToList();
            List<string> evidence = [.. kinds.Take(MaxExceptions).Select(same => Describe([.. same], now))];
            if (kinds.Skip(MaxExceptions).Sum(static same => same.Count()) is > 0 and var rest)
            {
                evidence.Add($"{Wording.Count(rest, "more report")} {Wording.Has(rest)} other exceptions.");
            }

            // The reports of a module that is down are evidence of that failure, and not a second cause.
            var index = diagnosis.Findings.FindIndex(finding => finding.Id == ManagerAnalysis.ModuleFailedId && finding.Subject == module);
            var found = index >= 0 ? diagnosis.Findings[index]
                : new Finding("MGR_MODULE_CRASH", Harm.Slowness, module, $"The manager module {module} has raised an exception.")
                {
                    Affects = "The calls that raised it have failed. The manager and client I/O continue.",
                    Advice = "Read the backtrace. When its cause is fixed, 'ceph crash archive-all' clears the health check.",
                    Extent = ofModule.Count(),
                };
            found = found with
            {
                Evidence = [.. found.Evidence, .. evidence],
                Fix = kinds[0].First().InfoCommand,
                Explains = [.. found.Explains, check],
            };
            if (index >= 0)
            {
                diagnosis.Findings[index] = found;
            }
            else
            {
                diagnosis.Findings.Add(found);
            }
        }
    }

    private static string Describe(List<Crash> same, DateTimeOffset now)
    {
        var last = same[0];
        var exception = last.Exception.Length > 0 ? last.Exception : "An exception";
        var place = last.Caller.Length > 0 ? $" in {last.Caller}" : "";
        return $"{exception} has {Wording.Count(same.Count, "report")} in 24 hours, the last {Wording.Ago(last.Time, now)}{place}.";
    }
}
