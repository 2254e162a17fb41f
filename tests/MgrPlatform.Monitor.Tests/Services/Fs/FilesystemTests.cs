using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Messages.Fs;

namespace MgrPlatform.Monitor.Tests.Services.Fs;

public sealed class FilesystemTests : MdsScenario
{
    [Fact]
    public void An_MDS_goes_from_standby_to_creating_to_active()
    {
        Boot(11, "m");
        Assert.Equal(MdsState.Standby, Map.Standbys[11].State);

        MakeFilesystem();
        Assert.Equal(MdsState.Creating, Fs.Daemons[11].State);
        Assert.Equal(11ul, Fs.Up[0]);

        Beacon(11, MdsState.Active);
        Assert.Equal("cephfs:1 {0=m=up:active}", FsText.Stat(Map));
        Assert.Equal("1/1 daemons up", FsText.Daemons(Map));
        Assert.Equal("1/1 healthy", FsText.Volumes(Map));
    }

    [Fact]
    public void Every_beacon_is_acknowledged()
    {
        var reply = Assert.IsType<MMDSBeacon>(Assert.Single(Boot(11, "m")));
        Assert.Equal(1ul, reply.Sequence);

        Assert.Equal(2ul, Assert.IsType<MMDSBeacon>(Assert.Single(Beacon(11, MdsState.Standby))).Sequence);
    }

    [Fact]
    public void A_silent_MDS_is_blocklisted_and_replaced_by_a_standby()
    {
        Boot(11, "m");
        MakeFilesystem();
        Leader.Pass(TimeSpan.FromSeconds(1));
        Beacon(11, MdsState.Active);
        Boot(12, "n");

        for (var second = 0; second < 18; second++)
        {
            Leader.Pass(TimeSpan.FromSeconds(1));
            Beacon(12, PendingFsMap.Find(Map, 12)!.State);
        }

        Assert.Equal(12ul, Fs.Up[0]);
        Assert.Equal(MdsState.Replay, Fs.Daemons[12].State);
        Assert.Null(PendingFsMap.Find(Map, 11));
        var osds = Leader.Service<OsdMapService>().Map;
        Assert.Single(osds.Daemons.Blocklist);
        Assert.True(Fs.LastFailureOsdEpoch <= osds.Epoch && Fs.LastFailureOsdEpoch > 0);
    }

    [Fact]
    public void A_silent_MDS_without_a_standby_keeps_its_rank_and_is_marked_laggy()
    {
        Boot(11, "m");
        MakeFilesystem();
        Leader.Pass(TimeSpan.FromSeconds(1));
        Beacon(11, MdsState.Active);

        for (var second = 0; second < 18; second++)
        {
            Leader.Pass(TimeSpan.FromSeconds(1));
        }

        Assert.False(Fs.Daemons[11].LaggySince.IsZero);
        Beacon(11, MdsState.Active);
        Assert.True(Fs.Daemons[11].LaggySince.IsZero);
    }

    [Fact]
    public void A_monitor_that_was_paused_does_not_fail_an_MDS_for_missed_beacons()
    {
        Boot(11, "m");
        MakeFilesystem();
        Leader.Pass(TimeSpan.FromSeconds(1));
        Beacon(11, MdsState.Active);
        Boot(12, "n");

        Leader.Pass(TimeSpan.FromMinutes(5));

        Assert.Equal(11ul, Fs.Up[0]);
    }

    [Fact]
    public void A_restarted_MDS_replaces_its_previous_instance()
    {
        Boot(11, "m");
        Boot(13, "m", port: 6901);

        Assert.Equal([13ul], Map.Standbys.Keys);
    }

