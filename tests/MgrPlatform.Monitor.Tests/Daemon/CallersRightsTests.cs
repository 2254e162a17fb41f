using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Messages.Fs;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Messages.Quorum;

namespace MgrPlatform.Monitor.Tests.Daemon;

/// <summary>
/// What a client's caps let it do with messages that are no commands, and with commands whose caps look at the arguments.
/// </summary>
public sealed class CallersRightsTests
{
    private const uint CreateSelfManagedSnap = 0x21;
    private static readonly IReadOnlyDictionary<string, string> Nowhere = new Dictionary<string, string>();

    [Theory]
    [InlineData("a")]
    [InlineData("c")]
    public void A_read_only_client_cannot_add_a_monitor_to_the_monmap(string at)
    {
        var cluster = new TestQuorum(3).Start();
        var reader = cluster.Connect(at, "client.reader", "allow r");

        reader.Send(new MMonJoin(0, TestQuorum.Fsid, "mine", TestQuorum.Address(66), Nowhere, false));
        cluster.Pass(TimeSpan.FromSeconds(2));

        Assert.Equal(["a", "b", "c"], cluster.Leader.Service<MonmapService>().Map.Monitors.Keys);
    }

    [Fact]
    public void An_osd_whose_key_may_only_read_changes_nothing_in_the_map()
    {
        var cluster = new TestQuorum(1).Start();
        var admin = cluster.Connect("a");
        admin.Run("osd new", "uuid", "3f6b1b7e-5b3d-4d55-a3f8-0c6a1ac1d0aa");
        var before = cluster.Leader.Service<OsdMapService>().Map.Epoch;

        cluster.Connect("a", "osd.0", "allow r").Send(new MOSDMarkMeDead(before, TestQuorum.Fsid, 0, before));
        cluster.Pass(TimeSpan.FromSeconds(2));
        Assert.Equal(before, cluster.Leader.Service<OsdMapService>().Map.Epoch);

        cluster.Connect("a", "osd.0", "allow profile osd").Send(new MOSDMarkMeDead(before, TestQuorum.Fsid, 0, before));
        cluster.Pass(TimeSpan.FromSeconds(2));
        Assert.NotEqual(before, cluster.Leader.Service<OsdMapService>().Map.Epoch);
    }

    [Theory]
    [InlineData("profile rbd pool=p", 0)]
    [InlineData("profile rbd", 0)]
    [InlineData("allow rwx pool=p", 0)]
    [InlineData("profile rbd pool=q", -1)]
    [InlineData("profile rbd-read-only pool=p", -1)]
    [InlineData("allow r", -1)]
    public void A_client_that_can_write_to_a_pool_can_create_self_managed_snapshots_in_it(string osdCaps, int code)
    {
        var cluster = new TestQuorum(1).Start();
        var admin = cluster.Connect("a");
        admin.Run("osd pool create", "pool", "p");
        admin.Run("osd pool create", "pool", "q");
        admin.Run(new Dictionary<string, object>
        {
            ["prefix"] = "auth get-or-create", ["entity"] = "client.x", ["caps"] = (string[])["mon", "profile rbd", "osd", osdCaps],
        });
        var client = cluster.Connect("a", "client.x", "profile rbd");

        client.Send(new MPoolOp(0, TestQuorum.Fsid, 1, CreateSelfManagedSnap, 0, "", -1));
        cluster.Pass(TimeSpan.FromSeconds(1));

        Assert.Equal(code, Assert.Single(client.All<MPoolOpReply>()).Result);
    }

    [Theory]
    [InlineData("bootstrap-mds", "mds.q", 0, "mon", "allow profile mds", "osd", "allow rwx", "mds", "allow")]
    [InlineData("bootstrap-mds", "mds.q", -13, "mon", "allow *", "osd", "allow rwx", "mds", "allow")]
    [InlineData("bootstrap-mds", "client.q", -13, "mon", "allow profile mds", "osd", "allow rwx", "mds", "allow")]
    [InlineData("bootstrap-mgr", "mgr.q", 0, "mon", "allow profile mgr")]
    [InlineData("bootstrap-rgw", "client.rgw.q", 0, "mon", "allow rw", "osd", "allow rwx")]
    [InlineData("bootstrap-rbd", "client.q", 0, "mon", "profile rbd", "osd", "profile rbd pool=x")]
    [InlineData("bootstrap-rbd", "client.q", -13, "mon", "profile rbd", "osd", "allow *")]
    public void A_bootstrap_key_creates_only_the_keys_of_its_profile(string profile, string entity, int code, params string[] caps)
    {
        var cluster = new TestQuorum(1).Start();
        var client = cluster.Connect("a", $"client.{profile}", $"allow profile {profile}");

        var reply = client.Run(new Dictionary<string, object>
        {
            ["prefix"] = "auth get-or-create", ["entity"] = entity, ["caps"] = caps,
        });

        Assert.Equal(code, reply.Code);
    }

