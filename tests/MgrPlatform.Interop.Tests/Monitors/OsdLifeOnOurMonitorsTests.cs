using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>What only real OSDs prove: that they come back, believe each epoch, and stop a client that is locked out.</summary>
[Trait("matrix", "full")]
public sealed class OsdLifeOnOurMonitorsTests
{
    private const string Writer = """
        import rados, sys
        cluster = rados.Rados(conffile=sys.argv[1])
        cluster.conf_set('rados_osd_op_timeout', '60')
        cluster.connect()
        pool = cluster.open_ioctx('p')
        try:
            pool.write_full('object', b'before')
            print('writes', flush=True)
            while True:
                pool.write_full('object', b'again')
        except rados.Error as error:
            print(error.errno, flush=True)
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task OSDs_return_after_all_are_marked_down_accept_every_epoch_and_enforce_a_range_blocklist()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await MixedCluster.StartAsync(1, "aes", "osd_crush_chooseleaf_type=0", "osd_pool_default_size=2");
        await cluster.MakeOsdAsync(0);
        var second = await cluster.MakeOsdAsync(1);
        await UntilUpAsync(cluster, static osds => osds.Count == 2);
        await cluster.AskAsync("osd", "pool", "create", "p", "8");

        await cluster.AskAsync("osd", "down", "all");
        await UntilUpAsync(cluster, static osds => osds.Count == 2 && osds.All(static osd => osd.GetProperty("down_at").GetInt32() > 0));

        await ReturnAfterNoUpAsync(cluster, second);
        await SetCrushAsync(cluster);
        await LockOutAsync(cluster);
        foreach (var log in Directory.GetFiles(cluster.Folder, "osd.*.log"))
        {
            Assert.DoesNotContain("with expected crc", await File.ReadAllTextAsync(log, Token), StringComparison.Ordinal);
        }
    }

    // An OSD that starts while none may get up has heard of neither the ban nor its end.
    private static async Task ReturnAfterNoUpAsync(RealCluster cluster, Process osd)
    {
        osd.Kill();
        await UntilUpAsync(cluster, static osds => osds.Count == 1);
        await cluster.AskAsync("osd", "set", "noup");
        cluster.StartOsd(1);
        await Eventually.SeeAsync(
            async () => (await cluster.CephAsync(["--admin-daemon", Path.Combine(cluster.Folder, "osd.1.asok"), "status"])).Text,
            static text => text.Contains("boot", StringComparison.Ordinal),
            "osd.1 wants to get up",
            Token);
        await cluster.AskAsync("osd", "unset", "noup");
        await UntilUpAsync(cluster, static osds => osds.Count == 2);
    }

    // One word, two commands: the tool must find both in our declaration.
    private static async Task SetCrushAsync(RealCluster cluster)
    {
        var map = Path.Combine(cluster.Folder, "crush");
        var version = (await cluster.CephAsync(["osd", "getcrushmap", "-o", map])).Error.Trim();
        var next = int.Parse(version, CultureInfo.InvariantCulture) + 1;
        Assert.Equal($"{next}\n", (await cluster.CephAsync(["osd", "crush", "set", "-i", map])).Error);
        Assert.StartsWith(
            "set item id 0 name 'osd.0' weight 0.5 at location {root=default}",
            (await cluster.CephAsync(["osd", "crush", "set", "osd.0", "0.5", "root=default"])).Error,
            StringComparison.Ordinal);
    }

    private static async Task LockOutAsync(RealCluster cluster)
    {
        var client = cluster.StartPython(Writer);
        Assert.Equal("writes", await client.StandardOutput.ReadLineAsync(Token).AsTask().WaitAsync(TimeSpan.FromSeconds(90), Token));

        await cluster.AskAsync("osd", "blocklist", "range", "add", "127.0.0.0/8");
        Assert.Equal("108\n", await cluster.OutputOfAsync(client)); // ESHUTDOWN

        await cluster.AskAsync("osd", "blocklist", "range", "rm", "127.0.0.0/8");
        await cluster.RadosAsync("-p", "p", "put", "other", cluster.Conf);
    }

    private static async Task UntilUpAsync(RealCluster cluster, Func<IReadOnlyList<JsonElement>, bool> isRight) =>
        await Eventually.SeeAsync(
            async () => (IReadOnlyList<JsonElement>)[.. (await cluster.AskJsonAsync("osd", "dump")).GetProperty("osds").EnumerateArray()
                .Where(static osd => osd.GetProperty("up").GetInt32() == 1)],
            isRight,
            "as many OSDs are up as should be",
            Token);
}
