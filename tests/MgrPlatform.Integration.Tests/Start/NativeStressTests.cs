using System.Diagnostics;
using System.Globalization;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Integration.Tests.Start;

/// <summary>NativeAOT has its own thread suspension and native call code, which tests on the JIT never run.</summary>
[Trait("matrix", "full")]
public sealed class NativeStressTests(ITestOutputHelper output)
{
    [Fact]
    public async Task The_native_manager_survives_reloads_commands_and_sandboxed_starts_with_frequent_collections()
    {
        var mgrp = Environment.GetEnvironmentVariable("MGRP");
        Assert.SkipWhen(string.IsNullOrEmpty(mgrp), "set MGRP to the mgrp of a NativeAOT publish");
        var seconds = Environment.GetEnvironmentVariable("MGRP_STRESS_SECONDS") ?? "60";
        var timeout = TimeSpan.FromSeconds(int.Parse(seconds, CultureInfo.InvariantCulture)) + TimeSpan.FromMinutes(10);
        var script = new ProcessStartInfo("python3", [RepositoryFolder.File("tests/assets/manager/stress.py"), mgrp!, seconds]);

        var run = await ToolRun.RunAsync(script, timeout, TestContext.Current.CancellationToken);

        output.WriteLine(run.Output);
        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Contains("reloads of spawned", run.Output, StringComparison.Ordinal);
    }
}
