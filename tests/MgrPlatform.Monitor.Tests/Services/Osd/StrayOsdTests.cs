using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary>OSDs that live, and that the map has as down: they must learn it, and come back.</summary>
public sealed class StrayOsdTests
{
    [Fact]
    public void OSDs_that_are_all_marked_down_together_get_that_epoch_from_the_monitor()
    {
        var cluster = new OsdCluster(3);
        cluster.Leader.Context.Effects = [];

        cluster.Leader.Command("osd down", ("ids", new[] { "all" }));

        Assert.Empty(cluster.Up);
        Assert.All(Enumerable.Range(0, 3), osd => Assert.Contains(
            cluster.Leader.Context.Effects.OfType<MonitorEffect.Send>(),
            send => send.Connection == cluster.SessionOf(osd).Connection
                && send.Message is MOSDMap maps && maps.Incrementals.ContainsKey(cluster.Map.Epoch)));
    }

    public static TheoryData<string> SaidByWhoIsUp => ["beacon", "alive", "pg_temp", "failure", "created", "ready to merge"];

    [Theory]
    [MemberData(nameof(SaidByWhoIsUp))]
    public void Any_message_from_a_down_OSD_gets_the_missing_maps_in_reply(string what)
    {
        var cluster = new OsdCluster(3);
        var old = cluster.Map.Epoch;
        cluster.Leader.Command("osd down", ("ids", new[] { "all" }));

        var reply = cluster.Leader.Send(cluster.SessionOf(1), Say(what, cluster, old));

        Assert.Equal(cluster.Map.Epoch, Assert.IsType<MOSDMap>(Assert.Single(reply)).Incrementals.Keys.Max());
    }

    [Theory]
    [MemberData(nameof(SaidByWhoIsUp))]
    public void A_previous_instance_of_an_OSD_is_sent_the_map_and_cannot_change_it(string what)
    {
        var cluster = new OsdCluster(3);
        var former = cluster.SessionOf(1);
        var old = cluster.Map.Epoch;
        cluster.Boot(1, nonce: 2);
        var epoch = cluster.Map.Epoch;

        var reply = cluster.Leader.Send(former, Say(what, cluster, old));

        Assert.Equal(epoch, Assert.IsType<MOSDMap>(Assert.Single(reply)).Incrementals.Keys.Max());
        Assert.Equal(epoch, cluster.Map.Epoch);
    }

    [Fact]
    public void An_OSD_can_update_its_full_state_before_it_is_up()
    {
        var cluster = new OsdCluster(3);
        cluster.Leader.Send(cluster.SessionOf(1), new MOSDFull(cluster.Map.Epoch, cluster.Map.Epoch, OsdState.Full));
        cluster.Leader.Command("osd down", ("ids", new[] { "1" }));
        var next = cluster.Leader.Connect("osd.1", "v2:127.0.0.1:6801/2");

        var reply = cluster.Leader.Send(next, new MOSDFull(cluster.Map.Epoch, cluster.Map.Epoch, OsdState.None));

        Assert.False(cluster.Map.StateOf(1).HasFlag(OsdState.Full));
        Assert.Contains(reply, message => message is MOSDMap maps && maps.Newest == cluster.Map.Epoch);
    }

    [Fact]
    public void An_OSD_that_restarts_before_it_has_seen_itself_up_is_marked_up_again()
    {
        var cluster = new OsdCluster(2);
        var next = cluster.Leader.Connect("osd.1", "v2:127.0.0.1:6801/2");

        cluster.Leader.Send(next, new MOSDBoot
        {
            PaxosVersion = 1, // Of the last start it knows nothing.
            Superblock = new OsdSuperblock
            {
                ClusterFsid = LoneLeader.Fsid, WhoAmI = 1, OsdFsid = OsdCluster.Uuid(1), CurrentEpoch = 1, NewestMap = 1,
            },
            ClusterAddresses = next.Addresses,
            Features = Features.Default,
        });

        Assert.Equal([0, 1], cluster.Up);
        Assert.Equal(next.Addresses, cluster.Map.Client.ClientAddresses[1]);
    }

