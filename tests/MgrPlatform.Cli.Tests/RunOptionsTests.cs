using System.CommandLine;
using MgrPlatform.Cli.Daemons;

namespace MgrPlatform.Cli.Tests;

public sealed class RunOptionsTests
{
    [Theory]
    [InlineData("", "")]
    [InlineData("--python /bin/sh", "")]
    [InlineData("--python /typo", "mgrp: warning: '/typo' was not found, so the modules that need it cannot run; check --python\n")]
    public void An_interpreter_that_was_named_and_does_not_exist_gets_a_warning(string line, string expected)
    {
        var (command, options) = (new Command("run"), new RunOptions());
        options.AddTo(command);
        var parsed = command.Parse(line);
        using var errors = new StringWriter();
        parsed.InvocationConfiguration.Error = errors;

        options.WarnOfMissingInterpreters(parsed);

        Assert.Equal(expected, errors.ToString());
    }
}
