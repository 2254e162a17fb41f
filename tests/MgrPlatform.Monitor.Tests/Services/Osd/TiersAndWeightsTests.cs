using MgrPlatform.Commands;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

public sealed class TiersAndWeightsTests
{
    private readonly TestQuorum _cluster = new TestQuorum(1).Start();
    private readonly TestClient _admin;

    public TiersAndWeightsTests()
    {
        _admin = _cluster.Connect("a");
        for (var osd = 0; osd < 3; osd++)
        {
            _admin.TypeAll($"osd new {OsdCluster.Uuid(osd)}", $"osd crush add {osd} 1 root=default host=h{osd}");
        }

        _admin.TypeAll("osd pool create slow 4", "osd pool create fast 4");
    }

    private OsdMap Map => _cluster.Leader.Context.Service<OsdMapService>().Map;

    [Fact]
    public void A_cache_tier_has_the_snapshots_of_its_base_pool_and_none_of_its_own()
    {
        _admin.TypeAll(
            "osd pool mksnap slow one", "osd tier add-cache slow fast 1000", "osd pool mksnap slow two", "osd pool rmsnap slow one");

        Assert.Equal("two", Assert.Single(Map.Pool("fast").Pool.Snaps).Value.Name);
        Assert.Equal(Map.Daemons.RemovedSnapsQueue[1], Map.Daemons.RemovedSnapsQueue[2]);
        _admin.Type("osd pool mksnap fast three", Errno.Invalid);
        _admin.Type("osd pool rmsnap fast two", Errno.Invalid);
    }

    [Fact]
    public void The_steps_to_remove_a_cache_tier_must_be_run_in_order()
    {
        _admin.Type("osd tier add slow slow", Errno.Invalid);
        _admin.Type("osd tier add-cache slow fast 1000");
        _admin.Type("osd tier cache-mode fast none", Errno.Invalid);
        _admin.Type("osd tier rm slow fast", Errno.Busy);
        _admin.TypeAll("osd tier cache-mode fast proxy", "osd tier rm-overlay slow", "osd tier rm slow fast");

        Assert.DoesNotMatch("tier|cache_mode|hit_set", _admin.Type("osd pool ls detail"));
    }

    [Fact]
    public void The_compat_weight_of_a_moved_device_is_summed_in_its_host_and_shadow_bucket()
    {
        _admin.TypeAll(
            "osd crush weight-set create-compat", "osd crush weight-set reweight-compat osd.0 0.25",
            "osd crush move osd.0 host=h1", "osd crush set-device-class ssd 0");

        var tree = _admin.Type("osd crush tree --show-shadow");
        Assert.Matches(@"2\.00000 +1\.25000 +host h1\s", tree);
        Assert.Matches(@"1\.00000 +0\.25000 +host h1~ssd", tree);
        _admin.Type("osd crush reweight osd.0 3");
        Assert.Matches(@"4\.00000 +4\.00000 +host h1\s", _admin.Type("osd crush tree"));
    }

    [Fact]
    public void A_device_in_two_trees_is_removed_only_from_the_named_one()
    {
        _admin.TypeAll("osd crush add 0 1 root=second host=twin", "osd crush rm osd.0 second");

        Assert.Equal(("osd.0\n", ""), (_admin.Type("osd crush ls h0"), _admin.Type("osd crush ls twin")));
    }

    [Fact]
    public void A_command_that_is_refused_half_way_leaves_nothing_for_the_next_epoch()
    {
        _admin.Type("osd add-noout 0 99", Errno.Invalid);
        _admin.TypeAll("osd set noautoscale", "osd pool create later 4");

        Assert.False(Map.StateOf(0).HasFlag(OsdState.NoOut));
        Assert.Equal("pg_autoscale_mode: off\n", _admin.Type("osd pool get later pg_autoscale_mode"));
    }

    [Fact]
    public void Osd_reweightn_applies_the_given_weights()
    {
        _admin.Type("osd reweightn {'1':'62260'}");

        Assert.Equal(62260u, Map.WeightOf(1));
    }

    [Fact]
    public void Raising_min_compat_client_is_refused_while_older_clients_are_connected()
    {
        _cluster.Connect("a", "client.old", globalId: 77);

        _admin.Type("osd set-require-min-compat-client reef", Errno.PermissionDenied);
    }

    [Fact]
    public void Raising_require_osd_release_changes_the_encoding_and_defaults_and_cannot_be_undone()
    {
        _admin.Type("osd require-osd-release reef", Errno.PermissionDenied);
        Assert.Equal("wpq\n", _admin.Type("config get osd osd_op_queue"));
        _admin.Type("osd require-osd-release reef --yes-i-really-mean-it");

        Assert.Equal(OsdMapClientPart.ReefVersion, Map.Client.StructVersion);
        Assert.Equal("mclock_scheduler\n", _admin.Type("config get osd osd_op_queue"));
        _admin.Type("osd require-osd-release pacific", Errno.PermissionDenied);
    }
}
