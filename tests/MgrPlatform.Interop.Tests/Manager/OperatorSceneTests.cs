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
    [InlineData("dashboard")]
    public async Task The_modules_shipped_with_Ceph_work_under_mgrp(string scene)
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await ShellScript.RunAsync($"tests/assets/manager/{scene}.sh", ShellScript.Mgrp);
    }

    [Theory]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Tentacle)] // Debian's ceph-mgr 18.2.7 cannot load most of its modules.
    public async Task The_checks_of_the_Ceph_test_suite_pass_under_both_managers(CephRelease release)
    {
        ClusterFixture.Need(release);
        await ShellScript.RunAsync("tests/assets/manager/suite.sh", ShellScript.Mgrp, ".", CephInstallation.Of(release).Root);
    }

    [Theory]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Tentacle)] // Debian's ceph-mgr 18.2.7 cannot load its own module.
    public async Task Mgrp_metrics_match_those_of_the_Ceph_prometheus_module(CephRelease release)
    {
        ClusterFixture.Need(release);
        await ShellScript.RunAsync("tests/assets/manager/metrics.sh", ShellScript.Mgrp, CephInstallation.Of(release).Root);
    }

    [Theory]
    [InlineData(CephRelease.Reef)]
    [InlineData(CephRelease.Tentacle)]
    public async Task Metrics_are_served_over_TLS_when_cephadm_expects_it(CephRelease release)
    {
        ClusterFixture.Need(release);
        await ShellScript.RunAsync("tests/assets/manager/metrics-tls.sh", ShellScript.Mgrp, CephInstallation.Of(release).Root);
    }

    [Theory]
    [InlineData("read-only")]
    [InlineData("full")]
    public async Task Modules_run_while_the_state_directory_cannot_be_written(string fault)
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await ShellScript.RunAsync("tests/assets/manager/unwritable-state.sh", ShellScript.Mgrp, fault);
    }

    [Theory]
    [InlineData("ceph")]
    [InlineData("mgrp")]
    public async Task A_manager_that_cannot_unpack_a_package_yields_once(string monitor)
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await ShellScript.RunAsync("tests/assets/manager/yielding.sh", ShellScript.Mgrp, monitor);
    }

    [Fact]
    public async Task A_client_keeps_one_URL_and_one_trusted_file_behind_HAProxy()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        Assert.SkipUnless(File.Exists("/usr/sbin/haproxy"), "haproxy is not installed");
        await ShellScript.RunAsync("tests/assets/manager/one-address.sh", ShellScript.Mgrp);
    }

    [Fact]
    public async Task Cephadm_manages_two_hosts()
    {
        ClusterFixture.Need(CephRelease.Reef); // Debian lacks the library with which 16.2's speaks SSH.
        await ShellScript.RunAsync("tests/assets/manager/cephadm.sh", ShellScript.Mgrp, CephInstallation.Of(CephRelease.Reef).Root);
    }

    [Fact]
    public async Task A_cluster_is_upgraded_through_three_releases_with_mgrp_managers_active()
    {
        Array.ForEach(Enum.GetValues<CephRelease>(), ClusterFixture.Need);
        await ShellScript.RunAsync(
            "tests/assets/manager/upgrade.sh",
            ShellScript.Mgrp,
            CephInstallation.Of(CephRelease.Reef).Root,
            CephInstallation.Of(CephRelease.Tentacle).Root);
    }
}
