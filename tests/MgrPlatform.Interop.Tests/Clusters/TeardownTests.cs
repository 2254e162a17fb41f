using System.Diagnostics;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Clusters;

/// <summary>Clusters end while other tests start processes.</summary>
public sealed class TeardownTests
{
    [Fact]
    public async Task Teardown_spares_processes_that_reuse_the_PIDs_of_its_daemons()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "a namespace of process numbers needs root");

        var run = await ToolRun.RunAsync(
            new ProcessStartInfo("/bin/bash", [Path.Combine(AppContext.BaseDirectory, "ceph", "bystanders.sh")]),
            TestContext.Current.CancellationToken);

        Assert.True(run.ExitCode == 0, run.Everything);
        // USR1 is the script's own signal, after the cluster has ended.
        Assert.Equal("quick daemon: TERM\ndown: 0\nslow daemon: KILL\nnamed by an old file: USR1\nheir of a number: USR1\n", run.Output);
    }
}
