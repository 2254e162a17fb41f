using MgrPlatform.Messenger.Transport;
using MgrPlatform.Monitor.Daemon;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.TestKit;

namespace MgrPlatform.Monitor.Tests.Daemon;

public sealed class FirstCommitTests
{
    [Fact]
    public async Task A_lone_monitor_commits_its_first_map_without_a_timer_or_a_client()
    {
        var token = TestContext.Current.CancellationToken;
        using var folder = new NewMonitorFolder();
        var options = new MonitorDaemonOptions { Name = "a", Directory = folder.Directory, Monitor = new() { DataAvailableCritical = 0 } };
        var changed = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var log = new CallbackLogger();
        log.Logged = (_, line) =>
        {
            if (line.Contains("the monmap changed", StringComparison.Ordinal))
            {
                changed.TrySetResult(line);
            }
        };

        await using var monitor = await MonitorDaemon.StartAsync(
            options, new MemoryTransport(), new WithoutTimers(), log, token);

        Assert.StartsWith("leader", await changed.Task.WaitAsync(TimeSpan.FromMinutes(1), token), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_monitor_in_the_monmap_does_not_look_for_an_address_to_join_with()
    {
        using var folder = new NewMonitorFolder();
        using var log = new CallbackLogger();
        var options = new MonitorDaemonOptions
        {
            Name = "a",
            Directory = folder.Directory,
            Monitor = new() { DataAvailableCritical = 0 },
            FindJoiningAddresses = static () => throw new InvalidOperationException("public_network is invalid"),
        };

        await using var monitor = await MonitorDaemon.StartAsync(
            options, new MemoryTransport(), new WithoutTimers(), log, TestContext.Current.CancellationToken);

        Assert.Equal($"{TestQuorum.Address(0)}", $"{monitor.Addresses}");
    }

    private sealed class WithoutTimers : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(static _ => { }, null, dueTime, period);
    }
}
