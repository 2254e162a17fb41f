using System.Text.Json;

namespace MgrPlatform.Commands.Tests;

public sealed class CommandHelpTests
{
    private static readonly CommandTable Table = CommandTable.Empty.With("test",
    [
        new("fs status name=fs,type=CephString,req=false", "Show file systems with their ranks, pools and standby daemons", "r"),
        new(
            "crash prune name=keep,type=CephInt,range=0|10 name=mode,type=CephChoices,strings=soft|hard "
            + "name=really_do,type=CephBool,req=false",
            "Remove crash reports", "rw"),
        new("osd in name=ids,type=CephOsdName,n=N", "Put OSDs in", "rw"),
    ]).Table;

    private static readonly CommandTable Described = CommandTable.Empty.With("test",
    [
        new(
            "drain name=osds,type=CephInt,n=N name=reason,type=CephString,req=false name=pools,type=CephString,n=N,req=false "
            + "name=max_moves,type=CephInt,range=1|9,req=false name=dry_run,type=CephBool,req=false",
            "Move all data off some OSDs", "rw")
        {
            ArgumentHelp =
            [
                new("osds", "The OSDs to drain", "3 4"), new("reason", "Why, for the cluster log", "it's old"),
                new("pools", "Only these pools", "a b"), new("max_moves", "The number of backfills that may run at the same time", ""),
                new("dry_run", "Change nothing", "true"),
            ],
        },
        new("drain stop", "Stop draining", "rw"),
    ]).Table;

    [Fact]
    public void Without_a_prefix_all_commands_are_listed_in_two_columns()
    {
        Assert.Equal("""
            crash prune <keep:int>        Remove crash reports
             soft|hard [--really-do]
            fs status [<fs>]              Show file systems with their
                                           ranks, pools and standby
                                           daemons
            osd in <id|osd.id>...         Put OSDs in

            """, CommandHelp.Render(Table, [], 60));
    }

    [Fact]
    public void With_a_prefix_the_arguments_are_explained()
    {
        Assert.Equal("""
            Usage: ceph crash prune <keep:int> soft|hard [--really-do]

            Remove crash reports

            Arguments:
              <keep>       whole number, 0 to 10
              <mode>       one of soft, hard
              --really-do  true or false; the option alone means true
                           (optional)

            """, CommandHelp.Render(Table, ["crash"], 60));
    }

    [Fact]
    public void A_described_command_shows_its_options_examples_and_subcommands()
    {
        var received = CommandDescriptions.FromJson(JsonElement.Parse(CommandDescriptions.Reply(Described).Output.Span)).Table;

        Assert.Equal("""
            Usage: mgrp run drain <osds>... [options]

            Move all data off some OSDs

            Arguments:
              <osds>...          The OSDs to drain
              --reason <value>   Why, for the cluster log
              --pools <a,b,...>  Only these pools
              --max-moves <n>    The number of backfills that may run at
                                 the same time (1 to 9)
              --dry-run          Change nothing

            Examples:
              mgrp run drain 3 4
              mgrp run drain 3 4 --reason 'it'\''s old'
              mgrp run drain 3 4 --pools a,b
              mgrp run drain 3 4 --dry-run

            Commands:
              drain stop  Stop draining

            """, CommandHelp.Render(received, ["drain"], 60, "mgrp run"));
    }

    [Fact]
    public void Help_after_the_arguments_explains_the_command()
    {
        Assert.StartsWith("Usage: ceph drain <osds>", CommandHelp.Render(Described, ["drain", "3"]), StringComparison.Ordinal);
    }

    [Fact]
    public void Several_matching_commands_are_listed()
    {
        Assert.Equal("""
            Commands:
              drain <osds>... [options]  Move all data off some OSDs
              drain stop                 Stop draining

            Add --help to a command to see its arguments.

            """, CommandHelp.Render(Described, ["dra"]));
    }

    [Fact]
    public void A_word_from_the_middle_of_a_prefix_finds_its_commands()
    {
        Assert.StartsWith("Usage: ceph fs status", CommandHelp.Render(Table, ["status"], 60), StringComparison.Ordinal);
    }

    [Fact]
    public void Help_for_an_unknown_command_suggests_the_nearest_one()
    {
        Assert.Equal("no such command: 'fs staus'; did you mean 'fs status'?\n", CommandHelp.Render(Table, ["fs", "staus"]));
    }

    [Theory]
    [InlineData(40)]
    [InlineData(80)]
    [InlineData(200)]
    public void No_line_is_wider_than_the_terminal(int width)
    {
        var table = CommandTable.Empty.With(
            "m", [new($"{new string('x', 300)} name=a,type=CephString", $"{new string('y', 300)} and so on", "r")]).Table;

        Assert.All(CommandHelp.Render(table, [new string('x', 300)], width).Split('\n'), line => Assert.True(line.Length <= width));
    }
}
