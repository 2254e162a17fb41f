using System.Diagnostics;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Processes;

namespace MgrPlatform.Interop.Tests.Packaging;

/// <summary>Deployment with systemd, cephadm, Rook's command lines and a kubelet; see <c>tests/assets/deployment</c>.</summary>
public sealed class DeploymentTests
{
    private const string Host = "tests/assets/deployment/host.sh";
    private const int CannotBoot = 77;

    [Fact]
    public async Task The_build_refuses_a_binary_that_enterprise_linux_9_cannot_run()
    {
        Need("cc");
        await ShellScript.RunAsync("tests/assets/packaging/symbols.sh");
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task Each_package_has_its_README_and_the_licenses_of_what_it_contains()
    {
        Need("rpmbuild");
        await ShellScript.RunAsync("tests/assets/packaging/notices.sh", BuiltPackages.Require());
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_payload_of_the_rpm_runs_a_dev_cluster()
    {
        Need("rpmbuild");
        await ShellScript.RunAsync("tests/assets/packaging/rpm.sh", BuiltPackages.Require());
    }

    [Fact]
    [Trait("matrix", "full")]
    public Task The_debian_packages_run_under_systemd_and_leave_a_manager_when_removed() => RunOnHostAsync("systemd.sh", "deb");

    [Fact]
    [Trait("matrix", "full")]
    public Task The_rpms_run_under_systemd_and_leave_a_manager_when_removed()
    {
        Need("rpmbuild");
        return RunOnHostAsync("systemd.sh", "rpm");
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("ceph")]
    [InlineData("mgrp")]
    public Task Cephadm_bootstraps_from_the_image_and_switches_managers(string monitor) => RunOnHostAsync("cephadm.sh", monitor);

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("ceph")]
    [InlineData("mgrp")]
    public Task The_daemons_start_twice_as_rook_starts_them(string monitor) => RunOnHostAsync("rook.sh", monitor);

    [Fact]
    [Trait("matrix", "full")]
    public Task The_manifest_of_the_sidecar_and_a_manager_run_under_a_kubelet() => RunOnHostAsync("kubernetes.sh");

    [Fact]
    [Trait("matrix", "full")]
    public Task The_unit_of_the_sidecar_runs_with_the_files_of_proxmox_and_microceph() => RunOnHostAsync("sidecar.sh");

    [Fact]
    [Trait("matrix", "full")]
    public Task The_selinux_policy_moves_the_sidecar_of_the_debian_package_out_of_init_t() => RunOnHostAsync("selinux.sh", "deb");

    [Fact]
    [Trait("matrix", "full")]
    public Task The_selinux_policy_moves_the_units_of_the_rpm_out_of_init_t()
    {
        Need("rpmbuild");
        return RunOnHostAsync("selinux.sh", "rpm");
    }

    private static void Need(string program) => Assert.SkipUnless(File.Exists($"/usr/bin/{program}"), $"{program} is not installed");

    private static async Task RunOnHostAsync(string script, params string[] arguments)
    {
        var start = new ProcessStartInfo(RepositoryFolder.File(Host), ["check", script]);
        var check = await ToolRun.RunAsync(start, TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        Assert.SkipWhen(check.ExitCode == CannotBoot, check.Output.Trim());

        await ShellScript.RunAsync(Host, [BuiltPackages.Require(), script, .. arguments]);
    }
}
