using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.Interop.Tests.Manager;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Packaging;

/// <summary>What an operator does in a shell: the scripts of <c>tests/assets/packaging</c>, each of which says what it proves.</summary>
public sealed class InstallationTests
{
    private static readonly Lazy<Task<string>> Packages = new(BuildAsync);

    [Fact]
    public async Task Under_cephs_names_it_takes_cephs_command_lines()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await ShellScript.RunAsync("tests/assets/packaging/by-name.sh", ShellScript.Mgrp);
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData(CephRelease.Pacific)]
    [InlineData(CephRelease.Tentacle)]
    public async Task The_packages_take_the_place_of_ceph_mgr_and_give_it_back(CephRelease release)
    {
        ClusterFixture.Need(release);
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "a chroot needs root");

        await ShellScript.RunAsync("tests/assets/packaging/in-place.sh", await Packages.Value, CephInstallation.Of(release).Root + "/");
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Each_package_works_on_a_machine_that_has_nothing_else()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "a chroot needs root");

        await ShellScript.RunAsync("tests/assets/packaging/clean-machine.sh", await Packages.Value);
    }

    private static async Task<string> BuildAsync()
    {
        if (Environment.GetEnvironmentVariable("MGRP_PACKAGES") is { Length: > 0 } built)
        {
            return built;
        }

        var folder = Directory.CreateDirectory(RepositoryFolder.File("artifacts/packages"));
        folder.Delete(recursive: true);
        await ShellScript.RunAsync("packaging/build.sh", folder.FullName);
        return folder.FullName;
    }
}
