using MgrPlatform.Cli.Sidecar;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Tests.Sidecar;

public sealed class RunArgumentsTests
{
    private static readonly CommandTable Commands = CommandTable.Empty.With("m",
    [
        new CommandDeclaration("scan name=pool,type=CephString,req=false", "", "r"),
        new CommandDeclaration("move name=node,type=CephString,req=false name=record,type=CephBool,req=false", "", "r"),
        new CommandDeclaration("old name=sure,type=CephChoices,strings=--debug", "", "r"),
    ]).Table;

    [Theory]
    [InlineData("run --from f scan", "scan", "from=f")]
    [InlineData("--from f scan", "scan", "from=f")]
    [InlineData("scan --from f rbd --option=a=b", "scan rbd", "from=f option=a=b")]
    [InlineData("scan --dir d", "scan", "dir=d")]
    [InlineData("scan -- --from f", "scan --from f", "")]
    [InlineData("run --module m scan --act", "scan", "act= module=m")]
    [InlineData("run --module m scan --pool --act", "scan --pool --act", "module=m")]
    [InlineData("run --module m scan --module n", "scan --module n", "module=m")]
    [InlineData("run --module m --node js move --node a --record", "move --node a --record", "module=m node=js")]
    [InlineData("run --module m move --record --from f", "move --record", "module=m from=f")]
    [InlineData("run --module m old --debug --from f", "old --debug", "module=m from=f")]
    [InlineData("move --node a --module m", "move --node a", "module=m")]
    public void An_option_after_the_command_belongs_to_mgrp_unless_the_command_takes_it(string line, string command, string flags)
    {
        var arguments = new RunArguments(line.Split(' ')).Resolve(Commands);

        var found = RunArguments.Flags.SelectMany(flag => arguments.ValuesOf(flag.Name).Select(value => $"{flag.Name}={value}"));
        Assert.Equal((command, flags), (string.Join(' ', arguments.Words), string.Join(' ', found)));
    }

    [Theory]
    [InlineData("run --form f scan", "unknown option --form; did you mean --from?")]
    [InlineData("scan --from", "--from needs a value; see 'mgrp run --help'")]
    [InlineData("--act scan --from f", "--from uses no cluster, so it cannot be combined with --act or with connection options")]
    public void A_wrong_option_is_a_usage_error(string line, string message)
    {
        var error = Assert.Throws<CommandLineException>(() => new RunArguments(line.Split(' ')).Resolve(Commands));

        Assert.Equal((ExitCode.Usage, message), (error.ExitCode, error.Message));
    }

    [Theory]
    [InlineData("checkup --from f --fail-on warning --mute X", false)]
    [InlineData("hello Ada --module m", false)]
    [InlineData("checkup --form f", true)]
    [InlineData("checkup --act", true)]
    [InlineData("checkup --option a=b", true)]
    [InlineData("run --module m move --node a", true)]
    public void Only_some_command_lines_need_the_declarations_before_the_start(string line, bool needs) =>
        Assert.Equal(needs, new RunArguments(line.Split(' ')).NeedsDeclarations);

    [Fact]
    public void Every_built_in_subcommand_is_in_the_help_and_takes_precedence_over_modules()
    {
        var names = Subcommands.CreateRoot().Subcommands.Select(static command => command.Name).ToList();

        Assert.Equivalent(names, RootHelp.Subcommands, strict: true);
        Assert.Equal(["run"], names.Where(static name => RunCommand.Handles([name, "x"])));
    }
}
