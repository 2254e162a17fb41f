using System.Net;
using System.Text;
using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services.Mgr;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Messages.Commands;
using MgrPlatform.Wire.Messages.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Daemon;

/// <summary>Managers' commands that clients send to the monitors, as librados' <c>mon_command</c> does.</summary>
public sealed class ManagerForwarderTests
{
    private const string Peon = "c";
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private readonly TestQuorum _cluster = new TestQuorum(3).Start();

    private TestMonitor Monitor => _cluster.Monitors[Peon];

    [Fact]
    public void A_peon_forwards_a_command_directly_to_the_active_manager_and_relays_the_reply()
    {
        Activate("x", 6800);
        var client = _cluster.Connect(Peon);

        var asked = client.Ask(new { prefix = "osd df", format = "json" }, [1, 2]);
        _cluster.Settle();

        Assert.Equal(AddressOf(6800), Assert.Single(Monitor.ManagerConnections).Addresses);
        var command = Assert.IsType<MMgrCommand>(Assert.Single(Monitor.ToManager).Message);
        Assert.Equal((Guid.Empty, """{"prefix":"osd df","format":"json"}"""), (command.Fsid, Assert.Single(command.Command)));
        Assert.Equal([1, 2], command.Data.ToArray());
        Reply(Monitor.ToManager[0], -5, "outs", "outbl");
        var reply = client.Reply(asked)!;
        Assert.Equal((-5, "outs", "outbl"), (reply.Result, reply.Status, Encoding.UTF8.GetString(reply.Data.Span)));
    }

    [Theory]
    [InlineData("pg stat", "allow r", true)]
    [InlineData("pg stat", "allow profile osd", true)]
    [InlineData("pg stat", "allow command \"pg stat\"", true)]
    [InlineData("pg stat", "allow command \"pg dump\"", false)]
    [InlineData("pg scrub", "allow r", false)]
    [InlineData("pg scrub", "allow *", true)]
    public void Client_caps_are_checked_before_a_command_is_forwarded(string prefix, string caps, bool isAllowed)
    {
        Activate("x", 6800);
        var client = _cluster.Connect(Peon, "client.x", caps);

        var asked = client.Ask(prefix);
        _cluster.Settle();

        Assert.Equal(isAllowed ? 1 : 0, Monitor.ToManager.Count);
        Assert.Equal(isAllowed ? null : -13, client.Reply(asked)?.Result);
    }

