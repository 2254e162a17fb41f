using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.Interop.Tests.Manager;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Packaging;

public sealed class OrchestratedMonitorTests
{
    [Fact]
    [Trait("matrix", "full")]
    public async Task Monitors_are_created_added_and_upgraded_as_Rook_and_cephadm_do_it()
    {
        ClusterFixture.Need(CephRelease.Pacific);

        await ShellScript.RunAsync("tests/assets/packaging/orchestrated.sh", ShellScript.Mgrp);
    }
}
