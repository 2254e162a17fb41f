using MgrPlatform.DevHost;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Dev;

public sealed class StartupWaiterTests
{
    private readonly ManualTimeProvider _time = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_long_wait_prints_what_it_waits_for_and_returns_the_result()
    {
        var said = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        var work = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        var waiting = new StartupWaiter(line => said.TrySetResult(line), _time).AwaitAsync(_ => work.Task, () => "osd.1 to be up", Token);

        _time.Advance(StartupWaiter.Silence);

        Assert.Equal("waiting for osd.1 to be up (5 s)", await said.Task.WaitAsync(Token));
        work.SetResult(7);
        Assert.Equal(7, await waiting);
    }

    [Fact]
    public async Task A_wait_that_times_out_fails_and_names_what_it_waited_for()
    {
        var waiting = new StartupWaiter(static _ => { }, _time).AwaitAsync(
            static token => Task.Delay(Timeout.Infinite, token), () => "mon.b to join the quorum", Token);

        _time.Advance(StartupWaiter.Limit);

        var over = await Assert.ThrowsAsync<CommandLineException>(() => waiting);
        Assert.Contains("waiting for mon.b to join the quorum", over.Message, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Failure, over.ExitCode);
    }
}
