using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.Interop.Tests.Monitors;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>Generated transitions of modules. See <c>tests/thrasher/README.md</c>; <c>.ci/campaign</c> has the long runs.</summary>
public sealed class TransitionTests
{
    [Fact]
    [Trait("tier", "gate")]
    public async Task A_short_history_loses_no_setting_or_job()
    {
        // The cluster is a dev cluster, but the program uses Ceph's Python bindings.
        ClusterFixture.Need(CephRelease.Pacific);

        var output = await ThrasherPrograms.RunAsync(
            "transitions", "--seed", "23892", "--transitions", "5", "--modules", "python_warm", "webhook");

        // If the generator changes, pick a seed that has all of these again.
        Assert.Matches("(?s)failover.*crash.*memory-limit.*upgrade.*reload.*disable", output);
    }
}
