using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>The scripts of <c>tests/assets/monitors</c> that need no machine of their own; each says what it proves.</summary>
public sealed class MonitorSceneTests
{
    [Theory]
    [Trait("matrix", "full")]
    [InlineData("legacy")]
    [InlineData("suite")]
    public async Task Each_scenario_script_passes_on_mgrp_monitors(string scene)
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await ShellScript.RunAsync($"tests/assets/monitors/{scene}.sh", ShellScript.Mgrp);
    }
}
