using System.Text.Json;
using MgrPlatform.CephTool;

namespace MgrPlatform.Cli.Tests;

public sealed class SiblingProgramTests
{
    private static readonly string Host = Path.Combine(AppContext.BaseDirectory, "mgrp");
    private static readonly JsonElement Reply = JsonElement.Parse("""{"name": "é☃", "up": true}""");

    [Theory]
    [InlineData("mon run --id a", "mgrp-mon")]
    [InlineData("ceph-mon -f -i a", "mgrp-mon")]
    [InlineData("mgr run --id x", "mgrp-native")]
    [InlineData("ceph-mgr -f -i x", "mgrp-native")]
    [InlineData("sidecar", "mgrp-native")]
    [InlineData("dev", "mgrp-native")]
    [InlineData("module check hello", "mgrp-native")]
    [InlineData("module new hello", "mgrp-native")]
    [InlineData("ceph -f template={{fsid}} status", "mgrp-host")]
    public void The_launcher_chooses_the_executable(string line, string expected) =>
        Assert.Equal(expected, SiblingProgram.For(line.Split(' ')));

    [Fact]
    public void A_child_renders_a_template() => Assert.Equal("é☃\ntrue", TemplateProcess.Render(Host, "{{name}}\n{{up}}", Reply));

    [Fact]
    public void A_child_reports_the_same_template_error()
    {
        var expected = Assert.Throws<CommandLineException>(() => TemplateReply.Render("{{#if", Reply));

        var error = Assert.Throws<CommandLineException>(() => TemplateProcess.Render(Host, "{{#if", Reply));

        Assert.Equal((expected.Message, expected.ExitCode), (error.Message, error.ExitCode));
    }

    [Theory]
    [InlineData("/nowhere/mgrp-host")]
    [InlineData("/bin/false")]
    public void A_child_that_cannot_run_is_named(string program)
    {
        var error = Assert.Throws<CommandLineException>(() => TemplateProcess.Render(program, "", Reply));

        Assert.StartsWith($"{program} could not render", error.Message, StringComparison.Ordinal);
    }
}