    [Theory]
    [InlineData(Features.ServerPacific, false)]
    [InlineData(Features.RangeBlocklist, true)]
    public void An_OSD_that_lacks_a_feature_required_by_the_map_cannot_boot(Features missing, bool areRangesLockedOut)
    {
        var cluster = new OsdCluster(2);
        if (areRangesLockedOut)
        {
            cluster.Leader.Command("osd blocklist", ("range", "range"), ("blocklistop", "add"), ("addr", "10.0.0.0/8"));
        }

        cluster.Leader.Command("osd down", ("ids", new[] { "1" }));

        Return(cluster, 1, Features.Default & ~missing);
        Assert.Equal([0], cluster.Up);

        Return(cluster, 1);
        Assert.Equal([0, 1], cluster.Up);
    }

    [Fact]
    public void An_OSD_that_refuses_connections_is_marked_dead_immediately()
    {
        var cluster = new OsdCluster(3);

        cluster.Report(0, 2, seconds: 0, OsdFailureFlags.Failed | OsdFailureFlags.Immediate);

        Assert.Equal(cluster.Map.Epoch, cluster.Map.Daemons.ExtraInfos[2].DeadEpoch);
    }

    [Fact]
    public void OSDs_of_a_returning_rack_get_the_full_down_out_interval_to_start()
    {
        var cluster = new OsdCluster(8);
        cluster.Leader.Command("osd crush add-bucket", ("name", "r"), ("type", "rack"), ("args", new[] { "root=default" }));
        cluster.Leader.Command("osd crush move", ("name", "h0"), ("args", new[] { "rack=r" }));
        cluster.Leader.Command("osd crush move", ("name", "h1"), ("args", new[] { "rack=r" }));
        cluster.Leader.Command("osd down", ("ids", new[] { "0", "1" }));
        for (var minute = 0; minute < 15; minute++)
        {
            cluster.Leader.Pass(TimeSpan.FromMinutes(1));
        }

        cluster.Boot(0, nonce: 2);
        cluster.Leader.Pass(TimeSpan.FromMinutes(1));
        Assert.Contains(1, cluster.In);

        for (var minute = 0; minute < 10; minute++)
        {
            cluster.Leader.Pass(TimeSpan.FromMinutes(1));
        }

        Assert.DoesNotContain(1, cluster.In);
    }

    [Fact]
    public void Laggy_statistics_are_stored_in_a_form_that_survives_reencoding()
    {
        var cluster = new OsdCluster(2);
        cluster.Leader.Command("osd down", ("ids", new[] { "1" }));
        cluster.Leader.Pass(TimeSpan.FromSeconds(10));

        Return(cluster, 1);

        // 0.3 as a number of 32 bits; and at most 300 s of an outage count.
        Assert.Equal(0x4ccccd00u, cluster.Map.Daemons.ExtraInfos[1].LaggyProbability);
        Assert.Equal(3u, cluster.Map.Daemons.ExtraInfos[1].LaggyInterval);
        for (var times = 0; times < 100; times++)
        {
            cluster.Leader.Command("osd down", ("ids", new[] { "1" }));
            cluster.Leader.Pass(TimeSpan.FromHours(1));
            Return(cluster, 1);
            var info = cluster.Map.Daemons.ExtraInfos[1];
            Assert.Equal(info, new WireReader(WireWriter.Encode(info)).Read<OsdExtraInfo>());
        }

        Assert.Equal(0xffffff00u, cluster.Map.Daemons.ExtraInfos[1].LaggyProbability);
        Assert.InRange(cluster.Map.Daemons.ExtraInfos[1].LaggyInterval, 290u, 300u);
    }

