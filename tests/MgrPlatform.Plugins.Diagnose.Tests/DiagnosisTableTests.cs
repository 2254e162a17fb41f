namespace MgrPlatform.Plugins.Diagnose.Tests;

public sealed class DiagnosisTableTests
{
    [Fact]
    public void A_selected_health_check_hides_other_findings_but_not_what_was_skipped()
    {
        var diagnosis = new Diagnosis();
        diagnosis.Findings.Add(new Finding("OSD_DOWN", Harm.BlockedIo, "osd.1", "Cause.") { Explains = ["PG_AVAILABILITY"] });
        diagnosis.Unexplained.Add(new Symptom("SLOW_OPS", "3 slow ops"));
        diagnosis.Skipped.Add(new SkippedAnalysis("scrubs", "no manager is active"));

        Assert.Equal(
            ["The cause of SLOW_OPS is not known", "Skipped: scrubs", "There are results that do not concern SLOW_OPS"],
            DiagnosisTable.Rows(diagnosis, "SLOW_OPS").Select(static row => row.Heading));
    }

    [Fact]
    public void Only_a_complete_diagnosis_without_results_is_shown_as_ok()
    {
        var diagnosis = new Diagnosis();
        Assert.Equal("ok", Assert.Single(DiagnosisTable.Rows(diagnosis, null)).Severity);

        diagnosis.Skipped.Add(new SkippedAnalysis("pgs", "the monitors did not respond"));
        Assert.Equal("info", Assert.Single(DiagnosisTable.Rows(diagnosis, null)).Severity);
    }
}
