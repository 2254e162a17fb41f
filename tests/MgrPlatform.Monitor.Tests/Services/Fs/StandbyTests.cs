using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Messages.Fs;

namespace MgrPlatform.Monitor.Tests.Services.Fs;

/// <summary>Who takes a rank over, who follows one, and what a server may do with its rank.</summary>
public sealed class StandbyTests : MdsScenario
{
    private static readonly CompatSet Newer = MdsCompat.Merge(
        MdsCompat.NewFilesystem,
        new CompatSet(
            CompatFeatures.Empty,
            CompatFeatures.Empty,
            new CompatFeatures(1 << 11, new SortedDictionary<ulong, string> { [11] = "minor log segments" })));

    [Fact]
    public void An_older_MDS_does_not_take_a_rank_that_a_newer_one_has_written()
    {
        Boot(11, "new", compat: Newer);
        MakeFilesystem();
        Pass(1);
        Beacon(11, MdsState.Active);
        Boot(12, "old", port: 6810);

        Leader.Command("mds fail", ("role_or_gid", "new"));
        Pass(5, 12);

        Assert.Equal([0], Fs.Failed);
        Assert.Equal([12ul], Map.Standbys.Keys);
        Assert.True(MdsCompat.CanWrite(Fs.Compat, Newer));

        Boot(13, "new", port: 6820, compat: Newer);
        Pass(1);
        Assert.Equal(13ul, Fs.Up[0]);
    }

    [Fact]
    public void A_reset_remembers_the_ranks_that_have_existed()
    {
        Boot(11, "m");
        Boot(12, "n", port: 6810);
        MakeFilesystem();
        Set("max_mds", "2");
        Beacon(11, MdsState.Active);
        Pass(1);
        Beacon(12, MdsState.Active);

        Leader.Command("fs fail", ("fs_name", "cephfs"));
        Leader.Command("fs reset", ("fs_name", "cephfs"), ("yes_i_really_mean_it", true));

        Assert.Equal([0], Fs.In);
        Assert.Equal([1], Fs.Stopped);
    }

    [Fact]
    public void A_newer_MDS_takes_no_rank_while_older_ones_are_active()
    {
        Boot(11, "m");
        Boot(12, "n", port: 6810);
        MakeFilesystem();
        Set("max_mds", "2");
        Pass(1);
        Beacon(11, MdsState.Active);
        Pass(1);
        Beacon(12, MdsState.Active);
        Boot(13, "new", port: 6820, compat: Newer);

        Leader.Command("mds fail", ("role_or_gid", "n"));
        Pass(2, 11, 13);
        Assert.Equal([1], Fs.Failed);

        Leader.Command("mds fail", ("role_or_gid", "m"));
        Pass(1);
        Assert.Contains(13ul, Fs.Up.Values);
    }

    [Fact]
    public void An_MDS_can_wait_for_a_file_system_that_does_not_exist_yet()
    {
        Boot(11, "m");
        JoinFilesystem = "later";
        Boot(12, "n", port: 6810);
        MakeFilesystem("other");
        Pass(1, 11, 12);
        Assert.Equal(11ul, Fs.Up[0]);

        MakeFilesystem("later", "meta2", "data2");
        Beacon(12, MdsState.Creating);
        Assert.Equal(2, PendingFsMap.Find(Map, 12)!.JoinFilesystem);
    }

    [Fact]
    public void An_MDS_with_an_empty_compat_set_can_take_a_rank()
    {
        Boot(11, "m", compat: CompatSet.Empty);
        MakeFilesystem();
        Pass(1);

        Assert.Equal(11ul, Fs.Up[0]);
    }

    [Fact]
    public void With_standby_replay_a_standby_follows_a_rank_and_takes_it_on_failover()
    {
        MakeFollowed();
        Assert.Equal((MdsState.StandbyReplay, 0), (Fs.Daemons[12].State, Fs.Daemons[12].Rank));
        Assert.Equal("cephfs:1 {0=m=up:active} 1 up:standby-replay 1 up:standby", FsText.Stat(Map));
        Set("standby_count_wanted", "2");
        Assert.DoesNotContain("MDS_INSUFFICIENT_STANDBY", Leader.Service<FsMapService>().HealthChecks.Keys);

        SeenEpoch = 1;
        Beacon(12, MdsState.Standby);
        SeenEpoch = null;
        Assert.Equal(MdsState.StandbyReplay, Fs.Daemons[12].State);

        Leader.Command("mds fail", ("role_or_gid", "0"));
        Pass(1, 13);

        Assert.Equal((MdsState.Replay, 12ul), (Fs.Daemons[12].State, Fs.Up[0]));
        Assert.Equal([13ul], Map.Standbys.Keys);
    }

    [Fact]
    public void A_silent_standby_replay_MDS_is_dropped_without_affecting_the_rank()
    {
        MakeFollowed();

        Pass(20, 11, 13);

        Assert.Null(PendingFsMap.Find(Map, 12));
        Assert.Equal((11ul, MdsState.StandbyReplay), (Fs.Up[0], Fs.Daemons[13].State));
        Assert.Empty(Leader.Service<OsdMapService>().Map.Daemons.Blocklist);
        Assert.Empty(Fs.Failed);
    }

    [Fact]
    public void Disabling_standby_replay_removes_its_daemons_from_the_map()
    {
        MakeFollowed();

        Set("allow_standby_replay", "false");

        Assert.Equal([11ul], Fs.Daemons.Keys);
        Assert.Empty(Assert.IsType<MMDSMap>(Assert.Single(Beacon(12, MdsState.StandbyReplay))).Map.Daemons);
    }

    [Fact]
    public void Damage_found_in_standby_replay_blocklists_the_active_MDS()
    {
        MakeFollowed();

        Beacon(12, MdsState.Damaged);
        Pass(3, 13);

        Assert.Equal([0], Fs.Damaged);
        Assert.Empty(Fs.Up);
        Assert.Equal("127.0.0.1:6800/11", Assert.Single(Leader.Service<OsdMapService>().Map.Daemons.Blocklist).Key.ToString());
    }

    [Fact]
    public void Valid_export_targets_of_an_MDS_are_stored_in_the_map()
    {
        Boot(11, "m");
        MakeFilesystem();
        Pass(1);
        Beacon(11, MdsState.Active);

        Assert.Empty(Leader.Send(Sessions[11], new MMDSLoadTargets(0, 11, [2, 1, 1, -3, 70000])));
        Assert.Equal([1, 2], Fs.Daemons[11].ExportTargets);
        var epoch = Map.Epoch;

        Leader.Send(Sessions[11], new MMDSLoadTargets(0, 11, [1, 2]));
        Leader.Send(Sessions[11], new MMDSLoadTargets(0, 99, [1]));
        Assert.Equal(epoch, Map.Epoch);

        Leader.Send(Sessions[11], new MMDSLoadTargets(0, 11, []));
        Assert.Empty(Fs.Daemons[11].ExportTargets);
    }

    private void MakeFollowed()
    {
        Boot(11, "m");
        MakeFilesystem();
        Set("allow_standby_replay", "true");
        Pass(1);
        Boot(12, "n", port: 6810);
        Pass(1);
        Assert.Equal([12ul], Map.Standbys.Keys); // Nobody reads along while the rank is made.
        Beacon(11, MdsState.Active);
        Boot(13, "o", port: 6820);
        Pass(1);
    }
}