    [Theory]
    [InlineData("bootstrap-mgr", """{"prefix":"auth get-or-create","entity":"mgr.q","caps_mon":"allow profile mgr"}""")]
    [InlineData("bootstrap-mgr", """{"prefix":"auth get-or-create","entity":"mgr.q","caps":["mon","a"],"caps_mon":"allow profile mgr"}""")]
    [InlineData("osd", """{"prefix":"config-key set","key":["daemon-private/client.x/a"]}""")]
    [InlineData("osd", """{"prefix":"config-key rm","key":"daemon-private/client.x/a"}""")]
    [InlineData("bootstrap-rbd", """{"prefix":"osd dump"}""")]
    [InlineData("bootstrap-rbd-mirror", """{"prefix":"osd dump"}""")]
    [InlineData("simple-rados-client-with-blocklist", """{"prefix":"osd blacklist","blacklistop":"add","addr":"127.0.0.2:1/99"}""")]
    [InlineData("role-definer", """{"prefix":"auth used-pending","entity":"client.admin","made":1}""")]
    public void A_profile_grants_only_its_commands_with_the_arguments_that_the_handler_reads(string profile, string command)
    {
        var client = new TestQuorum(1).Start().Connect("a", "client.x", $"profile {profile}");

        Assert.Equal(-Errno.AccessDenied, client.Run(JsonNode.Parse(command)!).Code);
    }

    [Fact]
    public void A_bootstrap_key_must_confirm_the_purge_of_a_new_osd()
    {
        const string create = "osd new 3f6b1b7e-5b3d-4d55-a3f8-0c6a1ac1d0aa";
        var cluster = new TestQuorum(1).Start();
        var bootstrap = cluster.Connect("a", "client.x", "profile bootstrap-osd");
        bootstrap.Type(create);

        bootstrap.Type("osd purge-new 0", Errno.PermissionDenied);
        bootstrap.Type("osd purge-new 0 --yes-i-really-mean-it");
        cluster.Connect("a").TypeAll(create, "osd purge-new 0");
    }

    [Theory]
    [InlineData("allow r", false)]
    [InlineData("allow profile mgr", true)]
    public void Secrets_are_not_sent_to_subscribers_without_permission_to_read_them(string caps, bool mayRead)
    {
        var cluster = new TestQuorum(1).Start();
        cluster.Connect("a").Run("config-key set", "key", "mgr/password", "val", "secret");
        var client = cluster.Connect("a", "client.x", caps);

        client.Subscribe("kv:");

        Assert.Equal(mayRead, client.All<MKVData>().Any(static data => data.Values.ContainsKey("mgr/password")));
    }

    [Fact]
    public void A_client_restricted_to_one_file_system_sees_only_that_one()
    {
        var cluster = new TestQuorum(1).Start();
        var admin = cluster.Connect("a");
        foreach (var name in (string[])["f", "g"])
        {
            admin.Run("osd pool create", "pool", name + "m");
            admin.Run("osd pool create", "pool", name + "d");
            Assert.Equal(0, admin.Run("fs new", "fs_name", name, "metadata", name + "m", "data", name + "d").Code);
        }

        var client = cluster.Connect("a", "client.g", "allow r fsname=g");
        client.Subscribe("fsmap");

        Assert.Equal("name: g, metadata pool: gm, data pools: [gd ]\n", client.Run("fs ls").Output);
        Assert.Equal(-2, client.Run("fs get", "fs_name", "f").Code);
        Assert.Equal(["g"], client.All<MFSMap>()[^1].Map.Filesystems.Select(static filesystem => filesystem.MdsMap.FsName));
        Assert.Equal(2, admin.Run("fs ls").Output.Count(static letter => letter == '\n'));
    }
}
