using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>
/// A real OSD of 16.2.15 on a monitor that no longer has the first epochs: it boots, keeps snapshots, and frees the removed ones.
/// </summary>
public sealed class SnapshotsOnOurMonitorsTests
{
    private const string ManyEpochs = """
        import json, rados, sys
        cluster = rados.Rados(conffile=sys.argv[1])
        cluster.connect()
        for count in range(1, 1500):
            cluster.mon_command(json.dumps({'prefix': 'osd set' if count % 2 else 'osd unset', 'key': 'noout'}), b'')
            if count > 700 and cluster.mon_command(json.dumps({'prefix': 'osd dump', 'epoch': 1}), b'')[0] != 0:
                print('trimmed')
                break
        """;

    // An interrupted "rbd snap rm", and the "rbd rm" that comes later, remove the same snapshot.
    private const string RemovedTwice = """
        import rados, sys
        cluster = rados.Rados(conffile=sys.argv[1])
        cluster.connect()
        cluster.create_pool('p')
        with cluster.open_ioctx('p') as pool:
            pool.write_full('o', b'old')
            snap = pool.create_self_managed_snap()
            pool.set_self_managed_snap_write([snap])
            pool.write_full('o', b'new')
            pool.set_read(snap)
            kept = pool.read('o').decode()
            pool.remove_self_managed_snap(snap)
            pool.remove_self_managed_snap(snap)
            print(snap, kept)
        """;

    private const string RemovedAgain = """
        import rados, sys
        cluster = rados.Rados(conffile=sys.argv[1])
        cluster.connect()
        with cluster.open_ioctx('p') as pool:
            pool.remove_self_managed_snap(int(sys.argv[2]))
            pool.write_full('o', b'newest')
            print(pool.read('o').decode())
        """;

    private const string DeletedFile = """
        import cephfs, sys
        files = cephfs.LibCephFS(conffile=sys.argv[1])
        files.mount()
        file = files.open('/f', 'w', 0o644)
        files.write(file, b'kept', 0)
        files.fsync(file, 0)
        files.close(file)
        files.mkdir('/.snap/a', 0o755)
        files.unlink('/f')
        file = files.open('/.snap/a/f', 'r')
        print(files.read(file, 0, 4).decode())
        files.close(file)
        files.unmount()
        """;

    private const string DeletedSnapshot = """
        import cephfs, sys
        files = cephfs.LibCephFS(conffile=sys.argv[1])
        files.mount()
        files.rmdir('/.snap/a')
        files.unmount()
        print('deleted')
        """;

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_real_osd_boots_when_old_epochs_are_gone_and_frees_a_snapshot_that_is_removed_three_times()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await MixedCluster.StartAsync(1, "aes", "osd_crush_chooseleaf_type=0", "osd_pool_default_size=1");
        Assert.Equal("trimmed\n", await cluster.OutputOfAsync(cluster.StartPython(ManyEpochs)));
        await cluster.StartMgrpManagerAsync("x");
        await cluster.MakeOsdAsync(0);
        await cluster.UntilAsync(static text => Number(text, "num_up_osds") == 1, "the OSD is up", "osd", "stat", "-f", "json");

        var told = (await cluster.OutputOfAsync(cluster.StartPython(RemovedTwice))).Split(' ', '\n');
        Assert.Equal("old", told[1]);
        await cluster.UntilAsync(
            static text => Root(text).GetProperty("removed_snaps_queue").GetArrayLength() == 0, "the snapshot is purged",
            "osd", "dump", "-f", "json");

        Assert.Equal("newest\n", await cluster.OutputOfAsync(cluster.StartPython(RemovedAgain, told[0])));
        await CheckFilesystemAsync(cluster);
    }

    // What only a snapshot holds of a deleted file is freed with the snapshot.
    private static async Task CheckFilesystemAsync(RealCluster cluster)
    {
        await cluster.AskAsync("osd", "pool", "create", "meta", "1");
        await cluster.AskAsync("osd", "pool", "create", "data", "1");
        await cluster.AskAsync("fs", "new", "f", "meta", "data");
        await cluster.StartMdsAsync("m");
        await cluster.UntilAsync(static text => text.Contains("up:active", StringComparison.Ordinal), "m is active", "mds", "stat");

        Assert.Equal("kept\n", await cluster.OutputOfAsync(cluster.StartPython(DeletedFile)));
        await cluster.UntilAsync(static text => Objects(text) > 0, "the manager counts the file's data", "df", "-f", "json");
        Assert.Equal("deleted\n", await cluster.OutputOfAsync(cluster.StartPython(DeletedSnapshot)));
        await cluster.UntilAsync(static text => Objects(text) == 0, "the data is freed", "df", "-f", "json");
    }

    private static int Objects(string df) => Root(df).GetProperty("pools").EnumerateArray()
        .Single(static pool => pool.GetProperty("name").GetString() == "data").GetProperty("stats").GetProperty("objects").GetInt32();

    private static JsonElement Root(string json) => JsonElement.Parse(json);

    private static int Number(string json, string property) => Root(json).GetProperty(property).GetInt32();
}
