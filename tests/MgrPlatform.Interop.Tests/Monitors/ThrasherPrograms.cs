using System.Diagnostics;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>Runs the programs in <c>tests/thrasher</c>.</summary>
internal static class ThrasherPrograms
{
    public static Task InstallCephTestAsync() =>
        ShellScript.RunAsync("tests/assets/ceph/other-release.sh", "tests", CephInstallation.Of(CephRelease.Tentacle).Root);

    /// <summary>Asserts that the program succeeds, and returns its output.</summary>
    public static async Task<string> RunAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(RepositoryFolder.File($"tests/thrasher/{program}"), arguments);
        start.Environment["MGRP"] = ShellScript.Mgrp;
        var run = await ToolRun.RunAsync(start, TimeSpan.FromMinutes(40), TestContext.Current.CancellationToken);
        Assert.True(run.ExitCode == 0, run.Everything);
        return run.Everything;
    }
}
