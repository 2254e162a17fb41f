using System.Diagnostics;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Packaging;

/// <summary>The release on other systems than the one that built it; see the scripts in <c>tests/assets/packaging</c>.</summary>
public sealed class PlatformTests
{
    private const int CannotRun = 77;

    [Fact]
    [Trait("matrix", "full")]
    public async Task An_unprivileged_user_runs_the_archive_on_debian_11() => await RunAsync("old-linux.sh", BuiltPackages.Require());

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_arm64_archive_runs_under_qemu_against_ceph() => await RunAsync("arm64.sh", BuiltPackages.Require());

    [Fact]
    [Trait("matrix", "full")]
    public Task Pip_installs_the_python_sdk_from_a_git_url() => RunAsync("pip-from-git.sh");

    private static async Task RunAsync(string script, params string[] arguments)
    {
        var run = await ToolRun.RunAsync(
            new ProcessStartInfo(RepositoryFolder.File($"tests/assets/packaging/{script}"), arguments), TimeSpan.FromMinutes(40),
            TestContext.Current.CancellationToken);
        Assert.SkipWhen(run.ExitCode == CannotRun, run.Output.Trim());
        Assert.True(run.ExitCode == 0, run.Everything);
    }
}
