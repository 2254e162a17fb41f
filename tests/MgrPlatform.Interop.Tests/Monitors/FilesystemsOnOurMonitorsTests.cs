using System.Text.Json;
using MgrPlatform.Interop.Tests.Clusters;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>What only Ceph's own clients, metadata servers and OSDs can show: that they do what our maps and options tell them.</summary>
public sealed class FilesystemsOnOurMonitorsTests
{
    // Mounts by name as the volumes module, CSI and Manila do, and pins a directory to the second rank.
    private const string Client = """
        import cephfs, sys
        def mount(name):
            fs = cephfs.LibCephFS(conffile=sys.argv[1])
            fs.conf_set('client_mount_timeout', '60')
            fs.mount(filesystem_name=name)
            return fs
        try:
            mount(b'nosuch')
        except cephfs.Error as error:
            print(type(error).__name__)
        fs = mount(b'vol')
        fs.mkdir('/pinned', 0o755)
        fs.mkdir('/pinned/below', 0o755)
        fs.setxattr('/pinned', 'ceph.dir.pin', b'1', 0)
        print(fs.stat('/pinned/below').st_mode != 0)
        fs.shutdown()
        """;

    private static readonly string[] Settings = ["osd_crush_chooseleaf_type=0", "osd_pool_default_size=1"];

    [Fact]
    [Trait("matrix", "full")]
    public async Task File_system_lookup_by_name_multiple_active_MDSs_and_device_class_options_work()
    {
        ClusterFixture.Need(CephRelease.Pacific);
        await using var cluster = await MixedCluster.StartAsync(1, "aes", Settings);
        await cluster.MakeOsdAsync(0);
        await cluster.StartMdsAsync("m");
        await cluster.UntilAsync(static text => text.Contains("1 up", StringComparison.Ordinal), "the OSD is up", "osd", "stat");
        foreach (var pool in (string[])["meta", "data"])
        {
            await cluster.AskAsync("osd", "pool", "create", pool, "4");
        }

        await cluster.AskAsync("fs", "new", "vol", "meta", "data");
        await cluster.AskAsync("fs", "set", "vol", "allow_standby_replay", "true");
        await cluster.UntilAsync(static text => text == "vol:1 {0=m=up:active}\n", "m is active", "mds", "stat");
        await cluster.StartMdsAsync("n");
        await cluster.UntilAsync(
            static text => text == "vol:1 {0=m=up:active} 1 up:standby-replay\n", "n follows m", "mds", "stat");

        await cluster.AskAsync("fs", "set", "vol", "allow_standby_replay", "false");
        await cluster.AskAsync("fs", "set", "vol", "max_mds", "2");
        await cluster.UntilAsync(static text => text == "vol:2 {0=m=up:active,1=n=up:active}\n", "both are active", "mds", "stat");

        var client = cluster.StartPython(Client);
        Assert.Equal("ObjectNotFound\nTrue\n", await cluster.OutputOfAsync(client));
        await cluster.UntilAsync(
            static text => JsonElement.Parse(text).EnumerateArray().Any(static tree =>
                tree.GetProperty("dir").GetProperty("path").GetString() == "/pinned" && tree.GetProperty("auth_first").GetInt32() == 1),
            "rank 1 has the pinned directory", "tell", "mds.n", "get", "subtrees");

        await cluster.AskAsync("fs", "set", "vol", "max_mds", "1");
        await cluster.UntilAsync(
            static text => text == "vol:1 {0=m=up:active} 1 up:standby\n", "n has handed everything back", "mds", "stat");

        var kind = (await cluster.AskJsonAsync("osd", "crush", "get-device-class", "osd.0"))[0].GetProperty("device_class").GetString();
        await cluster.AskAsync("config", "set", $"osd/class:{kind}", "osd_recovery_max_active", "7");
        await cluster.UntilAsync(
            static text => text.Contains("\"7\"", StringComparison.Ordinal), "the OSD has the option", "tell", "osd.0", "config", "get",
            "osd_recovery_max_active");
    }
}
