using MgrPlatform.Monitor.Configuration;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

public sealed class RepeatedElectionTests
{
    private static readonly (string, object) OsdOne = ("ids", new[] { "1" });

    private readonly OsdCluster _cluster =
        new(4, new OsdMapOptions { DownOutInterval = TimeSpan.FromSeconds(60), ReportTimeout = TimeSpan.FromSeconds(200) });

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_down_OSD_is_marked_out_whoever_led_the_earlier_quorums(bool wasLeader)
    {
        _cluster.Leader.Command("osd down", OsdOne);
        HoldQuorums(5, wasLeader);
        HoldQuorums(1, isLeader: true);
        Assert.True(_cluster.Map.IsIn(1));

        HoldQuorums(1, isLeader: true);
        Assert.False(_cluster.Map.IsIn(1));
    }

    [Fact]
    public void Time_without_a_quorum_does_not_count_because_no_OSD_can_boot_then()
    {
        _cluster.Leader.Command("osd down", OsdOne);
        HoldQuorums(2, isLeader: true);

        _cluster.Service.OnRestart();
        _cluster.Leader.Context.Elapsed += TimeSpan.FromSeconds(90);
        HoldQuorums(2, isLeader: true);

        Assert.True(_cluster.Map.IsIn(1));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Missing_beacons_count_only_while_no_other_leader_could_have_received_them(bool leadsAlways)
    {
        for (var round = 0; round < 30; round++)
        {
            HoldQuorums(1, isLeader: true);
            HoldQuorums(1, leadsAlways);
        }

        Assert.Equal(!leadsAlways, _cluster.Map.IsUp(0));
    }

    // Each quorum lasts ten seconds.
    private void HoldQuorums(int count, bool isLeader)
    {
        for (var quorum = 0; quorum < count; quorum++)
        {
            _cluster.Service.EndLeading();
            _cluster.Service.OnRestart();
            _cluster.Leader.Context.ElectionEpoch += 2;
            if (isLeader)
            {
                _cluster.Service.BeginLeading();
            }

            for (var second = 0; second < 10; second++)
            {
                _cluster.Leader.Pass(TimeSpan.FromSeconds(1));
            }
        }
    }
}
