using MgrPlatform.Client.Monitors;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Messages;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Client.Tests.Monitors;

public sealed class UndecodableMapTests
{
    private readonly MachineHarness _harness = new();

    private IEnumerable<string?> Problems => _harness.Last.OfType<MonitorClientEffect.Happened>()
        .Select(static happened => happened.Event)
        .OfType<MonitorEvent.MapProblemChanged>()
        .Select(static changed => changed.Problem);

    [Fact]
    public void The_problem_is_reported_once_and_cleared_by_a_map_that_decodes()
    {
        _harness.Connect().Step(new MonitorClientInput.MapUndecodable(1, MessageType.MgrMap, "too old"));
        Assert.StartsWith("cannot decode the MgrMap from the monitors: too old;", Assert.Single(Problems), StringComparison.Ordinal);

        _harness.Step(new MonitorClientInput.MapUndecodable(1, MessageType.MgrMap, "too old"));
        Assert.Empty(_harness.Last);

        _harness.Receive(1, new MMgrMap(new MgrMap { Epoch = 3 }));
        Assert.Null(Assert.Single(Problems));
        Assert.Empty(_harness.Pass(TimeSpan.FromMinutes(1)).Opens);
    }

    [Fact]
    public void The_map_is_requested_again_in_a_new_session_after_thirty_seconds()
    {
        _harness.Connect().Step(new MonitorClientInput.MapUndecodable(1, MessageType.FsMap, "too old"));

        Assert.Empty(_harness.Pass(TimeSpan.FromSeconds(29)).Opens);
        Assert.Single(_harness.Pass(TimeSpan.FromSeconds(1)).Opens);
    }

    [Fact]
    public void A_corrupt_OSD_map_inside_an_intact_message_is_reported_as_undecodable()
    {
        var maps = new Dictionary<uint, byte[]> { [4] = [1, 2, 3] };
        var gap = new Dictionary<long, Wire.Maps.Pg.SnapInterval[]>();

        _harness.Connect().Receive(1, new MOSDMap(MachineHarness.Fsid, new Dictionary<uint, byte[]>(), maps, 1, 4, gap));

        Assert.StartsWith("cannot decode the OsdMap", Assert.Single(Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void A_first_monmap_that_cannot_be_decoded_fails_the_connection_attempt()
    {
        _harness.Step(new MonitorClientInput.Started()).Open(1);

        _harness.Step(new MonitorClientInput.MapUndecodable(1, MessageType.MonMap, "too old"));

        Assert.Equal(UndecodableMaps.Errno, _harness.Last.OfType<MonitorClientEffect.Failed>().Single().Errno);
    }
}
