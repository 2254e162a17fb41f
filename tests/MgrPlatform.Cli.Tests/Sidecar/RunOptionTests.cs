using MgrPlatform.Cli.Sidecar;
using MgrPlatform.Commands;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Sidecar;

public sealed class RunOptionTests : IDisposable
{
    private const string Source = """
        from mgr_module import CLIReadCommand, MgrModule, Option

        class Module(MgrModule):
            MODULE_OPTIONS = [
                Option("max_age", type="secs", default=60, min=10),
                Option("filter", default="all"),
                Option("label", default="none"),
                Option("token", secret=True),
                Option("pin", type="int", secret=True),
            ]

            def __init__(self, *args, **kwargs):
                super().__init__(*args, **kwargs)
                self.max_age = self.get_module_option("max_age")

            @CLIReadCommand("probe")
            def probe(self, option: str = ""):
                token = self.get_module_option("token")
                self.log.error("the token is %s", token)
                values = [self.max_age, self.get_module_option("filter"), self.get_module_option("label"), token[::-1], option]
                return 0, repr(values), ""

            @CLIReadCommand("advise")
            def advise(self):
                code, _, error = self.mon_command({"prefix": "osd tree", "epoch": float("nan")})
                return code, "", f"{error}; run 'ceph config set mgr mgr/probe/label x'"
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-");

    public RunOptionTests() => File.WriteAllText(Path.Combine(_folder.CreateSubdirectory("probe").FullName, "module.py"), Source);

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    [Trait("tier", "slow")]
    public async Task NaN_is_refused_and_a_hint_names_the_option_of_run()
    {
        var run = await ToolRun.RunMgrpAsync(_folder.FullName, Arguments("advise"));

        Assert.Equal(Errno.Invalid, run.ExitCode);
        Assert.Contains(
            "'epoch' of 'osd tree' must be a finite number; run the same command with 'mgrp run --option label=x'",
            run.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task The_module_starts_with_the_last_value_of_each_option_and_its_log_masks_a_secret()
    {
        var run = await ToolRun.RunMgrpAsync(_folder.FullName, Arguments(
            "--verbose --option max_age=20 --option max_age=2m --option=filter=pool=rbd --option label= --option token=hunter2 "
            + "probe --option mine"));

        Assert.True(run.Output.Trim() == "[120, 'pool=rbd', '', '2retnuh', 'mine']", run.Everything);
        Assert.Contains("the token is ***", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", run.Everything, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("max_ag=5", @"^module probe has no option 'max_ag'; did you mean 'max_age'\?\nIts options are: max_age, filter, ")]
    [InlineData("max_age=5", "^option 'max_age' of module probe cannot be '5'; expected .*10 or more$")]
    [InlineData("memory_mib=x", "^option 'memory_mib' of module probe cannot be 'x'; expected ")]
    [InlineData("pin=hunter2", @"^option 'pin' of module probe cannot be '\*\*\*'; expected ")]
    public async Task An_unknown_name_or_an_invalid_value_is_refused(string option, string message)
    {
        var error = await RefuseAsync(option);

        Assert.Matches(message, error.Message);
        Assert.Equal(Errno.Invalid, error.ExitCode);
    }

    [Theory]
    [InlineData("hunter2")]
    [InlineData("=hunter2")]
    public async Task An_argument_without_a_name_is_refused_and_not_repeated(string option)
    {
        var error = await RefuseAsync(option);

        Assert.Equal("--option needs the form NAME=VALUE, such as '--option log_level=debug'", error.Message);
    }

    private Task<CommandLineException> RefuseAsync(string option) => Assert.ThrowsAsync<CommandLineException>(
        () => RunCommand.RunAsync(Arguments($"--option {option} probe"), TestContext.Current.CancellationToken));

    private string[] Arguments(string rest) =>
        ["run", "--from", SampleSnapshot.Path, "--module", Path.Combine(_folder.FullName, "probe"), .. rest.Split(' ')];
}
