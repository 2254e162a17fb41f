using MgrPlatform.DevCluster.Daemons;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Fs;

namespace MgrPlatform.DevCluster.Tests.Daemons;

/// <summary>The life of a recorded metadata server, as the map of file systems tells it.</summary>
public sealed class MdsMachineTests
{
    private const ulong Gid = 4242;

    private readonly MdsMachine _machine = new(Gid);
    private readonly List<MdsEffect> _effects = [];

    [Fact]
    public void An_MDS_boots_as_a_standby_and_becomes_active_when_it_gets_a_rank()
    {
        Step(new MdsInput.MapSeen(new MdsMap { Epoch = 3 }), 0);
        Assert.Equal([Beacon(1, 3, MdsState.Boot)], _effects);

        Step(Map(4, MdsState.Standby), 1);
        Assert.Contains(Beacon(2, 4, MdsState.Standby), _effects);

        Step(Map(5, MdsState.Creating), 2);
        Assert.Contains(Beacon(3, 5, MdsState.Active), _effects);
        Assert.False(_machine.IsActive);

        Step(Map(6, MdsState.Active), 3);
        Assert.True(_machine.IsActive);
    }

    [Fact]
    public void A_replacement_MDS_goes_through_replay_reconnect_and_rejoin_to_active()
    {
        Step(Map(4, MdsState.Standby), 0);

        foreach (var (state, wanted) in new[]
        {
            (MdsState.Replay, MdsState.Reconnect), (MdsState.Reconnect, MdsState.Rejoin), (MdsState.Rejoin, MdsState.Active),
        })
        {
            Step(Map(5, state), 1);
            Assert.Equal(wanted, Assert.Single(_effects.OfType<MdsEffect.Beacon>()).State);
        }
    }

    [Fact]
    public void An_MDS_repeats_a_request_that_a_newer_map_has_overtaken()
    {
        Step(Map(4, MdsState.Creating), 0);

        Step(Map(5, MdsState.Creating), 0);

        Assert.Equal([Beacon(2, 5, MdsState.Active)], _effects);
    }

    [Fact]
    public void An_MDS_sends_a_beacon_every_four_seconds()
    {
        Step(Map(4, MdsState.Standby), 0);

        Step(new MdsInput.TimePassed(), 3.5);
        Assert.Empty(_effects);
        Step(new MdsInput.TimePassed(), 4);
        Assert.IsType<MdsEffect.Beacon>(Assert.Single(_effects));
    }

    [Fact]
    public void An_MDS_restarts_when_it_is_removed_from_the_map()
    {
        Step(Map(4, MdsState.Standby), 0);

        Step(new MdsInput.MapSeen(new MdsMap { Epoch = 5 }), 1);

        Assert.True(Assert.IsType<MdsEffect.Ended>(Assert.Single(_effects)).Restarts);
    }

    [Fact]
    public void A_stopping_MDS_notifies_the_monitors_and_exits_when_they_confirm()
    {
        Step(Map(4, MdsState.Standby), 0);

        Step(new MdsInput.StopRequested(), 1);
        var goodbye = Assert.IsType<MdsEffect.Beacon>(Assert.Single(_effects));
        Assert.Equal(MdsState.Absent, goodbye.State);

        Step(new MdsInput.Acknowledged(goodbye.Sequence), 1.5);
        Assert.False(Assert.IsType<MdsEffect.Ended>(Assert.Single(_effects)).Restarts);
    }

    private static MdsEffect.Beacon Beacon(ulong sequence, ulong epoch, MdsState state) => new(sequence, epoch, state, CompatSet.Empty);

    private static MdsInput.MapSeen Map(uint epoch, MdsState state) => new(new MdsMap
    {
        Epoch = epoch,
        Daemons = new SortedDictionary<ulong, MdsInfo> { [Gid] = new() { Gid = Gid, State = state } },
    });

    private void Step(MdsInput input, double seconds)
    {
        _effects.Clear();
        _machine.Step(input, TimeSpan.FromSeconds(seconds), _effects);
    }
}
