using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>Placement groups that real OSDs make, merge and keep clients from, on our monitors and our manager.</summary>
[Trait("matrix", "full")]
public sealed class PgsOnOurMonitorsTests
{
    // Writes until it is told to stop, then reads everything again. It appends: ever new objects would outrun recovery.
    private const string Writer = """
        import os, rados, sys
        cluster = rados.Rados(conffile=sys.argv[1], name='client.admin', conf={'rados_osd_op_timeout': '90'})
        cluster.connect()
        pool = cluster.open_ioctx('p')
        text = lambda number: (b'%d ' % number) * 50
        written = 0
        while written < 100 or not os.path.exists(sys.argv[2]):
            pool.append('o%d' % (written % 1000), text(written))
            written += 1
        whole = lambda first: b''.join(map(text, range(first, written, 1000)))
        print(written, sum(pool.read('o%d' % first, 1 << 22) != whole(first) for first in range(min(written, 1000))))
        """;

    // Writes until it is refused, and says how much was taken; then until it is let go on.
    private const string Filler = """
        import rados, sys, time
        cluster = rados.Rados(conffile=sys.argv[1], name='client.admin', conf={'rados_osd_op_timeout': '90'})
        cluster.connect()
        pool = cluster.open_ioctx('q')
        pool.set_osdmap_full_try()
        def write(number):
            try:
                pool.write_full('o%d' % number, b'x')
                return True
            except rados.Error:
                return False
        end = time.monotonic() + 90
        taken = 0
        while write(taken) and time.monotonic() < end:
            taken += 1
        print(taken)
        """;

    private static readonly string[] Settings = ["osd_crush_chooseleaf_type=0", "osd_pool_default_size=2"];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(8, CephRelease.Pacific)]
    [InlineData(32, CephRelease.Reef)]
    public async Task OSDs_create_the_pgs_of_a_pool_and_merge_them_while_a_client_writes(int groups, CephRelease thirdOsd)
    {
        ClusterFixture.Need(CephRelease.Pacific);
        ClusterFixture.Need(thirdOsd);
        await using var cluster = await MixedCluster.StartAsync(1, "aes", Settings);

        // Each merge waits for recovery, which Ceph slows to ten objects a second, and then for a report of the OSDs.
        await cluster.AskAsync("config", "set", "osd", "osd_op_queue", "wpq");
        await cluster.AskAsync("config", "set", "osd", "osd_recovery_sleep_hdd", "0");
        await cluster.AskAsync("config", "set", "mgr", "mgr_stats_period", "1");
        await cluster.MakeOsdAsync(0);
        await cluster.MakeOsdAsync(1);
        var later = await cluster.MakeOsdAsync(2, thirdOsd);
        await cluster.StartMgrpManagerAsync("x");
        await cluster.UntilAsync(
            static text => JsonElement.Parse(text).GetProperty("num_up_osds").GetInt32() == 3, "3 OSDs are up",
            "osd", "stat", "-f", "json");

        await cluster.AskAsync("osd", "pool", "create", "p", $"{groups}", "--autoscale-mode", "off");
        await cluster.AskAsync("osd", "pool", "create", "q", "4", "--autoscale-mode", "off");
        await cluster.UntilAsync(
            static text => !text.Contains("creating", StringComparison.Ordinal), "all groups are made", "osd", "pool", "ls", "detail");
        await cluster.AskAsync("osd", "pool", "set-quota", "q", "max_objects", "5");

        var stop = Path.Combine(cluster.Folder, "stop");
        var writer = cluster.StartPython(Writer, stop);
        await cluster.AskAsync("osd", "pool", "set", "p", "pg_num", "4");
        var taken = int.Parse(await cluster.OutputOfAsync(cluster.StartPython(Filler)));
        Assert.True(taken >= 5, $"{taken} objects were taken");
        Assert.Contains(
            "pool 'q' is full (running out of quota)", await cluster.AskAsync("health", "detail"), StringComparison.Ordinal);

        for (var next = groups / 2; next >= 4; next /= 2)
        {
            await cluster.UntilAsync(
                text => PgCountOf(text) <= next, $"the pool has {next} groups", "osd", "pool", "get", "p", "pg_num", "-f", "json");
        }

        await File.WriteAllTextAsync(stop, "", Token);
        var words = (await cluster.OutputOfAsync(writer)).Split(' ', StringSplitOptions.TrimEntries);
        Assert.Equal("0", words[1]);
        Assert.False(later.HasExited, cluster.Log);
    }

    private static int PgCountOf(string reply) => JsonElement.Parse(reply).GetProperty("pg_num").GetInt32();
}
