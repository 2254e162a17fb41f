using System.Diagnostics;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>The tools of 18.2.7 and 20.2.4 with our monitors, the latter with keys of the type <c>aes256k</c>.</summary>
public sealed class LaterReleasesTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(CephRelease.Reef, "aes", Traits = ["matrix", "full"])]
    [InlineData(CephRelease.Tentacle, "aes256k")]
    public async Task The_ceph_CLI_of_a_later_release_reads_and_writes(CephRelease release, string cipher)
    {
        ClusterFixture.Need(release);
        var installation = CephInstallation.Of(release);
        await using var cluster = await MixedCluster.StartAsync(1, cipher);

        cluster.CopyInto(installation.Root);
        Assert.Equal(cluster.Fsid + "\n", (await InsideAsync("fsid")).Text);
        Assert.Equal("set a\n", (await InsideAsync("config-key", "set", "a", "b")).Error);
        Assert.Equal("b", (await InsideAsync("config-key", "get", "a")).Text);
        Assert.Contains("e1: 1 mons at", (await InsideAsync("mon", "stat")).Text, StringComparison.Ordinal);
        Assert.Equal(0, (await InsideAsync("auth", "get-or-create", "client.t", "mon", "allow r")).ExitCode);

        Task<CephRun> InsideAsync(params string[] words) => CephCli.RunAsync(
            installation, cluster.Conf, ["--connect-timeout", "60", .. words], default, Token);
    }
}
