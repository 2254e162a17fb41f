using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary>Ceph's rules for the periodic checks and the health checks of OSDs.</summary>
public sealed class OsdCheckTests
{
    private readonly OsdCluster _cluster = new(5);

    [Fact]
    public void A_replacement_OSD_that_never_starts_is_marked_out()
    {
        MarkDown(4);
        _cluster.Leader.Command("osd destroy-actual", ("id", 4), ("yes_i_really_mean_it", true));
        _cluster.Leader.Command("osd new", ("uuid", OsdCluster.Uuid(9).ToString()), ("id", 4));
        Assert.True(_cluster.Map.IsIn(4) && _cluster.Map.StateOf(4).HasFlag(OsdState.New));

        PassMinutes(11);

        Assert.False(_cluster.Map.IsIn(4));
    }

    [Fact]
    public void An_OSD_gets_the_whole_interval_after_the_noout_flag_of_its_host_is_removed()
    {
        _cluster.Leader.Command("osd set-group", ("flags", "noout"), ("who", new[] { "h4" }));
        MarkDown(4);
        PassMinutes(12);

        _cluster.Leader.Command("osd unset-group", ("flags", "noout"), ("who", new[] { "h4" }));
        PassMinutes(9);
        Assert.True(_cluster.Map.IsIn(4));

        PassMinutes(2);
        Assert.False(_cluster.Map.IsIn(4));
    }

    [Fact]
    public void An_OSD_with_a_long_beacon_interval_may_miss_one_beacon()
    {
        _cluster.Leader.Send(_cluster.SessionOf(4), Beacon(seconds: 1200));

        PassMinutes(39);
        Assert.True(_cluster.Map.IsUp(4));

        PassMinutes(2);
        Assert.False(_cluster.Map.IsUp(4));
    }

    [Theory]
    [InlineData(9, false)]
    [InlineData(11, true)]
    public void A_failure_report_counts_until_it_is_stale_even_if_its_reporter_is_down(int minutes, bool staysUp)
    {
        _cluster.Report(0, 3, seconds: 25);
        MarkDown(0);
        PassMinutes(minutes);

        _cluster.Report(1, 3, seconds: 25);

        Assert.Equal(staysUp, _cluster.Map.IsUp(3));
    }

    [Theory]
    [InlineData(0, true)]
    [InlineData(24, false)]
    public void A_reporter_that_was_laggy_long_ago_does_not_delay_a_failure(int hoursAgo, bool staysUp)
    {
        var stamp = UTime.From(_cluster.Leader.Context.Now.ToTimeSpan() - TimeSpan.FromHours(hoursAgo));
        var pending = _cluster.Service.Pending;
        pending.NewExtraInfo[0] = pending.ExtraInfoOf(0) with { DownStamp = stamp, LaggyInterval = 300, LaggyProbability = 1u << 31 };

        _cluster.Report(0, 3, seconds: 25);
        _cluster.Report(1, 3, seconds: 25);

        Assert.Equal(staysUp, _cluster.Map.IsUp(3));
    }

    [Fact]
    public void A_full_OSD_that_is_down_blocks_no_writes()
    {
        _cluster.Leader.Command("osd pool create", ("pool", "p"), ("pg_num", 4));
        _cluster.Leader.Send(_cluster.SessionOf(4), new MOSDFull(_cluster.Map.Epoch, _cluster.Map.Epoch, OsdState.Full));
        Assert.Equal(["OSD_FULL", "POOL_FULL"], _cluster.Service.HealthChecks.Keys);

        MarkDown(4);

        Assert.Equal(["OSD_DOWN", "OSD_HOST_DOWN"], _cluster.Service.HealthChecks.Keys);
    }

    [Theory]
    [InlineData("osd_failsafe_full_ratio", "0.9", "OSD_OUT_OF_ORDER_FULL")]
    [InlineData("osd_failsafe_full_ratio", "96", "")]
    [InlineData("public_network", "10.0.0.0/8", "OSD_UNREACHABLE")]
    [InlineData("public_network", "10.0.0.0/8, 127.0.0.1/24", "")]
    public void The_health_checks_follow_the_configuration(string option, string value, string code)
    {
        var addresses = _cluster.Leader.Connect("osd.0", "[v2:127.0.0.1:6800/1,v1:127.0.0.1:6801/1]").Addresses;
        var map = _cluster.Map with
        {
            Client = _cluster.Map.Client with { ClientAddresses = [.. Enumerable.Repeat(addresses, 5)] },
            Daemons = _cluster.Map.Daemons with { RequireOsdRelease = Release.Tentacle },
        };

        var checks = OsdHealth.Check(map, MonitorSettings.Unset.With(ConfigLevel.File, option, value));

        Assert.Equal(code, string.Concat(checks.Select(static check => check.Key)));
    }

    private void MarkDown(int osd) => _cluster.Leader.Command("osd down", ("ids", new[] { $"{osd}" }));

    private MOSDBeacon Beacon(uint seconds) => new(_cluster.Map.Epoch, [], _cluster.Map.Epoch, UTime.Zero, seconds);

    // All OSDs but osd.4 send beacons.
    private void PassMinutes(int minutes)
    {
        for (var minute = 0; minute < minutes; minute++)
        {
            _cluster.Leader.Pass(TimeSpan.FromMinutes(1));
            for (var osd = 0; osd < 4; osd++)
            {
                _cluster.Leader.Send(_cluster.SessionOf(osd), Beacon(seconds: 300));
            }
        }
    }
}
