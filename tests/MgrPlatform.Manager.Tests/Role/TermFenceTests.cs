using System.Text.Json.Nodes;
using MgrPlatform.Client.Monitors;
using MgrPlatform.Commands;
using MgrPlatform.Manager.Role;
using MgrPlatform.Manager.Tests.Simulation;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Tests.Role;

public sealed class TermFenceTests
{
    private static readonly MgrMap Active = new() { Epoch = 5, ActiveGid = 42, ActiveChange = new UTime(100, 7) };
    private static readonly MgrMap Reactivated = Active with { Epoch = 7, ActiveChange = new UTime(101, 0) };

    private readonly ManualTimeProvider _time = new();
    private readonly SimulatedThread _thread = new();
    private readonly Queue<TaskCompletionSource<MgrMap>> _confirmations = [];
    private readonly List<(string Text, CancellationToken Token)> _sent = [];
    private readonly List<int> _results = [];
    private readonly TermFence _fence;
    private MonitorKind _kind = MonitorKind.Ceph;

    public TermFenceTests()
    {
        _fence = new TermFence(ReadMapAsync, () => _kind, _time);
        _thread.Start(() => _fence.BeginAsync(Active, CancellationToken.None));
        Confirm(Active);
        Advance(ConfirmationQueue.MaxAge);
    }

    private IEnumerable<string> SentKeys => _sent.Select(static sent => $"{JsonNode.Parse(sent.Text)!["key"]}");

    [Fact]
    public void A_change_names_its_term_for_monitors_that_check_it_and_a_read_does_not()
    {
        _kind = MonitorKind.Mgrp;

        Send("osd set", "noout");
        Send("config-key get", "a");

        Assert.Equal(
            ["""{"prefix":"osd set","key":"noout","mgrp_term":"42.100000000007"}""", """{"prefix":"config-key get","key":"a"}"""],
            _sent.Select(static sent => sent.Text));
        Assert.Empty(_confirmations);
    }

    [Theory]
    [InlineData("config-key set", "mgr/m/7", "", false)]
    [InlineData("config-key set", "mgr/.schedules/m/s/pause", "", false)]
    [InlineData("balancer on", "", "", false)]
    [InlineData("compact", "", "a", false)]
    [InlineData("config-key set", "mgr/.schedules/m/s/7", "", true)]
    [InlineData("config-key set", "mgr/.health/m", "", true)]
    [InlineData("osd dump", "", "", true)]
    [InlineData("mon_status", "", "a", true)]
    public void An_ended_term_only_reads_and_stores_the_result_of_a_schedule(string prefix, string key, string daemon, bool isSent)
    {
        _fence.Follow(new MonitorEvent.MgrMapChanged(Reactivated));

        Send(prefix, key, daemon);

        Assert.Equal(isSent ? 1 : 0, _sent.Count);
        Assert.Equal(isSent ? [] : [-Errno.Stale], _results);
    }

    [Fact]
    public void A_manager_that_was_replaced_during_a_pause_sends_nothing_to_ceph_mon()
    {
        Send("osd set", "noout");
        Advance(TimeSpan.FromSeconds(40));
        Confirm(Active); // The response from before the pause.
        Confirm(Reactivated);

        Assert.Empty(_sent);
        Assert.Equal([-Errno.Stale], _results);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void After_a_lost_session_changes_are_resent_in_order_and_only_by_the_active_manager(bool isActive)
    {
        Send("config-key set", "a");
        Send("config-key set", "b");
        Confirm(Active);
        Send("config-key set", "c");

        _thread.Run(() => _fence.Follow(new MonitorEvent.SessionLost("reset")));
        Assert.All(_sent, static sent => Assert.True(sent.Token.IsCancellationRequested));
        Confirm(isActive ? Active : Reactivated);

        Assert.Equal(isActive ? "abcabc" : "abc", string.Concat(SentKeys));
        Assert.Equal(isActive ? 0 : 3, _results.Count(static code => code == -Errno.Stale));
    }

    [Fact]
    public void A_change_waits_through_a_monitor_outage_until_its_own_timeout()
    {
        Send("config-key set", "a");
        Advance(TimeSpan.FromMinutes(40));
        Send("config-key set", "b");
        Advance(TimeSpan.FromMinutes(40));
        _thread.Run(() => _confirmations.Dequeue().SetException(new CommandException(Errno.TimedOut, "timed out")));
        Confirm(Active);

        Assert.Equal([-Errno.TimedOut], _results);
        Assert.Equal(["b"], SentKeys);
    }

    [Fact]
    public void A_change_for_one_daemon_is_confirmed_with_any_monitors_and_is_withdrawn_when_the_term_ends()
    {
        _kind = MonitorKind.Mgrp;
        Send("compact", "", daemon: "a");
        Assert.Empty(_sent);
        Confirm(Active);

        _thread.Run(_fence.End);

        Assert.True(Assert.Single(_sent).Token.IsCancellationRequested);
        Assert.Equal([-Errno.Stale], _results);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_request_to_an_OSD_is_sent_only_after_the_monitors_have_confirmed_the_term(bool isActive)
    {
        _kind = MonitorKind.Mgrp;
        var isSent = false;
        _thread.Start(async () =>
            _results.Add((await _fence.SendOrdersAsync(() => isSent = true, TimeSpan.FromHours(1), CancellationToken.None)).Code));
        Assert.False(isSent);

        Confirm(isActive ? Active : Reactivated);

        Assert.Equal(isActive, isSent);
        Assert.Equal([isActive ? 0 : -Errno.Stale], _results);
    }

    private Task<MgrMap> ReadMapAsync(CancellationToken cancellationToken)
    {
        var reply = new TaskCompletionSource<MgrMap>();
        _confirmations.Enqueue(reply);
        return reply.Task;
    }

    private void Confirm(MgrMap map) => _thread.Run(() => _confirmations.Dequeue().SetResult(map));

    private void Advance(TimeSpan time) => _thread.Run(() => _time.Advance(time));

    private void Send(string prefix, string key, string daemon = "") => _thread.Start(async () =>
    {
        var command = new JsonObject { ["prefix"] = prefix, ["key"] = key };
        var target = new CommandTarget("mon", daemon);
        var result = await _fence.SendAsync(target, command, TimeSpan.FromHours(1), NeverReplyAsync, CancellationToken.None);
        _results.Add(result.Code);
    });

    private Task<CommandResult> NeverReplyAsync(string text, CancellationToken token)
    {
        _sent.Add((text, token));
        return new TaskCompletionSource<CommandResult>().Task.WaitAsync(token);
    }
}
