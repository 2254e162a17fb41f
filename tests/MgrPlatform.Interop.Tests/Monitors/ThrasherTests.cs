using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>Generated faults on real OSDs under mgrp's monitors and managers. See <c>tests/thrasher/README.md</c>.</summary>
public sealed class ThrasherTests
{
    [Fact]
    [Trait("tier", "gate")]
    public async Task A_short_history_loses_no_write()
    {
        ClusterFixture.Need(CephRelease.Pacific);

        var output = await ThrasherPrograms.RunAsync("thrash", "--seed", "661", "--lines", "21", "--hosts", "1", "1", "1");

        // Stale OSDs must return first, after enough epochs for a trim. If the generator changes, pick a seed that does this again.
        Assert.Matches(@"(?s)kill osd\.0 osd\.2 .*kill osd\.1 .*epochs 290 .*start osd\.0 osd\.2 ", output);
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData(CephRelease.Pacific, "16")]
    [InlineData(CephRelease.Tentacle, "20")]
    public async Task Five_minutes_of_a_new_history_lose_no_write(CephRelease release, string number)
    {
        ClusterFixture.Need(release);
        if (release == CephRelease.Tentacle)
        {
            await ThrasherPrograms.InstallCephTestAsync();
        }

        var seed = Environment.GetEnvironmentVariable("MGRP_SEED") ?? $"{Random.Shared.Next()}";
        var output = await ThrasherPrograms.RunAsync("thrash", "--release", number, "--seed", seed, "--seconds", "300");

        Assert.Equal(release == CephRelease.Tentacle, output.Contains("rounds of ceph_test_rados", StringComparison.Ordinal));
    }
}
