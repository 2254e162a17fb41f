using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Tests;

public sealed class SuggestionsTests
{
    private static readonly CommandTable Commands = CommandTable.Empty.With("m",
    [
        new CommandDeclaration("checkup", "", "r"), new("rebalance plan", "", "r"), new("rebalance drain", "", "rw"),
        new("shred", "", "rw"),
    ]).Table;

    [Theory]
    [InlineData("modul new", "unknown command 'modul'; did you mean 'mgrp module'?")]
    [InlineData("chekup", "unknown command 'chekup'; did you mean 'mgrp checkup'?")]
    [InlineData("rebalnce", "unknown command 'rebalnce'; did you mean 'mgrp rebalance'?")]
    [InlineData("rebalance plna", "unknown command 'rebalance plna'; did you mean 'mgrp rebalance plan'?")]
    [InlineData("rebalance", "'rebalance' needs a subcommand; use one of:\n  mgrp rebalance drain\n  mgrp rebalance plan")]
    [InlineData("shed", "unknown command 'shed'; see 'mgrp --help'")]
    [InlineData("config-key set k secret", "'config-key set' is a cluster command; use 'mgrp ceph config-key set'")]
    public void An_unknown_first_word_gets_a_harmless_suggestion(string line, string message) =>
        Assert.Equal(message, Suggestions.ForModuleCommand(line.Split(' '), Commands, isShortForm: true, "mgrp"));

    [Theory]
    [InlineData("module install -i x.mgrp", "'module install' is a cluster command; use 'mgrp ceph module install'")]
    [InlineData("mgr module ls", "'mgr module ls' is a cluster command; use 'mgrp ceph mgr module ls'")]
    [InlineData("module instal x", "unknown command 'instal'; did you mean 'mgrp ceph module install'?")]
    [InlineData("module uninstall x", "unknown command 'uninstall'; see 'mgrp module --help'")]
    [InlineData("module chek x", "unknown command 'chek'; did you mean 'mgrp module check'?")]
    [InlineData("snapshot -o x --anonymise", "unknown option '--anonymise'; did you mean --anonymize?")]
    [InlineData("completion bash more", "unexpected argument 'more'; see 'mgrp completion --help'")]
    public async Task A_mistake_after_a_subcommand_gets_advice(string line, string message)
    {
        var error = await Assert.ThrowsAsync<CommandLineException>(() => Subcommands.RunAsync(line.Split(' '), CancellationToken.None));

        Assert.Equal((ExitCode.Usage, message), (error.ExitCode, error.Message));
    }
}
