using System.Text.Json;
using MgrPlatform.Plugins.Diagnose.Crashes;

namespace MgrPlatform.Plugins.Diagnose.Tests;

public sealed class CrashTests
{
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

    [Fact]
    public void The_crash_of_a_module_is_named_and_not_dismissed()
    {
        var list = JsonElement.Parse("""[{"crash_id": "c", "timestamp": "2026-12-30T09:30:00Z", "mgr_module": "m"}]""");
        var diagnosis = new Diagnosis();

        CrashAnalysis.Explain(Crash.ReadNew(list), [], Now, diagnosis);

        var symptom = Assert.Single(diagnosis.Unexplained);
        Assert.Equal(new("RECENT_CRASH", "The manager module m crashed, last 30 minutes ago. See 'ceph crash info c'."), symptom);
    }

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
