using System.Text.Json;
using MgrPlatform.Plugins.Diagnose.Pgs;
using MgrPlatform.PluginSdk.Documents;

namespace MgrPlatform.Plugins.Diagnose.Tests;

public sealed class HealthAccountTests
{
    public static TheoryData<string> Checks => [.. Read("check")];

    public static TheoryData<string> Flags => [.. Read("flag")];

    [Theory]
    [MemberData(nameof(Checks))]
    public void A_health_check_is_shown_as_not_examined_until_a_test_rules_it_out(string code)
    {
        var diagnosis = Raise(code, "summary");
        Assert.StartsWith($"NOT EXAMINED {code}: ", Notes(diagnosis)[0], StringComparison.Ordinal);
        var json = JsonElement.Parse(DiagnosisJson.Format(diagnosis).ToJsonString());
        Assert.False(Assert.Single(json.Items("unexplained").Concat(json.Items("dismissed"))).GetProperty("examined").GetBoolean());

        diagnosis = Raise(code, "summary");
        diagnosis.RuleOut("The test passed.", code, "noup", "nodown", "noin", "noout");
        Assert.Matches($"^DISMISSED {code}: .*The test passed.$", Notes(diagnosis)[0]);
    }

    [Theory]
    [MemberData(nameof(Flags))]
    public void A_flag_is_not_covered_by_the_finding_or_the_test_of_another_flag(string flag)
    {
        var diagnosis = Raise("OSDMAP_FLAGS", $"named,{flag},tested flag(s) set");
        diagnosis.Findings.Add(new Finding("FLAG", Harm.BlockedIo, "named", "") { Flags = ["named"] });
        diagnosis.RuleOut("It has no effect.", "tested");

        var expected = $"NOT EXAMINED OSDMAP_FLAGS: No test has ruled out the flag {flag}.";
        Assert.Equal([expected, "  For tested: It has no effect."], Notes(diagnosis));
        Assert.Equal(["OSDMAP_FLAGS"], diagnosis.Findings[0].Explains);
    }

    [Fact]
    public void A_flag_that_a_finding_names_needs_no_note_however_often_the_checks_are_counted()
    {
        var diagnosis = Raise("OSDMAP_FLAGS", "noout flag(s) set");
        diagnosis.Findings.Add(new Finding("DOWN", Harm.LostRedundancy, "osd.1", "") { Flags = ["noout"] });
        diagnosis.AccountForHealthChecks();

        Assert.Empty(Notes(diagnosis));
    }

    [Fact]
    public void The_flags_of_OSDs_and_buckets_are_read_from_the_details()
    {
        const string Json = """{"detail": [{"message": "osd.0 has flags NOOUT"}, {"message": "host h has flags NOIN,NOOUT"}]}""";
        var check = JsonSerializer.Deserialize<HealthReportCheck>(Json, JsonSerializerOptions.Web);

        Assert.Equal(["noout", "noin"], FlagTests.FlagsOf("OSD_FLAGS", check!));
    }

    [Fact]
    public void Every_unexplained_check_is_counted_once_and_named()
    {
        var diagnosis = new Diagnosis { Unexplained = { new("A", "one"), new("A", "two"), new("B", "three") } };

        Assert.Equal("Found no cause. The cause of 2 symptoms is not known.", DiagnosisFindings.Summary(diagnosis));
        Assert.Equal("The cause of A and B is not known.", DiagnosisFindings.Of(diagnosis, showsAll: false).Incomplete);
    }

    [Fact]
    public void Every_examined_check_is_one_that_Ceph_or_mgrp_raises()
    {
        string[] own = ["MGR_MONITORS_UNREACHABLE", "MGR_MODULE_HUNG", "DIAGNOSE_SLOW_OSD"];

        Assert.Equal(own, DiagnoseModule.HealthChecks.Split('|').Except(Read("check")));
    }

    [Theory]
    [InlineData("RECENT_MGR_MODULE_CRASH")]
    [InlineData("POOL_APP_NOT_ENABLED")]
    public void The_details_of_a_check_are_limited(string code)
    {
        var json = JsonSerializer.Serialize(new { detail = Enumerable.Range(0, 1000).Select(static line => new { message = $"{line}" }) });
        var check = JsonSerializer.Deserialize<HealthReportCheck>(json, JsonSerializerOptions.Web)!;
        var checks = new Dictionary<string, HealthReportCheck> { [code] = check };
        var diagnosis = new Diagnosis { Health = new HealthReport { Checks = checks } };

        Assert.Equal(["  18", "  ... and 981 more; '-f json' lists all"], Notes(diagnosis)[19..]);
    }

    private static IEnumerable<string> Read(string kind) => File.ReadLines(Path.Combine(AppContext.BaseDirectory, "ceph-symptoms.tsv"))
        .Select(static line => line.Split('\t'))
        .Where(row => row[0] == kind)
        .Select(static row => row[1]);

    private static Diagnosis Raise(string code, string summary)
    {
        var checks = new Dictionary<string, HealthReportCheck> { [code] = new() { Summary = new HealthSummary { Message = summary } } };
        return new Diagnosis { Health = new HealthReport { Status = "HEALTH_WARN", Checks = checks } };
    }

    private static List<string> Notes(Diagnosis diagnosis)
    {
        diagnosis.AccountForHealthChecks();
        return [.. DiagnosisFindings.Of(diagnosis, showsAll: false).Sections[0].Lines];
    }
}
