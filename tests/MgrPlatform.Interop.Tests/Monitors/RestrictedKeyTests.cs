using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

[Trait("matrix", "full")]
public sealed class RestrictedKeyTests
{
    [Theory]
    [InlineData(CephRelease.Pacific, "16")]
    [InlineData(CephRelease.Tentacle, "20")]
    public async Task Each_key_may_send_the_same_commands_as_in_Ceph_except_for_the_listed_cases(CephRelease release, string number)
    {
        ClusterFixture.Need(release);

        var output = await ThrasherPrograms.RunAsync("keys", "--release", number);

        Assert.Contains("denied by both", output, StringComparison.Ordinal);
    }
}
