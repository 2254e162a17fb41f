using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Calls;
using MgrPlatform.Modules.Features.Routes;

namespace MgrPlatform.Modules.Tests.Findings;

public sealed class FindingsReplyTests
{
    private const string Fix = "ceph osd pool set a size 3 && ceph osd pool set a min_size 2";

    private const string Sample = $$$"""
        {"headline": "Health: ok", "severity": "ok", "context": ["Now: idle"], "summary": ["Found 4."],
         "items": [
           {"severity": "warning", "text": "Redundancy drops for many PGs of the pools a and b.", "advice": "Wait."},
           {"severity": "critical", "title": "DOWN osd.1", "text": "It is down, and has been down for an hour.", "evidence": ["A.", "B."]},
           {"severity": "info", "title": "SIZE", "subject": "a", "text": "is 2", "fix": "{{{Fix}}}", "advice": "Grow.", "args": {"p": "a"}},
           {"severity": "info", "title": "SIZE", "subject": "b", "text": "is 1", "advice": "Grow.", "more": "... and 5 more"}],
         "sections": [
           {"table": {"columns": [{"key": "severity"}, {"key": "step"}], "rows": [["safe", "stop osd.1, then wait until all is clean"]]}},
           {"chart": "usage", "table": {"columns": [{"key": "osd"}, {"key": "used", "kind": "percent"}], "rows": [["osd.1", 0.5]]}},
           {"lines": ["A note."]}]}
        """;

    [Fact]
    public void A_pipe_gets_plain_text_without_the_chart() => Assert.Equal(
        $"""
        Health: ok
        Now: idle
        - Redundancy drops for many PGs of the pools a and b.
        Wait.

        CRITICAL DOWN osd.1
          Cause:    It is down, and has been down for an hour.
          Evidence: A.
                    B.

        INFO SIZE
          a: is 2
            {Fix}
          b: is 1
          ... and 5 more
          Grow.

        SEVERITY  STEP
        safe      stop osd.1, then wait until all is clean

        A note.
        Found 4.

        """,
        Reply(Sample).OutputText);

