using MgrPlatform.Modules.Lifecycle;

namespace MgrPlatform.Modules.Tests.Lifecycle;

public sealed class HostSignalsTests
{
    [Fact]
    public async Task A_wake_after_a_timeout_is_reported_once_and_a_stop_ends_the_wait()
    {
        using var signals = new HostSignals(TimeProvider.System);
        var idle = signals.WaitForWakeAsync(TimeSpan.Zero);
        Assert.True(idle.IsCompleted, "a timeout needs no other thread");
        Assert.False(await idle);

        signals.Wake();
        Assert.True(await signals.WaitForWakeAsync(Timeout.InfiniteTimeSpan));
        Assert.False(await signals.WaitForWakeAsync(TimeSpan.Zero));

        var waiting = signals.WaitForWakeAsync(Timeout.InfiniteTimeSpan);
        await signals.StopAsync();
        Assert.False(await waiting);
    }
}
