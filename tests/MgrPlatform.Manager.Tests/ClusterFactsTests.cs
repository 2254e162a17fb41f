using MgrPlatform.Manager.Role;
using MgrPlatform.Modules.Data.Backend;

namespace MgrPlatform.Manager.Tests;

public sealed class ClusterFactsTests
{
    private const string Version = "ceph version 16.2.15 (618f) pacific (stable)";

    [Fact]
    public void Live_command_table_updates_are_used_only_if_all_monitors_support_them()
    {
        Assert.True(Read(Own("a"), Own("b")).TakesTables);
        Assert.False(Read(Own("a"), Cephs("b")).TakesTables);
        Assert.False(Read(Cephs("a")).TakesTables);
        Assert.False(Read().TakesTables);
    }

    [Fact]
    public void Fencing_is_left_to_the_monitors_only_when_all_of_them_support_it()
    {
        Assert.Equal(MonitorKind.Mgrp, Read(Own("a")).Monitors);
        Assert.Equal(MonitorKind.Ceph, Read(Own("a"), Cephs("b")).Monitors);
    }

    [Fact]
    public void The_release_is_parsed_from_the_version_if_the_monitors_do_not_report_it() =>
        Assert.Equal((Version, "pacific"), (Read(Cephs("a")).Version, Read(Cephs("a")).Release));

    [Fact]
    public void The_managers_metadata_describes_its_host_under_the_keys_of_ceph_mgr()
    {
        var metadata = ClusterFacts.Unknown.Describe("1.0", "127.0.0.1");

        string[] keys =
        [
            "addr", "addrs", "arch", "ceph_release", "ceph_version", "ceph_version_short", "cpu", "distro", "distro_description",
            "distro_version", "hostname", "kernel_description", "kernel_version", "mem_swap_kb", "mem_total_kb", "mgrp_version", "os",
        ];
        string[] onlyInContainers = ["container_hostname", "container_image", "container_name", "pod_name", "pod_namespace"];
        Assert.Equal(keys, metadata.Keys.Except(onlyInContainers));
        Assert.Matches(@"^\d+$", metadata["mem_swap_kb"]);
        Assert.Equal(File.ReadAllText("/proc/sys/kernel/osrelease").Trim(), metadata["kernel_version"]);
    }

    [Fact]
    public void Versions_are_compared_as_numbers()
    {
        const string Older = "ceph version 16.2.9 (4c36) pacific (stable)";
        var older = (new DaemonKey("mon", "b"), new Dictionary<string, string> { ["ceph_version"] = Older });

        var facts = Read(Cephs("a"), older);

        Assert.Equal(Older, facts.Version);
        Assert.Equal(Version, facts.With(Version).Version);
        Assert.Equal(Version, Read(Cephs("a")).With(Older).Version);
    }

    private static ClusterFacts Read(params (DaemonKey, Dictionary<string, string>)[] monitors) => ClusterFacts.Read(monitors);

    private static (DaemonKey, Dictionary<string, string>) Cephs(string name) =>
        (new DaemonKey("mon", name), new Dictionary<string, string> { ["ceph_version"] = Version });

    // The keys are spelled out, because they are a contract between two projects that do not reference each other.
    private static (DaemonKey, Dictionary<string, string>) Own(string name) => (
        new DaemonKey("mon", name),
        new Dictionary<string, string> { ["ceph_version"] = Version, ["mgrp_fencing"] = "term" });
}
