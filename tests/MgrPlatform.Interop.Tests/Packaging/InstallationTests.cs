using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Packaging;

/// <summary>What an operator does in a shell: the scripts of <c>tests/assets/packaging</c>, each of which says what it proves.</summary>
public sealed class InstallationTests
{
    [Fact]
    [Trait("matrix", "full")]
    public async Task Mgrp_accepts_Ceph_command_lines_when_run_under_the_Ceph_daemon_names()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await ShellScript.RunAsync("tests/assets/packaging/by-name.sh", ShellScript.Mgrp);
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Tentacle)]
    public async Task The_packages_replace_ceph_mgr_and_restore_it_on_removal(CephRelease release)
    {
        ClusterFixture.Need(release);
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "a chroot needs root");

        await ShellScript.RunAsync(
            "tests/assets/packaging/in-place.sh", BuiltPackages.Require(), CephInstallation.Of(release).Root + "/");
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Each_package_works_on_a_clean_machine()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "a chroot needs root");

        await ShellScript.RunAsync("tests/assets/packaging/clean-machine.sh", BuiltPackages.Require());
    }
}
