using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>The scripts of <c>tests/assets/manager</c>, each of which says what it proves.</summary>
[Trait("matrix", "full")]
public sealed class OperatorSceneTests
{
    [Theory]
    [InlineData("modules")]
    [InlineData("queries")]
    [InlineData("cephadm")]
    public async Task Cephs_own_modules_do_their_work(string scene)
    {
        ClusterFixture.Need(CephRelease.Pacific);
        Assert.SkipWhen(scene == "cephadm" && !Environment.IsPrivilegedProcess, "namespaces need root");
        await ShellScript.RunAsync($"tests/assets/manager/{scene}.sh", ShellScript.Mgrp);
    }

    [Fact]
    public async Task A_cluster_is_upgraded_through_three_releases_with_our_managers_in_charge()
    {
        Array.ForEach(Enum.GetValues<CephRelease>(), ClusterFixture.Need);
        await ShellScript.RunAsync(
            "tests/assets/manager/upgrade.sh",
            ShellScript.Mgrp,
            CephInstallation.Of(CephRelease.Reef).Root,
            CephInstallation.Of(CephRelease.Tentacle).Root);
    }
}
