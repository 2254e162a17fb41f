using MgrPlatform.Commands;
using MgrPlatform.Manager.Sidecar;

namespace MgrPlatform.Manager.Tests.Sidecar;

public sealed class PacedFetchTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(3, true)]
    [InlineData(int.MaxValue, false)]
    public async Task The_first_read_waits_a_limited_time_for_a_manager_that_is_restarting(int failures, bool succeeds)
    {
        Task QueryAsync() => failures-- > 0 ? throw new CommandException(Errno.TryAgain, "no manager") : Task.CompletedTask;
        var fetch = new PacedFetch("data", QueryAsync, new NoDelays()) { IsManagerExpected = static () => true };

        var error = await Record.ExceptionAsync(() => fetch.RefreshAsync(TimeSpan.Zero, Token));

        Assert.Equal(succeeds ? null : "cannot fetch data: no manager", error?.Message);
    }

    [Fact]
    public async Task Nothing_is_fetched_without_a_reader_and_readers_share_one_fetch()
    {
        var count = 0;
        var fetch = new PacedFetch("data", () => Task.FromResult(Interlocked.Increment(ref count)), TimeProvider.System);
        fetch.Retry(TimeSpan.Zero);
        Assert.Equal(0, count);

        await Parallel.ForAsync(0, 100, Token, async (_, token) => await fetch.RefreshAsync(TimeSpan.FromDays(1), token));
        Assert.Equal(1, count);
    }

    [Fact]
    public async Task A_failure_is_an_error_without_data_and_marks_earlier_data_as_stale()
    {
        var fails = true;
        var fetch = new PacedFetch(
            "data", () => fails ? throw new CommandException(Errno.TryAgain, "no manager") : Task.CompletedTask, TimeProvider.System);
        await Assert.ThrowsAsync<PluginSdk.ModuleCallException>(() => fetch.RefreshAsync(TimeSpan.Zero, Token));

        fails = false;
        await fetch.RefreshAsync(TimeSpan.Zero, Token);
        Assert.Null(fetch.Problem);

        fails = true;
        await fetch.RefreshAsync(TimeSpan.Zero, Token);
        Assert.Equal("cannot fetch data: no manager", fetch.Problem);
    }

    [Fact]
    public async Task A_slow_fetch_is_awaited_until_the_monitors_are_missing_and_the_data_is_then_stale()
    {
        var checks = 0;
        var reply = Task.CompletedTask;
        var fetch = new PacedFetch("data", () => reply, new NoDelays()) { AreMonitorsMissing = () => ++checks == 100 };
        await fetch.RefreshAsync(TimeSpan.Zero, Token);
        var slow = new TaskCompletionSource();
        reply = slow.Task;

        await fetch.RefreshAsync(TimeSpan.Zero, Token);

        Assert.Equal(100, checks);
        Assert.Equal("cannot fetch data: the monitors do not respond", fetch.Problem);
        Assert.True(fetch.RefreshAsync(TimeSpan.Zero, Token).IsCompletedSuccessfully);

        slow.SetResult();
        Assert.True(SpinWait.SpinUntil(() => fetch.Problem is null, TimeSpan.FromMinutes(1)));
    }

    private sealed class NoDelays : TimeProvider
    {
        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
            base.CreateTimer(callback, state, TimeSpan.Zero, period);
    }
}
