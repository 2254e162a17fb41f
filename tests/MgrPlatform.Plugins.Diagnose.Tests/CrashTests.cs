using System.Text.Json;
using MgrPlatform.Plugins.Diagnose.Crashes;
using MgrPlatform.PluginSdk.Documents;

namespace MgrPlatform.Plugins.Diagnose.Tests;

public sealed class CrashTests
{
    private const string ModuleCheck = "RECENT_MGR_MODULE_CRASH";

    private static readonly DateTimeOffset Now = new(2026, 12, 30, 10, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("CRASH_COMMON_SIGNATURE osd.1,osd.2", "osd.1 a h1 19", "osd.2 a h2 19")]
    [InlineData("CRASH_COMMON_HOST h1", "osd.1 a h1 19", "mds.a b h1 19")]
    [InlineData("CRASH_COMMON_VERSION 20", "osd.1 a h1 20", "osd.2 b h2 20")]
    [InlineData("DAEMON_CRASH_LOOP mds.a", "mds.a a h1 19", "mds.a a h1 19", "mds.a b h1 19")]
    [InlineData("RECENT_CRASH", "osd.1 a h1 20", "osd.2 b h2 20", "osd.3 c h3 19")]
    [InlineData("RECENT_CRASH", "osd.1  h1 19", "osd.2  h2 20")]
    public void Crashes_of_the_last_day_are_grouped_by_what_they_share(string expected, params string[] crashes)
    {
        Assert.Equal([expected], Explain(crashes, Now));
        Assert.Empty(Explain(crashes, Now.AddDays(2)));
    }

    [Theory]
    [InlineData("RECENT_CRASH")]
    [InlineData(ModuleCheck)]
    public void The_crashes_of_a_module_are_grouped_by_exception(string check)
    {
        var diagnosis = Raise(check);
        string[] exceptions = ["A", .. Enumerable.Repeat("KeyError", 2000), "B", "C", "D"];

        CrashAnalysis.Explain([.. exceptions.Select(static (exception, id) => OfModule(id, exception))], [], Now, diagnosis);
        diagnosis.AccountForHealthChecks();

        var finding = Assert.Single(diagnosis.Findings);
        Assert.Equal(("MGR_MODULE_CRASH", "m", "ceph crash info 1"), (finding.Id, finding.Subject, finding.Fix));
        Assert.Equal("KeyError has 2,000 reports in 24 hours, the last 30 minutes ago in serve.", finding.Evidence[0]);
        Assert.Equal(["2 more reports have other exceptions."], finding.Evidence.Skip(3));
        Assert.Equal([check], finding.Explains);
        Assert.Empty(diagnosis.Unexplained);
    }

    [Fact]
    public void The_crash_of_a_failed_module_is_no_second_cause()
    {
        var diagnosis = Raise(ModuleCheck);
        diagnosis.Findings.Add(new Finding("MGR_MODULE_FAILED", Harm.Slowness, "m", ""));

        CrashAnalysis.Explain([OfModule(0, "KeyError")], [], Now, diagnosis);
        diagnosis.AccountForHealthChecks();

        Assert.Equal("Found 1 cause.", DiagnosisFindings.Summary(diagnosis));
    }

    [Fact]
    public void Old_crashes_of_modules_are_dismissed_although_a_daemon_has_crashed_since()
    {
        var diagnosis = Raise("RECENT_CRASH", ModuleCheck);

        CrashAnalysis.Explain([new("c", "osd.1", Now.AddDays(3), "", "", ""), OfModule(0, "KeyError")], [], Now.AddDays(3), diagnosis);
        diagnosis.AccountForHealthChecks();

        Assert.Equal("RECENT_CRASH", Assert.Single(diagnosis.Unexplained).Id);
        Assert.Equal("The newest crash report is from 3 days ago, which is more than a day.", diagnosis.Dismissed[ModuleCheck].Reason);
    }

    private static Diagnosis Raise(params string[] codes) => new()
    {
        Health = new HealthReport { Checks = codes.ToDictionary(static code => code, static _ => new HealthReportCheck()) },
    };

    private static Crash OfModule(int id, string exception) => Crash.ReadNew(JsonSerializer.SerializeToElement(new[]
    {
        new
        {
            crash_id = $"{id}",
            timestamp = "2026-12-30T09:30:00Z",
            mgr_module = "m",
            mgr_module_caller = "serve",
            mgr_python_exception = exception,
        },
    }))[0];

    private static List<string> Explain(string[] crashes, DateTimeOffset now)
    {
        var list = JsonSerializer.SerializeToElement(crashes.Select(static crash => crash.Split(' ')).Select(static (words, id) => new
        {
            crash_id = id,
            timestamp = "2026-12-30T09:30:00.123456Z",
            entity_name = words[0],
            stack_sig = words[1],
            utsname_hostname = words[2],
            ceph_version = words[3],
        }));
        var diagnosis = new Diagnosis();
        CrashAnalysis.Explain(Crash.ReadNew(list), [new("osd", "19", 3), new("osd", "20", 3)], now, diagnosis);
        var findings = diagnosis.Findings.Select(static finding => $"{finding.Id} {finding.Subject}");
        return [.. findings, .. diagnosis.Unexplained.Select(static symptom => symptom.Id)];
    }
}
