using MgrPlatform.Cli.Dev;

namespace MgrPlatform.Cli.Tests.Dev;

public sealed class TypedLineTests
{
    [Theory]
    [InlineData("hello Ada", "hello|Ada")]
    [InlineData("  hello   \"Ada Lovelace\" ", "hello|Ada Lovelace")]
    [InlineData("mgrp ceph hello Ada", "hello|Ada")]
    [InlineData("ceph hello", "hello")]
    [InlineData("mgrp checkup", "checkup")]
    [InlineData("mgrp module new", "mgrp|module|new")]
    [InlineData("mgrp", "mgrp")]
    [InlineData("", "")]
    [InlineData("log ticket # 5", "log|ticket|#|5")]
    [InlineData("config set mgr mgr/x/y '3 17'", "config|set|mgr|mgr/x/y|3 17")]
    [InlineData("""a '' "" b""", "a|||b")]
    [InlineData("say \"it's\" 'a \"word\"'", "say|it's|a \"word\"")]
    [InlineData("""one\ word \"quoted\" \\""", """one word|"quoted"|\""")]
    [InlineData(""" "a \"b\" \c \\ \$d" 'e\f' """, """a "b" \c \ $d|e\f""")]
    [InlineData("""-f scriban='{{x}} '"y z"w""", "-f|scriban={{x}} y zw")]
    public void A_typed_line_is_split_into_arguments_as_in_a_shell_and_the_guides(string line, string words) =>
        Assert.Equal(words, string.Join('|', TypedLine.Words(line)));

    [Theory]
    [InlineData("config set mgr mgr/x/y '3 17", "no closing quote ('); close it")]
    [InlineData("hello \"Ada", "no closing quote (\"); close it")]
    [InlineData("hello \\", "ends with a backslash")]
    public void An_incomplete_line_is_refused_with_the_reason(string line, string told) =>
        Assert.Contains(told, Assert.Throws<CommandLineException>(() => TypedLine.Words(line)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("ceph osd out 1 && ceph osd in 2  # it's safe && true", "osd,out,1;osd,in,2")]
    [InlineData("say 'a && b' \"c # d\" '|' #e", "say,a && b,c # d,|,#e")]
    [InlineData("# nothing", "")]
    public void A_pasted_fix_is_split_into_its_commands(string line, string commands) =>
        Assert.Equal(commands, string.Join(';', TypedLine.Commands(line).Select(static words => string.Join(',', words))));

    [Theory]
    [InlineData("ceph osd out 1 &&", true)]
    [InlineData("ceph osd out 1 && # it's the first", true)]
    [InlineData("say it's &&", true)]
    [InlineData("say '&&'", false)]
    [InlineData("a && b", false)]
    public void A_final_and_makes_the_next_line_depend_on_this_one(string line, bool continues) =>
        Assert.Equal(continues, TypedLine.Continues(line));

    [Theory]
    [InlineData(">x")]
    [InlineData("<x")]
    [InlineData("2>x")]
    [InlineData("x;")]
    [InlineData("&")]
    [InlineData("~/x")]
    public void Other_shell_syntax_is_an_argument_that_a_hint_can_name(string word)
    {
        Assert.Equal(["say", word], Assert.Single(TypedLine.Commands($"say {word}")));
        Assert.Equal(word, TypedLine.FindShellSyntax($"say {word}"));
        Assert.Null(TypedLine.FindShellSyntax($"say '{word}' # {word}"));
        Assert.Null(TypedLine.FindShellSyntax($"say it's {word}"));
    }

    [Fact]
    public void A_pipe_is_refused() => Assert.Throws<CommandLineException>(static () => TypedLine.Commands("osd tree | grep down"));
}
