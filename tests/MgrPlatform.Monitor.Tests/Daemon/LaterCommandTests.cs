using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Mgr;

namespace MgrPlatform.Monitor.Tests.Daemon;

/// <summary>Command lines of releases after 16.2.</summary>
public sealed class LaterCommandTests
{
    private const string Upgrade = "osd require-osd-release tentacle --yes-i-really-mean-it";

    private readonly TestQuorum _cluster = new TestQuorum(1).Start();
    private readonly TestClient _admin;

    public LaterCommandTests() => _admin = _cluster.Connect("a");

    private MgrMap Managers => _cluster.Leader.Service<MgrService>().Map;

    private OsdMap Osds => _cluster.Leader.Service<OsdMapService>().Map;

    [Fact]
    public void Rook_creates_its_pools()
    {
        _admin.TypeAll(
            "osd pool create .rgw.root 8 replicated replicated_rule --size 3 --yes-i-really-mean-it",
            "osd pool create .nfs --yes-i-really-mean-it");

        Assert.Equal(".rgw.root\n.nfs\n", _admin.Type("osd pool ls"));
    }

    [Theory]
    [InlineData("mon enable_stretch_mode a rule datacenter", Errno.NotSupported, "stretch mode")]
    [InlineData("nvme-gw create id pool group", Errno.NotSupported, "NVMe-oF")]
    [InlineData("osd set-allow-crimson --yes-i-really-mean-it", Errno.NotSupported, "Crimson")]
    [InlineData("mgr module force disable balancer --yes-i-really-mean-it", Errno.NotSupported, "needs Ceph squid")]
    [InlineData("osd require-osd-release reef", Errno.PermissionDenied, "no OSDs are up")]
    public void A_refusal_names_its_reason(string line, int errno, string reason) => Assert.Matches(reason, _admin.Type(line, errno));

    [Theory]
    [InlineData("osd_max_backfills", 0)]
    [InlineData("osd_recovery_max_active_hdd", 0)]
    [InlineData("osd_mclock_scheduler_client_res", 0)]
    [InlineData("osd_recovery_sleep", Errno.AccessDenied)]
    [InlineData("osd_mclock_max_capacity_iops_hdd", Errno.AccessDenied)]
    [InlineData("debug_osd", Errno.AccessDenied)]
    public void An_osd_may_remove_only_the_options_that_mclock_controls(string name, int errno) =>
        Assert.Equal(-errno, _cluster.Connect("a", "osd.0", "allow profile osd").Run("config rm", "who", "osd", "name", name).Code);

    [Fact]
    public void The_key_dump_has_types_and_no_secrets()
    {
        var secret = _admin.Type("auth get-or-create-key client.x").Trim();

        var dump = _admin.Type("auth dump-keys -f json");

        var entry = JsonNode.Parse(dump)!["data"]!["secrets"]!.AsArray().Single(static each => $"{each!["entity"]!["id"]}" == "x")!;
        Assert.Equal("aes256k", $"{entry["auth"]!["key"]!["type_str"]}");
        Assert.Equal("""{"type":0,"type_str":"none","created":"0.000000"}""", entry["auth"]!["pending_key"]!.ToJsonString());
        Assert.DoesNotContain(secret, dump, StringComparison.Ordinal);
        _cluster.Connect("a", "client.x", "allow rw").Type("auth dump-keys", Errno.AccessDenied);
    }

    [Fact]
    public void No_manager_is_active_while_they_are_set_down()
    {
        foreach (var (name, gid) in ((string, ulong)[])[("x", 5001), ("y", 5002)])
        {
            var manager = _cluster.Connect("a", $"mgr.{name}", "allow profile mgr", gid);
            manager.Send(new MMgrBeacon { Fsid = TestQuorum.Fsid, Name = name, Gid = gid });
            _cluster.Pass(TimeSpan.FromSeconds(1));
        }

        Assert.Equal("x", Managers.ActiveName);
        _admin.Type("mgr set down true");
        _cluster.Pass(TimeSpan.FromSeconds(6));
        Assert.Equal(("", 1UL), (Managers.ActiveName, Managers.Flags));

        _admin.Type("mgr set down false");
        _cluster.Pass(TimeSpan.FromSeconds(6));
        Assert.Equal(("y", 0UL), (Managers.ActiveName, Managers.Flags));
    }

    [Fact]
    public void An_always_on_module_is_disabled_by_force_until_it_is_enabled()
    {
        _admin.Type(Upgrade);
        _admin.Type("mgr module force disable balancer", Errno.PermissionDenied);
        _admin.Type("mgr module force disable iostat --yes-i-really-mean-it", Errno.Invalid);

        _admin.Type("mgr module force disable balancer --yes-i-really-mean-it");
        Assert.Matches("""force_disabled_modules":\["balancer"\]""", _admin.Type("mgr module ls -f json"));

        _admin.Type("mgr module enable balancer");
        Assert.Empty(Managers.ForceDisabledModules);
    }

    [Fact]
    public void A_monitors_location_is_stored()
    {
        _admin.Type("mon set_location a east", Errno.Invalid);
        _admin.Type("mon set_location a datacenter=east");

        Assert.Equal("east", _cluster.Leader.Context.MonMap.Monitors["a"].CrushLocation["datacenter"]);
    }

    [Fact]
    public void A_forced_removal_skips_listed_snapshots_and_queues_no_id_twice()
    {
        _admin.Type("osd pool create p 1");
        _admin.Type("osd pool force-remove-snap p", Errno.Invalid);

        // Snapshot 1 stays and 2 is queued. The removal uses up 3, which is thereby leaked.
        _admin.TypeAll("osd pool mksnap p one", "osd pool mksnap p two", "osd pool rmsnap p two", "osd pool mksnap p four");

        Assert.Equal("would remove snapshot IDs of pool 'p': [3,4)", _admin.Type("osd pool force-remove-snap p --dry-run"));
        Assert.Equal("removed snapshot IDs of pool 'p': [3,4)", _admin.Type("osd pool force-remove-snap p 0 1000000000000"));
        Assert.Equal("removed snapshot IDs of pool 'p': none", _admin.Type("osd pool force-remove-snap p"));
        var queued = Assert.Single(Osds.Daemons.RemovedSnapsQueue[1]);
        Assert.Equal((2UL, 2UL), (queued.Start, queued.Length));
    }

    [Fact]
    public void Flags_work_as_booleans_and_as_the_strings_that_older_clients_send()
    {
        _admin.TypeAll($"osd new {Guid.AllBitsSet}", "osd crush add 0 1 root=default", "osd crush set-device-class a.b 0");

        Assert.Matches("default~a.b", _admin.Type("osd crush tree --show-shadow"));
        Assert.Matches("default~a.b", _admin.Run("osd crush tree", "shadow", "--show-shadow").Output);
        Assert.DoesNotMatch("~", _admin.Type("osd crush tree --show-shadow=false"));
        _admin.Type("mgr module enable one --force");
        Assert.Equal(0, _admin.Run("mgr module enable", "module", "two", "force", "--force").Code);
    }
}