    [Fact]
    public void A_delayed_manager_command_counts_as_a_slow_op_until_its_reply_arrives()
    {
        Activate("x", 6800);
        var admin = _cluster.Connect("a");
        admin.TypeAll("config set mon mon_op_complaint_time 8");
        string Health() => admin.Run("health", "detail", "detail").Output;

        _cluster.Connect(Peon).Ask("pg stat");
        _cluster.Pass(TimeSpan.FromSeconds(7));
        Assert.DoesNotContain("SLOW_OPS", Health(), StringComparison.Ordinal);

        _cluster.Pass(TimeSpan.FromSeconds(12));
        Assert.Matches(@"SLOW_OPS: 1 slow ops, oldest one blocked for \d+ sec, mon.c has slow ops\n.*tell mon.c ops", Health());

        Reply(Monitor.ToManager[^1], 0, "", "");
        _cluster.Pass(TimeSpan.FromSeconds(12));
        Assert.DoesNotContain("SLOW_OPS", Health(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("mon_op_complaint_time", "abc")]
    [InlineData("mon_op_complaint_time", "2m")]
    [InlineData("mon_warn_older_version_delay", "abc")]
    [InlineData("mon_warn_older_version_delay", "2m")]
    public void An_invalid_value_forced_into_a_time_option_crashes_no_monitor(string name, string value)
    {
        var admin = _cluster.Connect("a");
        Assert.Equal(0, admin.Run(new { prefix = "config set", who = "mon", name, value, force = true }).Code);

        _cluster.Pass(TimeSpan.FromSeconds(12));

        Assert.All(_cluster.Monitors.Values, static monitor => Assert.True(monitor.IsRunning));
    }

    [Fact]
    public void Commands_wait_for_a_manager_and_are_resent_to_the_next_one()
    {
        var client = _cluster.Connect(Peon);
        var asked = client.Ask("pg stat");
        _cluster.Pass(TimeSpan.FromSeconds(5));
        Assert.Empty(Monitor.ManagerConnections);

        Activate("x", 6800);
        var first = Assert.Single(Monitor.ToManager);
        _cluster.Connect("a").Run("mgr fail", "who", "x");
        Activate("y", 6900);

        Assert.Equal([AddressOf(6800), AddressOf(6900)], Monitor.ManagerConnections.Select(static connection => connection.Addresses));
        _cluster.Give(Peon, new MonitorInput.ManagerMessage(1, new MMgrCommandReply(0, "from the grave"), first.TransactionId));
        Reply(Assert.Single(Monitor.ToManager), 0, "", "pgs");
        Assert.Equal("", client.Reply(asked)!.Status);
    }

    [Fact]
    public void Commands_are_resent_after_a_delay_when_the_connection_breaks()
    {
        Activate("x", 6800);
        var client = _cluster.Connect(Peon);
        var asked = client.Ask("pg stat");
        _cluster.Settle();

        _cluster.Give(Peon, new MonitorInput.ManagerLost(1, "refused"));
        _cluster.Pass(RetryInterval / 2);
        Assert.Single(Monitor.ManagerConnections);
        _cluster.Pass(RetryInterval);

        Assert.Equal(2, Monitor.ManagerConnections.Count);
        Reply(Assert.Single(Monitor.ToManager), 0, "", "pgs");
        Assert.Equal(0, client.Reply(asked)!.Result);
    }

    [Fact]
    public void Commands_of_a_disconnected_client_are_dropped()
    {
        Activate("x", 6800);
        var client = _cluster.Connect(Peon);
        client.Ask("pg stat");
        _cluster.Settle();
        var sent = Assert.Single(Monitor.ToManager);

        client.Close();
        _cluster.Give(Peon, new MonitorInput.ManagerLost(1, "refused"));
        _cluster.Pass(2 * RetryInterval);
        Reply(sent, 0, "", "pgs");

        Assert.Single(Monitor.ManagerConnections);
        Assert.Empty(client.Received);
    }

    [Fact]
    public void Commands_over_the_limit_are_refused_until_replies_free_a_slot()
    {
        Activate("x", 6800);
        var client = _cluster.Connect(Peon);
        var large = new byte[16 * 1024 * 1024];
        client.Ask(new { prefix = "pg stat" }, large);

        Assert.Equal((-11, "hit limit on proxied mgr commands", ""), client.Run(new { prefix = "pg stat" }, large));

        Reply(Assert.Single(Monitor.ToManager), 0, "", "");
        client.Ask(new { prefix = "pg stat" }, large);
        _cluster.Settle();
        Assert.Equal(2, Monitor.ToManager.Count);
    }

    [Fact]
    public void One_client_cannot_take_all_forwarding_slots()
    {
        var greedy = _cluster.Connect(Peon);
        for (var i = 0; i < 3000; i++)
        {
            greedy.Ask("pg stat");
        }

        var modest = _cluster.Connect(Peon);
        modest.Ask("pg stat");
        Activate("x", 6800);

        Assert.Equal(2000, greedy.All<MMonCommandAck>().Count);
        Assert.Equal(1001, Monitor.ToManager.Count);
        Assert.Empty(modest.Received);
    }

    [Theory]
    [InlineData("client.x", "allow rw", "profile rbd pool=p")]
    [InlineData("client.unknown", "allow rw", "")]
    [InlineData("client.x", "allow *", "allow *")]
    [InlineData("mgr.z", "allow r, profile mgr", "allow *")]
    [InlineData("mgr.z", "allow r", "")]
    public void A_command_that_waited_for_a_manager_carries_the_mgr_caps_of_its_client(string name, string monCaps, string expected)
    {
        string[] caps = ["mon", monCaps, "mgr", "profile rbd pool=p"];
        Assert.Equal(0, _cluster.Connect(Peon).Run(new { prefix = "auth add", entity = "client.x", caps }).Code);
        _cluster.Until(() => Monitor.Core.Keys.Entities.ContainsKey(new EntityName(EntityType.Client, "x")));

        _cluster.Connect(Peon, name, monCaps).Ask("pg stat");
        Activate("x", 6800);

        var caller = Assert.IsType<MMgrCommand>(Assert.Single(Monitor.ToManager).Message).Caller!;
        Assert.Equal((expected, IPAddress.Loopback), (caller.Caps, caller.Socket.EndPoint!.Address));
    }

    [Theory]
    [InlineData("own", 1)]
    [InlineData("other", 0)]
    public void A_change_of_a_volume_is_forwarded_only_if_a_grant_covers_it(string volume, int forwarded)
    {
        Activate("x", 6800);

        _cluster.Connect(Peon, "client.x", "allow r, allow rw fsname=own").Ask(new { prefix = "fs volume rm", vol_name = volume });
        _cluster.Settle();

        Assert.Equal(forwarded, Monitor.ToManager.Count);
    }

    private static EntityAddressVector AddressOf(int port) =>
        new([new EntityAddress(EntityAddressType.Msgr2, 77, new IPEndPoint(IPAddress.Loopback, port))]);

    private void Reply(MonitorEffect.SendToManager command, int code, string status, string output)
    {
        var reply = new MMgrCommandReply(code, status) { Data = Encoding.UTF8.GetBytes(output) };
        _cluster.Give(Peon, new MonitorInput.ManagerMessage(Monitor.ManagerConnections.Count, reply, command.TransactionId));
        _cluster.Settle();
    }

    private void Activate(string name, int port)
    {
        var gid = (ulong)port;
        var manager = _cluster.Connect("a", $"mgr.{name}", "allow profile mgr", gid);
        foreach (var isAvailable in (bool[])[false, true])
        {
            manager.Send(new MMgrBeacon
            {
                Fsid = TestQuorum.Fsid,
                Name = name,
                Gid = gid,
                Available = isAvailable,
                ServerAddresses = isAvailable ? AddressOf(port) : EntityAddressVector.Empty,
                Commands = isAvailable
                    ? [
                        Command("pg stat", "r"), Command("osd df", "r"), Command("pg scrub name=pgid,type=CephPgid", "rw"),
                        Command("fs volume rm name=vol_name,type=CephString", "rw"),
                    ]
                    : [],
                Features = Features.Default,
            });
            _cluster.Pass(TimeSpan.FromMilliseconds(200));
        }

        _cluster.Until(() => Monitor.Service<MgrService>().Map is { Available: true } map && map.ActiveName == name);
    }

    private static MonCommand Command(string signature, string permissions) =>
        new(signature, "", "pg", permissions, MonCommand.Everywhere, MonCommandFlags.None);
}
