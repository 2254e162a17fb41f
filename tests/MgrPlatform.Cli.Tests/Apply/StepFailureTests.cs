using System.Text.Json.Nodes;
using MgrPlatform.Cli.Apply;
using MgrPlatform.Commands;

namespace MgrPlatform.Cli.Tests.Apply;

public sealed class StepFailureTests
{
    [Theory]
    [InlineData("module upgrade", "repeat the command with --force", "repeat the command with 'force: true' in the module's entry")]
    [InlineData("module upgrade", "pass --no-data-copy", "add 'no_data_copy: true' in the module's entry")]
    [InlineData("module upgrade", "repeat the command with --grant", "repeat the command with --grant")]
    [InlineData("module upgrade", "run 'ceph module rollback m --force'", "run 'ceph module rollback m --force'")]
    [InlineData("mgr module enable", "pass --force to force it", "use the command 'mgr module enable m --force' to force it")]
    public void The_advice_of_a_command_names_only_what_works_with_apply(string prefix, string advice, string expected)
    {
        var command = new JsonObject { ["prefix"] = prefix, ["module"] = "m" };

        var failure = StepFailure.Of(3, command, CommandResult.Failure(Errno.Invalid, $"{advice}\n\nName: m"));

        Assert.Equal($"'{prefix}' failed: {expected}", failure.Message);
    }
}