    [Fact]
    public void An_OSD_that_is_already_down_can_be_marked_dead_or_stopped()
    {
        var cluster = new OsdCluster(2);
        cluster.Leader.Command("osd down", ("ids", new[] { "1" }));

        Assert.Equal(
            "osd.1 is already down. ", cluster.Leader.Command("osd down", ("ids", new[] { "1" }), ("definitely_dead", true)).Status);
        Assert.Equal(cluster.Map.Epoch, cluster.Map.Daemons.ExtraInfos[1].DeadEpoch);

        Assert.Equal("stop down osd.1. ", cluster.Leader.Command("osd stop", ("ids", new[] { "1" })).Status);
        Assert.True(cluster.Map.StateOf(1).HasFlag(OsdState.Stop));
    }

    [Fact]
    public void A_pg_temp_with_more_OSDs_than_the_pool_size_is_refused()
    {
        var cluster = new OsdCluster(3);
        cluster.Leader.Command("osd pool create", ("pool", "p"), ("pg_num", 4), ("size", 2));

        Assert.Equal(-22, cluster.Leader.Command("osd pg-temp", ("pgid", "1.0"), ("id", new[] { "0", "1", "2" })).Code);
        Assert.Equal(0, cluster.Leader.Command("osd pg-temp", ("pgid", "1.0"), ("id", new[] { "0", "1" })).Code);
    }

    [Fact]
    public void Temp_mappings_are_removed_when_their_OSDs_go_down()
    {
        var cluster = new OsdCluster(3);
        cluster.Leader.Command("osd pool create", ("pool", "p"), ("pg_num", 4), ("size", 2));
        cluster.Leader.Command("osd pg-temp", ("pgid", "1.0"), ("id", new[] { "0", "1" }));
        cluster.Leader.Command("osd primary-temp", ("pgid", "1.0"), ("id", 1));
        Assert.Equal(1, cluster.Service.Mapper.Map(new PgId(1, 0)).ActingPrimary);

        cluster.Leader.Command("osd down", ("ids", new[] { "1" }));
        Assert.Empty(cluster.Map.Client.PrimaryTemp);
        Assert.Single(cluster.Map.Client.PgTemp);

        cluster.Leader.Command("osd down", ("ids", new[] { "0" }));
        Assert.Empty(cluster.Map.Client.PgTemp);
    }

    [Fact]
    public void Setting_and_clearing_noout_in_one_epoch_does_not_mark_the_OSD_down()
    {
        var cluster = new OsdCluster(2);

        cluster.Leader.Command("osd add-noout", commit: false, ("ids", new[] { "1" }));
        cluster.Leader.Command("osd rm-noout", ("ids", new[] { "1" }));

        Assert.Equal([0, 1], cluster.Up);
    }

    // In the same start: it was only slow.
    private static void Return(OsdCluster cluster, int osd, Features features = Features.Default)
    {
        var session = cluster.SessionOf(osd);
        cluster.Leader.Send(session, new MOSDBoot
        {
            PaxosVersion = cluster.Map.Epoch,
            BootEpoch = 3,
            Superblock = new OsdSuperblock
            {
                ClusterFsid = LoneLeader.Fsid, WhoAmI = osd, OsdFsid = OsdCluster.Uuid(osd), CurrentEpoch = cluster.Map.Epoch,
                NewestMap = 3,
            },
            ClusterAddresses = session.Addresses,
            Features = features,
        });
    }

    private static Message Say(string what, OsdCluster cluster, uint epoch) => what switch
    {
        "beacon" => new MOSDBeacon(epoch, [], epoch, UTime.Zero, 300),
        "alive" => new MOSDAlive(epoch, epoch),
        "pg_temp" => new MOSDPGTemp(epoch, epoch, new SortedDictionary<PgId, int[]> { [new PgId(1, 0)] = [1] }, Forced: false),
        "failure" => new MOSDFailure(
            epoch, LoneLeader.Fsid, 2, cluster.Map.Client.ClientAddresses[2], epoch,
            OsdFailureFlags.Failed | OsdFailureFlags.Immediate, 30),
        "created" => new MOSDPGCreated(0, new PgId(1, 0)),
        _ => new MOSDPGReadyToMerge(0, new PgId(1, 0), default, default, 0, 0, Ready: true),
    };
}
