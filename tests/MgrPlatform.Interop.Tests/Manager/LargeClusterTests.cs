using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.Interop.Tests.Monitors;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>The smallest case of <c>tests/thrasher/large-cluster</c>. The gate runs a larger one, and compares with ceph-mgr.</summary>
[Trait("matrix", "full")]
public sealed class LargeClusterTests
{
    [Fact]
    public async Task Ceph_modules_complete_large_plans_and_replies_for_many_callers()
    {
        ClusterFixture.Need(CephRelease.Pacific);

        var output = await ThrasherPrograms.RunAsync(
            "large-cluster", "--only", "mgrp", "--osds", "320", "--pgs", "2048", "--callers", "320");

        Assert.Contains("steps completed, 0 failed", output, StringComparison.Ordinal);
    }
}
