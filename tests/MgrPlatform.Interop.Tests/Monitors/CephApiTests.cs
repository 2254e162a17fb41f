using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>Ceph's own librados tests, from Debian's <c>ceph-test</c> for 20.2, on mgrp's monitors and manager.</summary>
[Trait("matrix", "full")]
public sealed class CephApiTests
{
    [Fact]
    public async Task Cephs_tests_for_commands_pools_snapshots_and_services_pass()
    {
        ClusterFixture.Need(CephRelease.Tentacle);
        await ThrasherPrograms.InstallCephTestAsync();

        var output = await ThrasherPrograms.RunAsync("api-tests");

        Assert.Contains("12 of 12 programs passed", output, StringComparison.Ordinal);
    }
}
