using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Messenger;
using MgrPlatform.Wire.Handshake;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Client.Tests.Monitors;

public sealed class HuntingTests
{
    [Fact]
    public void Three_monitors_are_tried_in_parallel_and_the_first_to_accept_wins()
    {
        var harness = new MachineHarness(monitors: 5).Step(new MonitorClientInput.Started());
        Assert.Equal(3, harness.Opens.Select(static open => open.Address).Distinct().Count());

        harness.Open(2);

        Assert.Equal([1, 3], harness.Last.OfType<MonitorClientEffect.Close>().Select(static close => close.Connection));
        Assert.IsType<MMonGetMap>(harness.Sent.First());
    }

    [Fact]
    public void After_a_refused_connection_the_next_monitor_is_tried_immediately()
    {
        var harness = new MachineHarness(monitors: 5).Step(new MonitorClientInput.Started());
        var tried = harness.Opens.Select(static open => open.Address).ToHashSet();

        harness.Close(1, CloseKind.ConnectionRefused);

        Assert.DoesNotContain(Assert.Single(harness.Opens).Address, tried);
    }

    [Fact]
    public void An_unreachable_monitor_is_retried_with_exponential_backoff()
    {
        var harness = new MachineHarness(monitors: 1, options => options with { HuntInterval = TimeSpan.FromHours(1) });
        harness.Step(new MonitorClientInput.Started());

        List<double> waits = [];
        for (var attempt = 1; attempt <= 11; attempt++)
        {
            harness.Close(attempt, CloseKind.ConnectionRefused);
            waits.Add((harness.Machine.NextWake - harness.Now).TotalSeconds);
            harness.Pass(harness.Machine.NextWake - harness.Now);
            Assert.Single(harness.Opens);
        }

        Assert.Equal(
            [0.1, 0.15, 0.225, 0.338, 0.506, 0.759, 1.139, 1.709, 2.563, 3.2, 3.2],
            waits.Select(static wait => Math.Round(wait, 3)));
    }

    [Fact]
    public void A_silent_monitor_is_abandoned_after_a_timeout_that_grows_from_three_seconds()
    {
        var harness = new MachineHarness(monitors: 2, options => options with { HuntParallel = 1 });
        harness.Step(new MonitorClientInput.Started());
        var first = harness.Opens.Single().Address;

        harness.Pass(TimeSpan.FromSeconds(3));

        Assert.NotEqual(first, harness.Opens.Single().Address);
        Assert.Equal(4.5, (harness.Machine.NextWake - harness.Now).TotalSeconds, 3);
        harness.Pass(TimeSpan.FromMinutes(10));
        Assert.InRange(harness.Opens.Count(), 15, 30);
    }

    [Fact]
    public void Authentication_fails_once_every_contacted_monitor_has_refused_the_key()
    {
        var harness = new MachineHarness(monitors: 2).Step(new MonitorClientInput.Started());

        harness.Refuse(1);
        Assert.Empty(harness.Last.OfType<MonitorClientEffect.Failed>());
        harness.Refuse(2);

        var failed = Assert.Single(harness.Last.OfType<MonitorClientEffect.Failed>());
        Assert.Equal(Errno.AccessDenied, failed.Errno);
        Assert.Contains("authentication failed for client.admin", failed.Text, StringComparison.Ordinal);
        Assert.Equal(TimeSpan.MaxValue, harness.Machine.NextWake);
    }

    [Fact]
    public void A_silent_monitor_delays_an_authentication_failure_by_at_most_a_second()
    {
        var harness = new MachineHarness(monitors: 2).Step(new MonitorClientInput.Started());

        harness.Refuse(1).Pass(TimeSpan.FromSeconds(1));

        Assert.Single(harness.Last.OfType<MonitorClientEffect.Failed>());
    }

    [Fact]
    public void One_refusal_is_ignored_if_another_monitor_accepts_the_client()
    {
        var harness = new MachineHarness(monitors: 2).Step(new MonitorClientInput.Started());

        harness.Refuse(1).Open(2);

        Assert.NotEmpty(harness.Sent);
    }

