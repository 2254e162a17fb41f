using MgrPlatform.CephTool.Words;

namespace MgrPlatform.Cli.Tests.Ceph;

public sealed class CephArgumentsTests
{
    [Fact]
    public void An_unknown_option_after_the_start_of_the_command_belongs_to_the_command()
    {
        var arguments = CephArguments.Parse(["osd", "pool", "create", "x", "--pg_num", "8", "--dir", "there"]);

        Assert.Equal(["osd", "pool", "create", "x", "--pg_num", "8", "--dir", "there"], arguments.Words);
        Assert.Null(arguments.Directory);
    }

    [Fact]
    public void An_unknown_option_before_the_command_is_refused_with_a_pointer_to_help()
    {
        var error = Assert.Throws<CommandLineException>(() => CephArguments.Parse(["--frobnicate", "status"]));

        Assert.Contains("--frobnicate", error.Message, StringComparison.Ordinal);
        Assert.Contains("mgrp ceph --help", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("-f", "json")]
    [InlineData("--format", "json")]
    [InlineData("-fjson")]
    [InlineData("--format=json")]
    public void The_format_option_may_come_before_or_after_the_command(params string[] format)
    {
        Assert.Equal(("json", 2), Read([.. format, "osd", "tree"]));
        Assert.Equal(("json", 2), Read(["osd", "tree", .. format]));

        static (string?, int) Read(string[] args)
        {
            var arguments = CephArguments.Parse(args);
            return (arguments.Format, arguments.Words.Length);
        }
    }

    [Fact]
    public void The_s_option_runs_the_status_command()
    {
        Assert.Equal(["status"], CephArguments.Parse(["-s"]).Words);
    }

    [Fact]
    public void Everything_after_two_dashes_is_a_command_argument()
    {
        Assert.Equal(["hello", "-f", "x", "--help"], CephArguments.Parse(["hello", "--", "-f", "x", "--help"]).Words);
    }

    [Theory]
    [InlineData("module upgrade a --watch 9", "module upgrade a --watch-seconds 9", false)]
    [InlineData("-c x module upgrade a --watch=9 --grant", "module upgrade a --watch-seconds=9 --grant", false)]
    [InlineData("module ls --watch", "module ls", true)]
    public void Watch_follows_the_log_except_after_module_upgrade(string line, string words, bool followsLog)
    {
        var arguments = CephArguments.Parse(line.Split(' '));

        Assert.Equal((words, followsLog), (string.Join(' ', arguments.Words), arguments.Watch is not null));
    }

    [Fact]
    public void A_negative_number_is_an_argument_and_not_an_option()
    {
        Assert.Equal(["osd", "reweight", "0", "-1"], CephArguments.Parse(["osd", "reweight", "0", "-1"]).Words);
    }

    [Fact]
    public void Mgrp_options_are_parsed_before_the_command()
    {
        var arguments = CephArguments.Parse(
            ["--dir", "d", "--admin-socket=a.asok", "-i", "-", "-o", "out", "-p", "0.5", "config-key", "set", "k"]);

        Assert.Equal(("d", "a.asok", "-", "out"), (arguments.Directory, arguments.AdminSocket, arguments.InputFile, arguments.OutputFile));
        Assert.Equal(TimeSpan.FromSeconds(0.5), arguments.Period);
        Assert.Equal(["config-key", "set", "k"], arguments.Words);
    }

    [Theory]
    [InlineData("-f")]
    [InlineData("-i")]
    [InlineData("--dir")]
    public void An_option_without_its_value_is_refused(string option)
    {
        Assert.Contains(
            $"{option} needs a value",
            Assert.Throws<CommandLineException>(() => CephArguments.Parse([option])).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void The_help_option_in_any_position_requests_help_for_the_command()
    {
        var arguments = CephArguments.Parse(["fs", "status", "-h"]);

        Assert.True(arguments.Help);
        Assert.Equal(["fs", "status"], arguments.Words);
    }
}
