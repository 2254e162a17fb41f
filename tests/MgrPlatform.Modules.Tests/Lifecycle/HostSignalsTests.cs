using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Lifecycle;

public sealed class HostSignalsTests
{
    private static readonly TimeSpan Long = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_wake_after_a_timeout_is_reported_once_and_a_stop_ends_the_wait()
    {
        using var signals = new HostSignals(new ManualTimeProvider());
        var idle = signals.WaitForTurnAsync(TimeSpan.Zero, Long);
        Assert.True(idle.IsCompleted, "a timeout needs no other thread");
        Assert.False(await idle);

        signals.Wake();
        Assert.True(await signals.WaitForTurnAsync(Long, Long));
        Assert.False(await signals.WaitForTurnAsync(TimeSpan.Zero, Long));

        var waiting = signals.WaitForTurnAsync(Long, Long);
        await signals.StopAsync();
        Assert.False(await waiting);
    }

    [Fact]
    public async Task A_request_to_poll_ends_an_idle_wait_but_not_a_short_one()
    {
        var time = new ManualTimeProvider();
        using var signals = new HostSignals(time);
        await signals.WaitForTurnAsync(TimeSpan.Zero, Long);

        var idle = signals.WaitForTurnAsync(TimeSpan.Zero, Long);
        Assert.False(idle.IsCompleted);
        signals.KeepPolling();
        Assert.True(await idle);

        var polling = signals.WaitForTurnAsync(TimeSpan.FromSeconds(1), Long);
        signals.KeepPolling();
        time.Advance(TimeSpan.FromSeconds(1));
        Assert.False(await polling);
    }
}
