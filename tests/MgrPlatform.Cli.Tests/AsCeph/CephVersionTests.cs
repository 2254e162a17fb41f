using MgrPlatform.Cli.AsCeph;

namespace MgrPlatform.Cli.Tests.AsCeph;

public sealed class CephVersionTests
{
    [Theory]
    [InlineData("ceph version 18.2.1-229.el9cp (ef65) reef (stable)")]
    [InlineData("ceph version 20.2.4 (7f79) tentacle (stable - RelWithDebInfo)")]
    [InlineData("ceph version Development (no_version) squid (dev)")]
    public void A_version_of_Ceph_is_printed_unchanged(string version) => Assert.Equal(version, CephVersion.Choose(version));

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("ceph version 19.2.0 (MgrPlatform 0.3.0) squid (stable)")]
    public void Any_other_version_is_replaced_with_one_that_orchestrators_can_split(string? version) =>
        Assert.Equal("ceph version 16.2.15 (618f440892089921c3e944a991122ddc44e60516) pacific (stable)", CephVersion.Choose(version));
}
