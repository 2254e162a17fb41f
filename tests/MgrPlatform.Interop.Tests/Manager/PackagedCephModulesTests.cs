using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>The gate also runs <c>tests/thrasher/packaged-modules</c>, which compares the replies of all of Ceph's modules.</summary>
[Trait("matrix", "full")]
public sealed class PackagedCephModulesTests
{
    [Fact]
    public async Task A_copy_replaces_prometheus_as_the_manual_describes_and_a_clone_outlasts_every_change_of_volumes()
    {
        ClusterFixture.Need(CephRelease.Tentacle);
        await ShellScript.RunAsync(
            "tests/assets/manager/corrected-modules.sh", ShellScript.Mgrp, CephInstallation.Of(CephRelease.Tentacle).Root);
    }
}