    [Fact]
    public void A_restarted_MDS_waits_until_its_previous_instance_can_be_blocklisted()
    {
        Boot(11, "m");
        MakeFilesystem();
        Leader.Pass(TimeSpan.FromSeconds(1));
        Beacon(11, MdsState.Active);
        var osds = Leader.Service<OsdMapService>();
        osds.Encode(new MonitorTransaction()); // A version of the OSD map is on its way.

        Boot(13, "m", port: 6901);
        Assert.Equal(11ul, Fs.Up[0]);

        osds.BeginLeading();
        Beacon(13, MdsState.Boot);
        Assert.Null(PendingFsMap.Find(Map, 11));
        Assert.Single(osds.Map.Daemons.Blocklist);
    }

    [Fact]
    public void An_unknown_MDS_is_sent_an_empty_map()
    {
        Boot(11, "m");
        Leader.Command("mds fail", ("role_or_gid", "m"));

        var reply = Assert.IsType<MMDSMap>(Assert.Single(Beacon(11, MdsState.Standby)));

        Assert.Empty(reply.Map.Daemons);
    }

    [Fact]
    public void A_standby_MDS_gets_a_map_that_lists_itself()
    {
        Boot(11, "m");
        Leader.Context.Effects = [];
        var session = Sessions[11];

        Leader.Service<FsMapService>().Update(session, session.Subscribe("mdsmap", 0, isOnce: false));

        var message = Assert.IsType<MMDSMap>(Assert.Single(Leader.Context.Effects.OfType<MonitorEffect.Send>()).Message);
        Assert.Equal([11ul], message.Map.Daemons.Keys);
    }

    [Fact]
    public void Lowering_max_mds_stops_the_highest_rank()
    {
        Boot(11, "m");
        Boot(12, "n");
        MakeFilesystem();
        Leader.Command("fs set", ("fs_name", "cephfs"), ("var", "max_mds"), ("val", "2"));
        Leader.Pass(TimeSpan.FromSeconds(1));
        Beacon(11, MdsState.Active);
        Leader.Pass(TimeSpan.FromSeconds(1));
        Beacon(12, MdsState.Active);
        Assert.Equal([0, 1], Fs.In);

        Leader.Command("fs set", ("fs_name", "cephfs"), ("var", "max_mds"), ("val", "1"));
        Leader.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(MdsState.Stopping, Fs.Daemons[Fs.Up[1]].State);

        Beacon(Fs.Up[1], MdsState.Stopping);
        Beacon(Fs.Up[1], MdsState.Stopped);
        Assert.Equal([0], Fs.In);
        Assert.Equal([1], Fs.Stopped);
    }

    [Fact]
    public void A_failed_file_system_has_no_MDS_and_can_be_removed()
    {
        Boot(11, "m");
        MakeFilesystem();
        Leader.Pass(TimeSpan.FromSeconds(1));
        Beacon(11, MdsState.Active);
        Assert.Equal(-22, Leader.Command("fs rm", ("fs_name", "cephfs"), ("yes_i_really_mean_it", true)).Code);

        Assert.Equal(
            "cephfs marked not joinable; MDS cannot join the cluster. All MDS ranks marked failed.",
            Leader.Command("fs fail", ("fs_name", "cephfs")).Status);
        Assert.Equal([0], Fs.Failed);

        Assert.Equal(0, Leader.Command("fs rm", ("fs_name", "cephfs"), ("yes_i_really_mean_it", true)).Code);
        Assert.Empty(Map.Filesystems);
    }

    [Fact]
    public void A_new_file_system_marks_its_pools()
    {
        var said = MakeFilesystem();

        Assert.EndsWith("new fs with metadata pool 1 and data pool 2", said, StringComparison.Ordinal);
        var pools = Leader.Service<OsdMapService>().Map.Client.Pools;
        Assert.Equal("cephfs", pools[1].Applications["cephfs"]["metadata"]);
        Assert.Equal("cephfs", pools[2].Applications["cephfs"]["data"]);
        Assert.Equal("name: cephfs, metadata pool: meta, data pools: [data ]\n", Leader.Text("fs ls"));
    }
}
