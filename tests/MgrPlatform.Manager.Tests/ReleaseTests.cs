using MgrPlatform.Manager.Role;

namespace MgrPlatform.Manager.Tests;

public sealed class ReleaseTests
{
    [Theory]
    [InlineData("15.2.17 (a) octopus", true)]
    [InlineData("17.2.9 (a) quincy", false)]
    [InlineData("19.2.3 (a) squid", false)]
    [InlineData("21.2.0 (a) umbrella", true)]
    public void A_release_that_is_not_in_the_table_is_named(string version, bool isNamed) => Assert.Equal(
        isNamed,
        new ClusterFacts($"ceph version {version} (stable)", "", default).Caution?.Contains(version, StringComparison.Ordinal) == true);

    [Fact]
    public void The_manager_release_is_the_newer_of_the_module_and_monitor_releases()
    {
        var reef = ClusterFacts.Unknown.With("ceph version 18.2.7 (a) reef (stable - RelWithDebInfo)");

        Assert.Equal("reef", reef.Release);
        Assert.Equal(reef, reef.With(ClusterFacts.Unknown.Version));
    }
}
