using System.Text;
using MgrPlatform.CephTool.Formats;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Tests.Ceph;

public sealed class ReplyFormatTests
{
    [Fact]
    public void Yaml_distinguishes_strings_from_numbers_booleans_and_null()
    {
        const string Reply = """
            {"pools": [{"name": "rbd", "size": 3, "ratio": 0.5, "off": "off", "text": "3", "none": null, "yes": true}], "empty": [], "nothing": {},
             "lines": "one\ntwo", "blank": "", "url": "http://a/: b # c", "date": "2026-11-23"}
            """;

        Assert.Equal(
            """
            pools:
            - name: rbd
              size: 3
              ratio: 0.5
              "off": "off"
              text: "3"
              none: null
              "yes": true
            empty: []
            nothing: {}
            lines: |-
              one
              two
            blank: ""
            url: 'http://a/: b # c'
            date: "2026-11-23"

            """,
            Render("yaml", Reply));
    }

    [Fact]
    public void A_template_iterates_over_the_reply_and_escapes_nothing()
    {
        var printed = Render(
            "scriban={{ for p in pools }}{{ p.pool_name }}={{ p.size }}{{ if p.full }} full{{ end }} {{ end }}{{ note }}",
            """{"pools": [{"pool_name": "a", "size": 3, "full": false}, {"pool_name": "b<b>", "size": 18446744073709551615, "full": true}], "note": "x & y"}""");

        Assert.Equal("a=3 b<b>=18446744073709551615 full x & y", printed);
    }

    [Fact]
    public void A_template_can_iterate_over_a_reply_that_is_an_array()
    {
        Assert.Equal("1.5,true,", Render("scriban={{ for item in data }}{{ item }},{{ end }}", "[1.5, true]"));
    }

    [Fact]
    public void A_template_can_be_read_from_a_file()
    {
        var path = Path.Combine(Directory.CreateTempSubdirectory("mgrp-").FullName, "t.sbn");
        File.WriteAllText(path, "{{ status }}!");

        Assert.Equal("HEALTH_OK!", Render($"scriban=@{path}", """{"status": "HEALTH_OK"}"""));
    }

    [Fact]
    public void A_broken_template_and_a_missing_file_are_one_line_errors()
    {
        var broken = Assert.Throws<CommandLineException>(() => Render("scriban={{ for p in pools }}", "{}"));
        var missing = Assert.Throws<CommandLineException>(() => ReplyFormat.Parse("scriban=@/no/such/file"));

        Assert.DoesNotContain('\n', broken.Message);
        Assert.Contains("/no/such/file", missing.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Only_an_error_while_rendering_states_that_the_command_has_run()
    {
        var early = Assert.Throws<CommandLineException>(() => ReplyFormat.Parse("scriban={{ for p in pools }}"));
        var late = Assert.Throws<CommandLineException>(() => Render("scriban={{ a.b }}", "{}"));

        Assert.StartsWith("ceph: template error: ", early.Message, StringComparison.Ordinal);
        Assert.Matches("^ceph: the command has run and succeeded, .*: template error: .*a[.]b", late.Message);
    }

    [Fact]
    public void An_unknown_format_names_the_known_ones()
    {
        var error = Assert.Throws<CommandLineException>(() => ReplyFormat.Parse("toml"));

        Assert.Contains("json-pretty", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_examples_in_the_error_for_a_Handlebars_template_work()
    {
        var error = Assert.Throws<CommandLineException>(() => ReplyFormat.Parse("template={{fsid}}"));

        var examples = error.Message.Split('\'').Where(static part => part.StartsWith("scriban=", StringComparison.Ordinal));
        Assert.Equal(["f", "a "], examples.Select(static example => Render(example, """{"fsid": "f", "pools": [{"pool_name": "a"}]}""")));
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData("plain", "plain")]
    [InlineData("json-pretty", "json-pretty")]
    [InlineData("yaml", "json")]
    [InlineData("scriban={{ x }}", "json")]
    public void JSON_is_requested_for_formats_that_mgrp_renders_itself(string? option, string? requested)
    {
        Assert.Equal(requested, ReplyFormat.Parse(option).Requested);
    }

    private static string Render(string option, string reply) =>
        Encoding.UTF8.GetString(ReplyFormat.Parse(option).Render(Encoding.UTF8.GetBytes(reply), out _).Span);
}
