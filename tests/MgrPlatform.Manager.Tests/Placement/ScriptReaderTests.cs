using MgrPlatform.Placement.Assessments;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Manager.Tests.Placement;

public sealed class ScriptReaderTests
{
    [Theory]
    [InlineData("osd out 3", "1:osd|out|3")]
    [InlineData("\uFEFF#!/bin/sh\r\n\r\nceph osd out 3\r\n", "3:osd|out|3")]
    [InlineData("$ sudo ceph -c /etc/x.conf osd out 3 # it's slow", "1:osd|out|3")]
    [InlineData("ceph osd out 3&&ceph osd in 4; osd in 5", "1:osd|out|3 1:osd|in|4 1:osd|in|5")]
    [InlineData("ceph osd \\\n  out 3\nosd in 3", "1:osd|out|3 3:osd|in|3")]
    [InlineData("osd pool rename 'a #$b' \"c;\\\"d\"", "1:osd|pool|rename|a #$b|c;\"d")]
    [InlineData("osd pool rename a#b ''", "1:osd|pool|rename|a#b|")]
    public void Commands_are_split_as_a_shell_would(string script, string expected)
    {
        var commands = ScriptReader.Read(script);

        Assert.Equal(expected, string.Join(' ', commands.Select(static command => $"{command.Line}:{string.Join('|', command.Words)}")));
        Assert.DoesNotContain(commands, static command => command.NeedsShell);
    }

    [Theory]
    [InlineData("ceph osd out $id")]
    [InlineData("ceph osd out \"$id\"")]
    [InlineData("ceph osd out `cat ids`")]
    [InlineData("ceph osd out {1..3}")]
    [InlineData("ceph osd out 1 || true")]
    public void Nothing_is_expanded(string script) => Assert.True(Assert.Single(ScriptReader.Read(script)).NeedsShell);

    [Fact]
    public void An_open_quote_and_too_many_commands_are_errors()
    {
        var many = string.Concat(Enumerable.Repeat("osd out 1\n", ScriptReader.MaxCommands + 1));

        Assert.Equal("line 2: the quote ' is not closed", ErrorOf("osd out 1\nosd out '2\nosd out 3"));
        Assert.StartsWith("the script has more than 2000 commands", ErrorOf(many), StringComparison.Ordinal);
    }

    private static string ErrorOf(string script) => Assert.Throws<ModuleCallException>(() => ScriptReader.Read(script)).Message;
}
