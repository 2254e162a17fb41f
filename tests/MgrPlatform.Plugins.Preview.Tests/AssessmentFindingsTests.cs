using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Preview.Tests;

public sealed class AssessmentFindingsTests
{
    private const string State = """
        {"inactive_pgs": 0, "degraded_pgs": 0, "fullest_osd": 1, "fullest": 0.5, "most_pgs": 9, "free": {"rbd": 1024}, "space": [],
         "failures_checked": {"host": 3}, "failures": [], "most_pgs_osd": 1}
        """;

    private readonly JsonNode _assessment = JsonNode.Parse($$"""
        {"verdict": "safe", "reasons": [], "steps": [], "new_osds": [], "shards_moved": 2, "bytes_moved": 4096, "bytes_moved_if_held": 4096,
         "complete": true, "conditions": [], "shards_pending": 0, "shards_cancelled": 0, "bytes_cancelled": 0,
         "epoch": 1, "dropped_upmaps": 0, "before": {{State}}, "after": {{State}} }
        """)!;

    private ResultFindings Findings => new AssessmentFindings(new(JsonElement.Parse($"{_assessment}")), isPlain: true).ToFindings("unsafe");

    /// <summary>The lines and rows of all sections.</summary>
    private string Text => string.Join('\n', Findings.Sections.Select(static section => string.Join('\n', LinesOf(section)) + '\n'));

    [Fact]
    public void Unknown_sizes_are_not_shown_as_zero()
    {
        _assessment["bytes_moved"] = null;
        _assessment["after"]!["fullest_osd"] = null;
        _assessment["after"]!["free"]!["rbd"] = null;

        Assert.Matches("Data to move: unknown in 2 shards", Text);
        Assert.Matches(@"Fullest OSD +50.0% \(osd.1\) +unknown\n", Text);
        Assert.Matches("Failures survived: host +3 of 3 +at most 3 of 3\n", Text);
        Assert.Matches("Free: rbd +1.0 KiB +unknown\n", Text);
    }

    [Fact]
    public void An_incomplete_result_says_so_first_and_has_no_figures()
    {
        _assessment["verdict"] = "warning";
        _assessment["complete"] = false;
        _assessment["reasons"] = JsonNode.Parse("""[{"severity": "warning", "code": "not_simulated", "text": "Why.", "remedy": null}]""");
        _assessment["shards_moved"] = 0;
        _assessment["conditions"] = new JsonArray("1 OSD is down: osd.3.");

        Assert.Equal("Verdict: warning (incomplete)", Findings.Headline);
        Assert.Equal(["Now: 1 OSD is down: osd.3."], Findings.Context);
        Assert.Equal("It is unknown whether data moves.\n", Text);
        Assert.Equal("Why.", Findings.Incomplete);
    }

    [Fact]
    public void Overlapping_remedies_are_shown_once()
    {
        _assessment["reasons"] = JsonNode.Parse("""
            [{"severity": "unsafe", "code": "not_recovered", "text": "Z.", "remedy": "Wait."},
             {"severity": "unsafe", "code": "inactive", "text": "A.", "remedy": "First start host a."},
             {"severity": "unsafe", "code": "endless_wait", "text": "B.", "remedy": "Unset norecover."},
             {"severity": "warning", "code": "degraded", "text": "C.", "remedy": "First start osd.1."},
             {"severity": "warning", "code": "unknown_sizes", "text": "D.", "remedy": "Wait."}]
            """);

        Assert.Equal(["Wait.", "First start host a.", "Unset norecover.", null, null], Findings.Items.Select(static item => item.Advice));
    }

    [Fact]
    public void A_cluster_with_inactive_pgs_survives_no_failure()
    {
        _assessment["after"]!["inactive_pgs"] = 1;

        Assert.Matches("Failures survived: host +3 of 3 +none", Text);
    }

    [Fact]
    public void Hold_is_mentioned_only_if_it_moves_much_less()
    {
        Assert.DoesNotMatch("hold", Text);

        _assessment["bytes_moved_if_held"] = 1024;

        Assert.Matches("With 'rebalance hold', only about 1.0 KiB would move", Text);
    }

    [Fact]
    public void A_long_script_lists_only_the_steps_that_change_the_verdict()
    {
        _assessment["steps"] = new JsonArray([.. Enumerable.Range(1, 100).Select(static line => new JsonObject
        {
            ["line"] = line,
            ["command"] = "x",
            ["reply"] = "",
            ["meaning"] = line == 70 ? "stop osd.3" : "",
            ["is_simulated"] = line != 50,
            ["verdict"] = line < 70 ? "safe" : "unsafe",
        })]);

        Assert.Matches("^1 +safe +x +no effect\n50 +not simulated +x *\n51 +safe .*\n70 +UNSAFE <-- +x +stop osd.3\n\n", Text);
    }

    [Fact]
    public void The_chart_marks_down_osds_and_keeps_unknown_usage()
    {
        _assessment["osd_usage"] = JsonNode.Parse("""[{"osd": 3, "before": null, "after": 0.5, "is_up": false}]""");

        Assert.Equal("""[["osd.3",null,0.5,"down"]]""", Findings.Sections[^1].Table!.ToJson()["rows"]!.ToJsonString());
    }

    private static IEnumerable<string> LinesOf(FindingsSection section) =>
        section.Table?.ToJson()["rows"]!.AsArray().Select(static row => string.Join(' ', row!.AsArray())) ?? section.Lines;
}
