using System.Diagnostics;
using MgrPlatform.Interop.Tests.Manager;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests;

/// <summary>A script of the repository that must succeed.</summary>
internal static class ShellScript
{
    public static string Mgrp => Environment.GetEnvironmentVariable("MGRP") ?? Path.ChangeExtension(ManagerProcess.Mgrp, null);

    public static async Task RunAsync(string script, params string[] arguments)
    {
        var run = await ToolRun.RunAsync(
            new ProcessStartInfo(RepositoryFolder.File(script), arguments), TimeSpan.FromMinutes(40),
            TestContext.Current.CancellationToken);
        Assert.True(run.ExitCode == 0, run.Everything);
    }
}
