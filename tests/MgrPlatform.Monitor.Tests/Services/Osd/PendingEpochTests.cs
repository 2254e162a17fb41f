using MgrPlatform.Configuration;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Wire.Messages.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary>Timers and messages that meet other changes in one epoch.</summary>
public sealed class PendingEpochTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DownOutInterval = TimeSpan.FromMinutes(10);
    private static readonly (string, object) OsdOne = ("ids", new[] { "1" });
    private static readonly (string, object) Confirm = ("yes_i_really_mean_it", true);

    private readonly OsdCluster _cluster = new(4, new OsdMapOptions { AllowPoolDelete = true, ReportTimeout = TimeSpan.FromDays(1) });

    private LoneLeader Leader => _cluster.Leader;

    [Theory]
    [InlineData("boot", true)]
    [InlineData("osd.1", true)]
    [InlineData("h1", true)]
    [InlineData("h2", false)]
    public void A_pending_boot_or_noout_flag_keeps_a_down_OSD_in(string change, bool staysIn)
    {
        MarkDown();
        if (change == "boot")
        {
            _cluster.Boot(1, nonce: 2, commit: false);
        }
        else
        {
            Leader.Command("osd set-group", commit: false, ("flags", "noout"), ("who", new[] { change }));
        }

        Leader.Pass(DownOutInterval);

        Assert.Equal(staysIn, _cluster.Map.IsIn(1));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_election_or_a_boot_between_two_ticks_restarts_the_down_out_interval(bool isElection)
    {
        MarkDown();
        Leader.Pass(DownOutInterval - Second);
        if (isElection)
        {
            _cluster.Service.OnRestart();
        }
        else
        {
            _cluster.Boot(1, nonce: 2);
            Leader.Command("osd down", OsdOne);
        }

        Leader.Pass(Second);
        Assert.True(_cluster.Map.IsIn(1));
        Leader.Pass(DownOutInterval);
        Assert.False(_cluster.Map.IsIn(1));
    }

    [Fact]
    public void A_laggy_OSD_is_marked_out_later()
    {
        var pending = _cluster.Service.Pending;
        pending.NewExtraInfo[1] = pending.ExtraInfoOf(1).WithLaggyShare(0.5f) with { LaggyInterval = 200 };
        MarkDown();

        Leader.Pass(DownOutInterval + (80 * Second));
        Assert.True(_cluster.Map.IsIn(1));
        Leader.Pass(10 * Second);
        Assert.False(_cluster.Map.IsIn(1));
    }

    [Fact]
    public void No_OSD_is_marked_out_once_fewer_than_mon_osd_min_in_ratio_are_in()
    {
        Leader.Command("osd down", ("ids", new[] { "2", "3" }));
        MarkDown();

        Leader.Pass(DownOutInterval);

        Assert.Equal([0, 3], _cluster.In);
    }

    [Theory]
    [InlineData("0", true)]
    [InlineData("30", false)]
    public void A_destroyed_OSD_has_its_own_out_interval(string seconds, bool staysIn)
    {
        Leader.Context.Configure(MonitorSettings.Unset.With(ConfigLevel.File, [new("mon_osd_destroyed_out_interval", seconds)]));
        MarkDown();
        Leader.Command("osd destroy-actual", ("id", 1), Confirm);

        Leader.Pass(staysIn ? DownOutInterval : 30 * Second);

        Assert.Equal(staysIn, _cluster.Map.IsIn(1));
    }

    [Fact]
    public void The_old_disk_cannot_boot_while_its_replacement_is_pending()
    {
        MarkDown();
        Leader.Command("osd destroy-actual", commit: false, ("id", 1), Confirm);
        Leader.Command("osd new", commit: false, ("uuid", OsdCluster.Uuid(9).ToString()), ("id", 1));

        _cluster.Boot(1, nonce: 2);

        Assert.False(_cluster.Map.IsUp(1));
        Assert.Equal(OsdCluster.Uuid(9), _cluster.Map.Daemons.Uuids[1]);
    }

    [Fact]
    public void A_delayed_request_does_not_lower_a_pending_up_thru()
    {
        var epoch = _cluster.Map.Epoch;
        Leader.Send(_cluster.SessionOf(1), commit: false, new MOSDAlive(epoch, epoch));

        Leader.Send(_cluster.SessionOf(1), new MOSDAlive(epoch - 2, epoch - 2));

        Assert.Equal(epoch, _cluster.Map.Daemons.Infos[1].UpThru);
    }

    [Fact]
    public void The_request_of_an_OSD_that_is_being_marked_down_is_kept_until_the_commit()
    {
        Leader.Command("osd down", commit: false, OsdOne);
        var request = new MonitorOperation(_cluster.SessionOf(1), new MOSDAlive(_cluster.Map.Epoch, _cluster.Map.Epoch), 1);

        Assert.False(_cluster.Service.TryReply(request));
        Assert.Equal(UpdateOutcome.Retry, _cluster.Service.Prepare(request));
        Leader.Commit();
        Assert.True(_cluster.Service.TryReply(request));
    }

    [Theory]
    [InlineData("rm", "create")]
    [InlineData("rm", "rename")]
    [InlineData("rename", "create")]
    [InlineData("rename", "rename")]
    public void A_pool_name_is_reused_only_in_a_later_epoch(string release, string take)
    {
        Leader.Command("osd pool create", ("pool", "other"));
        Leader.Command("osd pool create", ("pool", "p"));
        var before = _cluster.Map.Epoch;
        (string, object)[] removal = [("pool", "p"), ("pool2", "p"), ("yes_i_really_really_mean_it", true)];

        Leader.Command($"osd pool {release}", commit: false, release == "rm" ? removal : [("srcpool", "p"), ("destpool", "old")]);
        Leader.Command($"osd pool {take}", take == "create" ? [("pool", "p")] : [("srcpool", "other"), ("destpool", "p")]);

        Assert.DoesNotContain("p", _cluster.Service.FindMap(before + 1)!.Client.PoolNames.Values);
        Assert.Contains("p", _cluster.Map.Client.PoolNames.Values);
    }

    [Fact]
    public void A_failover_does_not_shorten_a_blocklist_entry()
    {
        EntityAddressVector[] daemon = [_cluster.SessionOf(0).Addresses];
        var now = Leader.Context.Now.ToDateTimeOffset();
        _cluster.Service.Blocklist(daemon, UTime.From(now.AddHours(5)));
        Leader.Commit();
        _cluster.Service.Blocklist(daemon, UTime.From(now.AddHours(1)));
        Leader.Commit();

        Leader.Pass(TimeSpan.FromHours(2));

        Assert.Single(_cluster.Map.Daemons.Blocklist);
    }

    private void MarkDown()
    {
        Leader.Command("osd down", OsdOne);
        Leader.Pass(Second);
    }
}