    [Fact]
    public void The_client_connects_without_authentication_if_its_configuration_allows_it()
    {
        var harness = new MachineHarness(change: options => options with { Methods = [AuthMethod.Cephx, AuthMethod.None] });
        harness.Step(new MonitorClientInput.Started());
        Assert.Equal(AuthMethod.Cephx, harness.Opens.Single().Method);

        harness.Refuse(1, -95, AuthMethod.None);

        Assert.Equal(AuthMethod.None, harness.Opens.Single().Method);
        harness.Refuse(2, -95, AuthMethod.Cephx);
        Assert.Single(harness.Last.OfType<MonitorClientEffect.Failed>());
    }

    [Fact]
    public void A_missing_key_is_reported_when_the_cluster_requires_one()
    {
        var harness = new MachineHarness(change: options =>
            options with { Methods = [AuthMethod.None], Key = null, NoKey = "no key for client.admin: /k is not there" });

        harness.Step(new MonitorClientInput.Started()).Refuse(1, -95, AuthMethod.Cephx);

        var failed = Assert.Single(harness.Last.OfType<MonitorClientEffect.Failed>());
        Assert.Equal(Errno.AccessDenied, failed.Errno);
        Assert.Contains("/k is not there", failed.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_monmap_replaces_the_initial_addresses()
    {
        var harness = new MachineHarness(monitors: 1).Connect(monitors: 3);

        harness.Pass(TimeSpan.FromSeconds(5)).Close(1);

        Assert.Equal(3, harness.Opens.Select(static open => open.Address).Distinct().Count());
    }

    [Fact]
    public void Monitors_of_the_best_priority_go_first()
    {
        var map = MachineHarness.Map(3);
        map = map with
        {
            Monitors = map.Monitors.ToDictionary(
                static pair => pair.Key, static pair => pair.Value with { Priority = pair.Key == "c" ? (ushort)1 : (ushort)2 }),
        };
        var harness = new MachineHarness(change: static options => options with { HuntParallel = 1 });
        harness.Step(new MonitorClientInput.Started()).Open(1);
        harness.Receive(1, new MMonMap(map)).Pass(TimeSpan.FromSeconds(5));

        harness.Close(1);

        Assert.Equal(MachineHarness.Address(2), harness.Opens.Single().Address);
    }

    [Fact]
    public void Reconnects_back_off_when_sessions_close_immediately()
    {
        var harness = new MachineHarness().Connect();
        var logins = 0;

        for (var connection = 1; harness.Now < TimeSpan.FromSeconds(12); connection++)
        {
            harness.Close(connection);
            if (!harness.Opens.Any())
            {
                harness.Pass(harness.Machine.NextWake - harness.Now);
            }

            harness.Open(connection + 1);
            logins++;
        }

        Assert.InRange(logins, 5, 12);
    }

    [Fact]
    public void The_client_leaves_a_monitor_that_was_removed_from_the_monmap()
    {
        var harness = new MachineHarness().Connect(monitors: 1);
        var moved = MachineHarness.Map(2, epoch: 2);
        moved = moved with { Ranks = ["b"], Monitors = new Dictionary<string, MonInfo> { ["b"] = moved.Monitors["b"] } };

        harness.Receive(1, new MMonMap(moved));

        Assert.Equal(MachineHarness.Address(1), harness.Opens.Single().Address);
    }

    [Fact]
    public void A_monitor_whose_fsid_differs_from_the_configured_one_is_refused()
    {
        var harness = new MachineHarness(change: static options => options with { Fsid = Guid.NewGuid() });

        harness.Step(new MonitorClientInput.Started()).Open(1).Receive(1, new MMonMap(MachineHarness.Map(1)));

        Assert.Contains("fsid", Assert.Single(harness.Last.OfType<MonitorClientEffect.Failed>()).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_refused_reconnect_is_retried_without_the_old_global_id()
    {
        var harness = new MachineHarness().Connect();
        harness.Pass(TimeSpan.FromSeconds(30)).Close(1);
        Assert.Equal(4101UL, harness.Opens.Single().Earlier!.GlobalId);

        harness.Refuse(2);

        Assert.Empty(harness.Last.OfType<MonitorClientEffect.Failed>());
        harness.Pass(TimeSpan.FromSeconds(5));
        Assert.Null(harness.Opens.First().Earlier);
        harness.Open(harness.Opens.First().Connection, globalId: 5000);
        Assert.Contains(harness.Last, static effect => effect is MonitorClientEffect.Happened { Event: MonitorEvent.GlobalIdChanged });
    }
}
