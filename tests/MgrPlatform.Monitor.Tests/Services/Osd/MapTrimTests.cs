using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary>Three OSDs and a pool of two PGs, which osd.0 and osd.1 report.</summary>
public sealed class MapTrimTests
{
    private const uint Kept = 5;
    private readonly OsdCluster _cluster = new(3);

    public MapTrimTests()
    {
        Dictionary<string, string> options = new()
        {
            ["mon_min_osdmap_epochs"] = $"{Kept}",
            ["paxos_service_trim_min"] = "1",
            ["mon_allow_pool_delete"] = "true",
        };
        _cluster.Leader.Context.Configure(MonitorSettings.Unset.With(ConfigLevel.File, options));
        _cluster.Leader.Command("osd pool create", ("pool", "p"), ("pg_num", 2));
        _cluster.Leader.Send(_cluster.SessionOf(0), new MOSDPGCreated(Epoch, new PgId(1, 0)));
        _cluster.Leader.Send(_cluster.SessionOf(1), new MOSDPGCreated(Epoch, new PgId(1, 1)));
    }

    private uint Epoch => _cluster.Map.Epoch;

    private ulong Oldest => _cluster.Service.FirstCommitted;

    private bool IsFullyTrimmed => Oldest == Epoch - 1 - Kept;

    [Fact]
    public void A_clean_cluster_keeps_only_the_configured_number_of_epochs()
    {
        PassEpochs();

        Assert.True(IsFullyTrimmed);
    }

    [Fact]
    public void The_maps_since_a_PG_was_last_clean_are_kept_while_its_OSDs_are_down_and_out()
    {
        var lastClean = SendBeacons();
        Mark(1, "down", "out");

        PassEpochs();

        Assert.Equal(lastClean, Oldest);
    }

    [Fact]
    public void Nothing_is_trimmed_while_a_PG_has_never_been_reported()
    {
        Mark(1, "down", "out");

        PassEpochs();

        Assert.Equal(1u, Oldest);
    }

    [Fact]
    public void The_maps_of_a_down_OSD_are_kept_until_it_is_out()
    {
        var lastSeen = SendBeacons();
        Mark(2, "down");
        PassEpochs();
        Assert.Equal(lastSeen, Oldest);

        Mark(2, "out");
        PassEpochs();

        Assert.True(IsFullyTrimmed);
    }

    [Fact]
    public void A_new_leader_trims_nothing_while_an_OSD_that_is_in_has_sent_it_no_beacon()
    {
        Mark(2, "down");
        var newLeader = new TrimFloor();

        newLeader.Record(_cluster.Map, 0, BeaconOf(0));
        newLeader.Record(_cluster.Map, 1, BeaconOf(1));

        Assert.Equal(0u, newLeader.OldestNeeded(_cluster.Map));
    }

    [Fact]
    public void A_split_stops_the_trimming_until_the_new_PG_is_reported()
    {
        SendBeacons();
        _cluster.Leader.Command("osd pool set", ("pool", "p"), ("var", "pg_num_actual"), ("val", "3"));
        var before = Oldest;
        PassEpochs();
        Assert.Equal(before, Oldest);

        var reported = Epoch;
        _cluster.Leader.Send(_cluster.SessionOf(2), BeaconOf(2) with { Pgs = [new PgId(1, 2)] });
        PassEpochs();

        Assert.Equal(reported, Oldest);
    }

    [Fact]
    public void Nothing_is_trimmed_while_a_PG_is_being_created()
    {
        _cluster.Leader.Command("osd force-create-pg", ("pgid", "1.0"), ("yes_i_really_mean_it", true));

        PassEpochs();

        Assert.Equal(1u, Oldest);
    }

    [Fact]
    public void A_removed_pool_and_an_OSD_that_never_booted_need_no_maps()
    {
        SendBeacons();
        Mark(1, "down", "out");
        _cluster.Leader.Command("osd create");
        _cluster.Leader.Command("osd pool rm", ("pool", "p"), ("pool2", "p"), ("yes_i_really_really_mean_it", true));

        PassEpochs();

        Assert.True(IsFullyTrimmed);
    }

    private void Mark(int osd, params string[] states) =>
        Array.ForEach(states, state => _cluster.Leader.Command($"osd {state}", ("ids", new[] { $"{osd}" })));

    private MOSDBeacon BeaconOf(int osd) => new(Epoch, osd < 2 ? [new PgId(1, (uint)osd)] : [], Epoch, UTime.Zero, 300);

    private uint SendBeacons()
    {
        foreach (var osd in _cluster.Up)
        {
            _cluster.Leader.Send(_cluster.SessionOf(osd), BeaconOf(osd));
        }

        return Epoch;
    }

    private void PassEpochs()
    {
        for (var count = 0; count < 4 * Kept; count++)
        {
            SendBeacons();
            _cluster.Leader.Command("osd set", ("key", "noscrub"));
        }
    }
}
