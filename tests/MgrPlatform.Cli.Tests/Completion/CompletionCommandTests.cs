using System.Diagnostics;
using MgrPlatform.CephTool.Clusters;
using MgrPlatform.Cli.Completion;

namespace MgrPlatform.Cli.Tests.Completion;

public sealed class CompletionCommandTests
{
    [Theory]
    [InlineData("", "ceph checkup completion dev diagnose guard help mgr module mon preview rebalance run sidecar snapshot")]
    [InlineData("mod", "module")]
    [InlineData("module ", "allow apply check dev index new pack sdk show sign test-cluster")]
    [InlineData("module new x --lang ", "csharp dotnet javascript python typescript")]
    [InlineData("completion ", "bash fish zsh")]
    [InlineData("module new x --d", "--dir")]
    public async Task Subcommands_options_and_option_values_are_offered(string typed, string offered)
    {
        var output = new StringWriter();

        await CompletionCommand.CompleteAsync(["--", .. typed.Split(' ')], output, CancellationToken.None);

        var words = output.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Equal(offered, string.Join(' ', words.Where(word => typed.Contains("--d", StringComparison.Ordinal) || word[0] != '-')));
    }

    [Theory]
    [InlineData("bash")]
    [InlineData("zsh")]
    [InlineData("fish")]
    public void Each_shell_has_a_script_that_asks_mgrp(string shell)
    {
        Assert.Contains(CephCompletion.Hidden, CompletionCommand.ReadScript(shell), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_bash_script_completes_in_bash()
    {
        var folder = Directory.CreateTempSubdirectory("mgrp-").FullName;
        var fake = Path.Combine(folder, "mgrp");
        await File.WriteAllTextAsync(fake, "#!/bin/sh\nshift 2\nprintf '%s\\n' \"got-$*\" second\n", TestContext.Current.CancellationToken);
        File.SetUnixFileMode(fake, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        var script =
            $"{CompletionCommand.ReadScript("bash")}\n"
                + $"COMP_WORDS=({fake} ceph fs st); COMP_CWORD=3; _mgrp; printf '%s\\n' \"${{COMPREPLY[@]}}\"";

        using var bash = Process.Start(new ProcessStartInfo("bash", ["-c", script]) { RedirectStandardOutput = true })!;
        var printed = await bash.StandardOutput.ReadToEndAsync(TestContext.Current.CancellationToken);

        Assert.Equal("got-ceph fs st\nsecond\n", printed);
    }
}
