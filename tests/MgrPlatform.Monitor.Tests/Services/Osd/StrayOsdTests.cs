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
    public void Osds_that_are_marked_down_at_once_are_told_of_that_epoch_although_no_other_osd_can_tell_them()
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
    public void Whatever_an_osd_that_is_down_says_is_answered_with_the_maps_that_it_lacks(string what)
    {
        var cluster = new OsdCluster(3);
        var old = cluster.Map.Epoch;
        cluster.Leader.Command("osd down", ("ids", new[] { "all" }));

        var reply = cluster.Leader.Send(cluster.SessionOf(1), Say(what, cluster, old));

        Assert.Equal(cluster.Map.Epoch, Assert.IsType<MOSDMap>(Assert.Single(reply)).Incrementals.Keys.Max());
    }

    [Theory]
    [MemberData(nameof(SaidByWhoIsUp))]
    public void An_older_start_of_an_osd_is_told_the_map_and_speaks_not_for_the_one_that_is_up(string what)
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
    public void An_osd_that_is_not_up_yet_says_how_full_it_is_for_it_boots_only_when_the_map_agrees()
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
    public void An_osd_that_starts_again_before_it_has_heard_that_it_was_up_is_up_again()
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
    public void An_osd_that_would_not_do_what_the_map_says_does_not_get_up(Features missing, bool areRangesLockedOut)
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
    public void Nobody_waits_for_the_read_leases_of_an_osd_whose_connection_is_refused()
    {
        var cluster = new OsdCluster(3);

        cluster.Report(0, 2, seconds: 0, OsdFailureFlags.Failed | OsdFailureFlags.Immediate);

        Assert.Equal(cluster.Map.Epoch, cluster.Map.Daemons.ExtraInfos[2].DeadEpoch);
    }

    [Fact]
    public void Osds_of_a_rack_that_returns_have_all_their_time_to_start()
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
    public void How_often_an_osd_was_only_slow_is_written_as_osds_write_it_again()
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
    public void What_is_said_of_an_osd_that_is_down_already_counts()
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
    public void Groups_are_not_given_to_fewer_or_more_osds_than_their_pool_allows()
    {
        var cluster = new OsdCluster(3);
        cluster.Leader.Command("osd pool create", ("pool", "p"), ("pg_num", 4), ("size", 2));

        Assert.Equal(-22, cluster.Leader.Command("osd pg-temp", ("pgid", "1.0"), ("id", new[] { "0", "1", "2" })).Code);
        Assert.Equal(0, cluster.Leader.Command("osd pg-temp", ("pgid", "1.0"), ("id", new[] { "0", "1" })).Code);
    }

    [Fact]
    public void Groups_are_not_left_to_an_osd_that_goes_down()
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
    public void A_restriction_that_is_set_and_lifted_at_once_does_not_mark_the_osd_down()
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
