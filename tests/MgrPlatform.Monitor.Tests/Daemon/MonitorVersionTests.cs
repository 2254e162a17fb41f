using MgrPlatform.Commands;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class MonitorVersionTests
{
    private const string Reef = "ceph version 18.2.7 (6b0e) reef (stable)";
    private const string Tentacle = "ceph version 20.2.4 (7f79) tentacle (stable - RelWithDebInfo)";

    [Theory]
    [InlineData(null, Release.Pacific, "ceph version 16.2.15 (MgrPlatform 1.0.0) pacific (stable)")]
    [InlineData(null, Release.Squid, "ceph version 19.2.0 (MgrPlatform 1.0.0) squid (stable)")]
    [InlineData(Reef, Release.Squid, "ceph version 19.2.0 (MgrPlatform 1.0.0) squid (stable)")]
    [InlineData(Tentacle, Release.Squid, Tentacle)]
    public void The_version_is_the_installed_one_unless_the_cluster_is_newer(string? installed, Release cluster, string expected) =>
        Assert.Equal(expected, MonitorVersion.Of(CephBuild.Parse(installed), cluster, "1.0.0").Text);

    [Theory]
    [InlineData(Release.Pacific, Release.Tentacle, Tentacle, Tentacle)]
    [InlineData(Release.Pacific, Release.Reef, Reef, Tentacle)]
    [InlineData(Release.Pacific, Release.Pacific, Tentacle)]
    [InlineData(Release.Squid, Release.Squid, Reef, Reef)]
    public void The_minimum_release_waits_for_every_member_and_never_goes_down(Release before, Release after, params string[] members)
    {
        var map = new MonMap { Ranks = ["a", "b"], MinMonRelease = before };
        var metadata = members.Select(static version => new Dictionary<string, string> { ["ceph_version"] = version }).ToArray();

        Assert.Equal(after, MinimumRelease.Of(map, Release.Pacific, metadata));
    }

    [Theory]
    [InlineData("reef", 18)]
    [InlineData("umbrella", 21)]
    public void Version_and_minimum_release_follow_require_osd_release(string name, int number)
    {
        var cluster = new TestQuorum(3).Start();

        cluster.Connect("a").Type($"osd require-osd-release {name} --yes-i-really-mean-it");
        cluster.Until(() => cluster.Monitors.Values.All(
            monitor => (int)monitor.Context.MonMap.MinMonRelease == number && monitor.Context.IsReadable));

        var admin = cluster.Connect("b");
        Assert.Contains($"min_mon_release {number} ({name})", admin.Type("mon dump"), StringComparison.Ordinal);
        Assert.StartsWith($"ceph version {number}.2.0 (MgrPlatform ", admin.Type("version"), StringComparison.Ordinal);
    }

    [Fact]
    public void Stored_metadata_shows_the_current_release_unless_it_is_that_of_a_ceph_mon()
    {
        var current = MonitorMetadata.OfThisHost(EntityAddressVector.Empty, []);
        var old = current.Where(static pair => pair.Key != MonitorMetadata.ProductVersion).ToDictionary();

        Assert.Equal("18.2.0", MonitorVersion.Update(current, Release.Reef)["ceph_version_short"]);
        Assert.Equal("16.2.15", MonitorVersion.Update(old, Release.Reef)["ceph_version_short"]);
    }
}
