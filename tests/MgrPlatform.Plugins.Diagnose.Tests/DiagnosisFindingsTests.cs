using MgrPlatform.PluginSdk.Documents;

namespace MgrPlatform.Plugins.Diagnose.Tests;

public sealed class DiagnosisFindingsTests
{
    [Fact]
    public void A_health_check_that_no_finding_explains_is_listed_as_unexplained()
    {
        var check = new HealthReportCheck { Summary = new HealthSummary { Message = "bad" } };
        var checks = new Dictionary<string, HealthReportCheck> { ["A"] = check, ["B"] = check, ["C"] = check with { Muted = true } };
        var diagnosis = new Diagnosis { Health = new HealthReport { Status = "HEALTH_WARN", Checks = checks } };
        diagnosis.Findings.Add(new Finding("SLOW", Harm.Slowness, "osd.1", "It is slow.") { Extent = 9 });
        diagnosis.Findings.Add(new Finding("DOWN", Harm.BlockedIo, "a", "It is down.") { Explains = ["A"], Fix = "ceph -s" });

        diagnosis.Examined.Add("pgs");
        diagnosis.AccountForHealthChecks();
        diagnosis.SortByHarm();

        var findings = DiagnosisFindings.Of(diagnosis, showsAll: false);
        Assert.Equal(("Ceph health: HEALTH_WARN", "warning"), (findings.Headline, findings.Severity));
        Assert.Equal(["  A: bad", "  B: bad"], findings.Context);
        Assert.Equal(
            [("critical", "DOWN a (blocked I/O)", "It is down.", "ceph -s"), ("warning", "SLOW osd.1 (slowness)", "It is slow.", null)],
            findings.Items.Select(static item => (item.Severity, item.Title, item.Text, item.Fix)));
        Assert.Equal(["NOT EXAMINED B: bad", "MUTED C: bad"], findings.Sections[0].Lines);
        Assert.Equal(["Found 2 causes. The cause of 1 symptom is not known.", "Examined: pgs."], findings.Summary.Take(2));
        Assert.Equal("The cause of B is not known.", findings.Incomplete);
    }

    [Fact]
    public async Task A_check_without_a_finding_keeps_its_details_and_its_daemons_are_grouped_by_host()
    {
        var cluster = new Monitors.DaemonCluster();
        cluster.Documents["osd_metadata"] = """{"0": {"hostname": "h0"}, "1": {"hostname": "h1"}, "10": {"hostname": "h1"}}""";
        string[] details = ["osd.0 is slow", "osd.1 waits for osd.10.", "osd.10 and osd.99 are slow"];
        cluster.Raise("NEW", details);
        cluster.Raise("POOL_NO_REDUNDANCY", "pool 'p' has no replicas");

        await cluster.RunAsync(new Crashes.CrashAnalysis());

        Assert.Equal(
            [
                "NOT EXAMINED POOL_NO_REDUNDANCY: It reports a setting, and not a failure.", "  pool 'p' has no replicas",
                "NOT EXAMINED NEW: NEW", "  On host h1: osd.1, osd.10", "  On host h0: osd.0",
                .. details.Select(static line => $"  {line}"),
            ],
            DiagnosisFindings.Of(cluster.Diagnosis, showsAll: false).Sections[0].Lines);
        var json = DiagnosisJson.Format(cluster.Diagnosis);
        Assert.Equal("""{"host":"h1","daemons":["osd.1","osd.10"]}""", json["unexplained"]![0]!["hosts"]![0]!.ToJsonString());
        Assert.Equal(details, json["health"]!["checks"]![0]!["detail"]!.AsArray().GetValues<string>());
        Assert.EndsWith(details[^1], DiagnosisTable.Rows(cluster.Diagnosis, "NEW")[0].Details, StringComparison.Ordinal);
    }

    [Fact]
    public void A_finding_that_names_only_a_place_is_not_counted_as_a_cause()
    {
        var diagnosis = new Diagnosis();
        diagnosis.Findings.Add(new Finding("OSD_DOWN", Harm.BlockedIo, "osd.1", "It is down."));
        Assert.Equal("Found only the place of 1 fault.", DiagnosisFindings.Summary(diagnosis));

        diagnosis.Findings.Add(new Finding("FLAG_PAUSE", Harm.BlockedIo, "pause", "It is set."));
        Assert.Equal("Found 1 cause, and only the place of 1 fault.", DiagnosisFindings.Summary(diagnosis));
    }

    [Fact]
    public void A_skipped_analysis_is_not_shown_as_healthy()
    {
        var diagnosis = new Diagnosis();
        Assert.Equal("Found no fault.", DiagnosisFindings.Summary(diagnosis));
        Assert.StartsWith("Not examined: ", DiagnosisFindings.Of(diagnosis, showsAll: false).Summary[^1], StringComparison.Ordinal);

        diagnosis.Skipped.Add(new SkippedAnalysis("pgs", "no data"));
        Assert.Equal("Found no cause. The diagnosis is incomplete.", DiagnosisFindings.Summary(diagnosis));
        Assert.Equal("Skipped pgs: no data", DiagnosisFindings.Of(diagnosis, showsAll: false).Incomplete);
    }

    [Fact]
    public void Degraded_pgs_are_a_warning_even_if_nothing_is_at_fault()
    {
        var diagnosis = new Diagnosis();
        diagnosis.Findings.Add(new Finding("BACKFILL", Harm.None, "cluster", "Data moves.") { Extent = 9 });
        diagnosis.Findings.Add(new Finding("RESTART", Harm.None, "a", "It has stopped.") { HasTemporaryHarm = true });

        diagnosis.SortByHarm();

        Assert.Equal(
            [("warning", "RESTART a (probably temporary)"), ("info", "BACKFILL cluster (no fault)")],
            DiagnosisFindings.Of(diagnosis, showsAll: false).Items.Select(static item => (item.Severity, item.Title)));
        Assert.Equal("warning", $"{DiagnosisJson.Format(diagnosis)["findings"]![0]!["severity"]}");
    }

    [Fact]
    public void A_fallback_is_printed_once_after_its_findings_with_one_command_per_line()
    {
        var down = new Finding("DOWN", Harm.BlockedIo, "a", "It is down.") { Advice = "Start it.", Fallback = "Else.", Fix = "x && y" };
        var diagnosis = new Diagnosis { Findings = { down with { Precaution = "x" }, down with { Subject = "b" } } };

        Assert.Equal(
            [("DOWN a (blocked I/O)", "x"), ("DOWN b (blocked I/O)", null), ("Fallback for a and b", "x &&\ny")],
            DiagnosisFindings.Of(diagnosis, showsAll: false).Items.Select(static item => (item.Title, item.Fix)));
        var json = DiagnosisJson.Format(diagnosis)["findings"]![1]!;
        Assert.Equal(("x && y", "Start it. Else.", true), ($"{json["fix"]}", $"{json["advice"]}", (bool)json["is_fallback"]!));
    }

    [Fact]
    public void A_name_is_quoted_for_the_shell() =>
        Assert.Equal(@"ceph osd pool set 'it'\''s $x' size 3", Wording.Ceph("osd pool set", "it's $x", "size", 3));
}
