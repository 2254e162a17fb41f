using System.Text.Json.Nodes;
using MgrPlatform.Modules.Control.Lifecycle.Runs;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Lifecycle;

public sealed class NotificationPumpTests : IAsyncDisposable
{
    private readonly FakeRunner _runner = new();
    private readonly ManualTimeProvider _time = new();
    private readonly List<string> _failures = [];
    private readonly NotificationPump _pump;

    public NotificationPumpTests() =>
        _pump = new NotificationPump(
            _runner, ["osd_map", "clog", "osd_map"], _time, (type, error) => _failures.Add($"{type}: {error.Traceback ?? error.Message}"));

    public ValueTask DisposeAsync() => _runner.DisposeAsync();

    [Fact]
    public void Notifications_of_one_type_are_coalesced_while_one_is_in_flight()
    {
        for (var version = 1; version <= 5; version++)
        {
            Offer("osd_map", version);
        }

        Assert.Equal([1], Versions("osd_map"));
        Reply(0);
        Assert.Equal([1, 5], Versions("osd_map"));
        Reply(1);
        Assert.Equal(2, _runner.Calls.Count);
        Assert.Equal(0, _pump.Dropped);
    }

    [Fact]
    public void Types_do_not_wait_for_each_other_and_unwanted_ones_are_not_sent()
    {
        Offer("osd_map", 1);
        Offer("clog", 2);
        Offer("fs_map", 3);

        Assert.Equal(["osd_map", "clog"], _runner.Calls.Select(call => call.Parameters.GetProperty("type").GetString()));
    }

    [Fact]
    public void Log_events_are_sent_in_order_and_the_oldest_are_dropped_and_counted_on_overflow()
    {
        for (var entry = 1; entry <= NotificationPump.QueueLength + 4; entry++)
        {
            Offer("clog", entry);
        }

        Assert.Equal(3, _pump.Dropped); // One is under way, and the queue is full.
        for (var call = 0; call <= NotificationPump.QueueLength; call++)
        {
            Reply(call);
        }

        Assert.Equal([1, .. Enumerable.Range(5, NotificationPump.QueueLength)], Versions("clog"));
    }

    [Fact]
    public void A_failed_notification_is_reported_and_the_next_is_sent()
    {
        Offer("osd_map", 1);
        Offer("osd_map", 2);

        _runner.Calls[0].Fail(new ModuleCallException(-22, "boom", "Traceback\nboom"));

        Assert.Equal(["osd_map: Traceback\nboom"], _failures);
        Assert.Equal([1, 2], Versions("osd_map"));
    }

    [Fact]
    public void The_slowest_type_is_named_with_its_time()
    {
        Assert.Null(_pump.Oldest());
        Offer("osd_map", 1);
        _time.Advance(TimeSpan.FromSeconds(2));
        Offer("clog", 1);
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal(("osd_map", TimeSpan.FromSeconds(3)), _pump.Oldest());
        Reply(0);
        Assert.Equal(("clog", TimeSpan.FromSeconds(1)), _pump.Oldest());
    }

    [Fact]
    public void Nothing_is_sent_after_the_run_has_ended()
    {
        Offer("osd_map", 1);
        Offer("osd_map", 2);

        _runner.Kill("it crashed");

        Assert.Single(_runner.Calls);
        Assert.Empty(_failures);
    }

    [Fact]
    public async Task A_first_notification_is_sent_once_and_a_handler_that_hangs_delays_callers_for_one_timeout()
    {
        var timeout = TimeSpan.FromSeconds(30);
        Task<bool> WaitAsync() => _pump.WhenFirstHandledAsync("osd_map", timeout, TestContext.Current.CancellationToken);

        var first = WaitAsync();
        Assert.False(first.IsCompleted);
        _time.Advance(timeout);
        Assert.False(await first);
        Assert.False(await WaitAsync());

        Reply(0);
        Assert.True(await WaitAsync());
        Assert.Single(_runner.Calls);
    }

    private void Offer(string type, int version) => _pump.Offer(new BackendEvent.Notified(type, JsonValue.Create("")!, version));

    private void Reply(int call) => _runner.Calls[call].Reply("{}");

    private IEnumerable<int> Versions(string type) => _runner.Calls
        .Where(call => call.Parameters.GetProperty("type").GetString() == type)
        .Select(call => call.Parameters.GetProperty("version").GetInt32());
}
