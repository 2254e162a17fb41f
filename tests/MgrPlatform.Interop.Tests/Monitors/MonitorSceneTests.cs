using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>The scripts of <c>tests/assets/monitors</c> that need no machine of their own; each says what it proves.</summary>
public sealed class MonitorSceneTests
{
    [Theory]
    [InlineData("legacy")]
    [InlineData("suite", Traits = ["matrix", "full"])]
    public async Task Our_monitors_do_as_Cephs(string scene)
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await ShellScript.RunAsync($"tests/assets/monitors/{scene}.sh", ShellScript.Mgrp);
    }
}