    [Fact]
    public void On_a_terminal_everything_but_a_fix_is_wrapped()
    {
        var text = Reply(Sample, terminal: new(40, HasColor: false)).OutputText;

        Assert.Equal([$"    {Fix}"], text.Split('\n').Where(static line => line.Length > 40));
        Assert.Equal(Words(Reply(Sample).OutputText), Words(text));

        static string[] Words(string text) => text.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries);
    }

    [Theory]
    [InlineData("\e[1;32mHealth: ok\e[0m\n")]
    [InlineData("\e[1;33m-\e[0m Redundancy")]
    [InlineData("\e[1;31mCRITICAL\e[0m DOWN")]
    [InlineData("\e[1;32msafe\e[0m      stop")]
    public void Severities_have_color(string expected) =>
        Assert.Contains(expected, Reply(Sample, terminal: new(80, HasColor: true)).OutputText, StringComparison.Ordinal);

    [Fact]
    public void A_name_cannot_forge_a_line_or_a_color()
    {
        var reply = Reply("""{"items": [{"severity": "info", "text": "a\u001b[32m\nb\u009b\u202eé"}], "fail_on": "info"}""");

        Assert.Equal("- a?[32m?b??é\n", reply.OutputText);
        Assert.Equal("a finding has the severity info. a?[32m?b??é", reply.Status);
    }

    [Theory]
    [InlineData("critical", "", "unsafe incomplete critical warning info")]
    [InlineData("warning", "", "warning info")]
    [InlineData("info", "", "info")]
    [InlineData("ok", "", "")]
    [InlineData("ok", "No data.", "incomplete critical warning info")]
    public void Fail_on_selects_the_results_that_fail(string severity, string incomplete, string failing)
    {
        var findings = JsonNode.Parse($$"""{"items": [{"severity": "{{severity}}", "text": "x"}], "incomplete": "{{incomplete}}"}""")!;
        foreach (var level in new[] { null, "unsafe", "incomplete", "critical", "warning", "info" })
        {
            findings["fail_on"] = level;
            var code = failing.Split(' ').Contains(level) ? -Errno.Canceled : 0;

            Assert.Equal(code, Reply($"{findings}").Code);
            Assert.Equal(code, Reply($"{findings}", "json").Code);
            Assert.Equal(0, Reply($"{findings}", "table-json").Code);
        }
    }

    [Fact]
    public void An_incomplete_result_does_not_look_clean()
    {
        const string Incomplete = """{"incomplete": "No data."}""";

        Assert.Equal("No findings.\n", Reply("{}").OutputText);
        Assert.Equal("The result is incomplete. No data.\n", Reply(Incomplete).OutputText);
        Assert.Equal(
            """{"severity":"warning","incomplete":"No data.","findings":[],"headline":null,"context":[],"sections":[],"summary":[]}""",
            Reply(Incomplete, "json").OutputText.TrimEnd());
        Assert.Equal("The result is incomplete. No data.", Reply(Incomplete, "json", stdout: "[]").Status);
    }

    [Theory]
    [InlineData("0 problems.", "The result is incomplete. No data.\n")]
    [InlineData("0 incomplete PGs.", "The result is incomplete. No data.\n")]
    [InlineData("Incomplete: no data.", "")]
    public void A_summary_does_not_hide_that_a_result_is_incomplete(string summary, string added) =>
        Assert.Equal($"{summary}\n{added}", Reply($$"""{"incomplete": "No data.", "summary": ["{{summary}}"]}""").OutputText);

    [Fact]
    public void The_JSON_has_every_text_of_the_reply()
    {
        var missing = Texts(JsonNode.Parse(Sample)).Except(Texts(JsonNode.Parse(Reply(Sample, "json").OutputText)));

        // The headline's color, and the columns, whose keys name the cells.
        Assert.Equal(["ok", "severity", "step", "osd", "used", "percent"], missing);

        static IEnumerable<string> Texts(JsonNode? node) => node switch
        {
            JsonObject members => members.SelectMany(static member => Texts(member.Value)),
            JsonArray items => items.SelectMany(Texts),
            _ => [$"{node}"],
        };
    }

    [Fact]
    public void A_route_has_the_JSON_of_a_command_and_keeps_the_members_of_the_SDK()
    {
        var response = JsonElement.Parse($$"""{"json": {"items": 1, "severity": null}, "findings": {{Sample}} }""");
        var expected = JsonNode.Parse(Reply(Sample, "json").OutputText)!;
        expected["items"] = 1;

        Assert.Equal($"{expected}", $"{JsonNode.Parse(RouteReply.Read(response, null, Assert.Fail).Body.Bytes.Span)}");
    }

    [Fact]
    public void Invalid_findings_do_not_fail_a_route()
    {
        List<string> warnings = [];

        var reply = RouteReply.Read(JsonElement.Parse("""{"json": {}, "findings": {"severity": "high"}}"""), null, warnings.Add);

        Assert.Equal("{}"u8, reply.Body.Bytes.Span);
        Assert.Contains("'severity' is 'high'", Assert.Single(warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(@"ceph -s\n", "ceph -s")]
    [InlineData(@"ceph -s\nceph df", "The fix is withheld, because it contains a line break or another control character.")]
    [InlineData(@"ceph -s &&\nceph df", "ceph -s &&\n    ceph df")]
    [InlineData(@"ceph x # a &&\nb", "The fix is withheld, because it contains a line break or another control character.")]
    [InlineData(@"ceph x 'a &&\nb'", "The fix is withheld, because it contains a line break or another control character.")]
    public void A_fix_is_printed_unchanged_or_not_at_all(string fix, string shown) =>
        Assert.Equal($"- x\n    {shown}\n", Reply($$"""{"items": [{"severity": "ok", "text": "x", "fix": "{{fix}}"}]}""").OutputText);

    [Fact]
    public void The_module_can_supply_the_structured_output()
    {
        Assert.Equal("[1]", Reply(Sample, "json", stdout: "[1]").OutputText);
        Assert.Equal(Fix, (string?)JsonNode.Parse(Reply(Sample, "json").OutputText)!["findings"]![2]!["fix"]);
    }

    [Fact]
    public void A_page_has_the_worse_banner_first()
    {
        var sections = JsonNode.Parse(Reply(Sample, "table-json").OutputText)!["sections"]!.AsArray();

        Assert.Equal(
            ["note critical", "note ok", "list ", "table ", "bars ", "note "],
            sections.Select(static section => $"{section!["view"]} {section["severity"]}"));
        Assert.Equal("a", (string?)sections[2]!["table"]!["rows"]![1]!.AsArray()[^1]);
        Assert.Equal("""[{"columns":["used"],"level":"warning","from":"nearfull"}]""", sections[4]!["thresholds"]!.ToJsonString());
    }

    [Theory]
    [InlineData("[]", "'findings' is not an object")]
    [InlineData("""{"fail_on": "error"}""", "'fail_on' is 'error'")]
    [InlineData("""{"summary": [1]}""", "'summary[0]' is not a string")]
    [InlineData("""{"items": [{"severity": "info"}]}""", "'items[0].text' is missing")]
    [InlineData("""{"items": [{"severity": "high", "text": "x"}]}""", "'items[0].severity' is 'high'")]
    [InlineData("""{"items": [{"severity": "ok", "text": "x", "args": {"fix": ""}}]}""", "'items[0].args' has the reserved name")]
    public void An_invalid_member_is_named(string findings, string message) =>
        Assert.StartsWith(message, Assert.Throws<FormatException>(() => Reply(findings)).Message, StringComparison.Ordinal);

    private static CommandResult Reply(string findings, string format = "", ClientTerminal? terminal = null, string stdout = "")
    {
        var response = JsonElement.Parse($$"""{"retval": 0, "stdout": "{{stdout}}", "stderr": "", "findings": {{findings}} }""");
        return CommandMessages.Read(response, format, isCephPlugin: false, terminal)!;
    }
}
