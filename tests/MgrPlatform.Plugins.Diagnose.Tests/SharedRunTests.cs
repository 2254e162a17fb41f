using System.Threading.Channels;

namespace MgrPlatform.Plugins.Diagnose.Tests;

public sealed class SharedRunTests
{
    private readonly Channel<Run> _started = Channel.CreateUnbounded<Run>();
    private readonly SharedRun<int> _shared;

    public SharedRunTests() => _shared = new(token =>
    {
        var run = new Run(new TaskCompletionSource<int>(), token);
        _started.Writer.TryWrite(run);
        return run.Result.Task;
    });

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Callers_that_arrive_during_a_run_share_the_next_one()
    {
        var first = _shared.RunAsync(Token);
        var running = await NextAsync();
        var later = Enumerable.Range(0, 100).Select(_ => _shared.RunAsync(Token)).ToList();
        Assert.Equal(0, _started.Reader.Count);

        running.Result.SetResult(1);
        (await NextAsync()).Result.SetResult(2);

        Assert.Equal(1, await first);
        Assert.All(await Task.WhenAll(later), static result => Assert.Equal(2, result));
        Assert.Equal(0, _started.Reader.Count);
    }

    [Fact]
    public async Task A_run_is_cancelled_only_when_its_last_caller_has_left()
    {
        using CancellationTokenSource one = new(), other = new();
        _ = _shared.RunAsync(Token);
        Task[] callers = [_shared.RunAsync(one.Token), _shared.RunAsync(other.Token)];
        (await NextAsync()).Result.SetResult(1);
        var running = await NextAsync();

        await one.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => callers[0]);
        Assert.False(running.Token.IsCancellationRequested);

        await other.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => callers[1]);
        Assert.True(running.Token.IsCancellationRequested);
    }

    [Fact]
    public async Task Neither_a_failed_run_nor_an_abandoned_one_affects_a_later_caller()
    {
        using var impatient = new CancellationTokenSource();
        var failing = _shared.RunAsync(Token);
        var abandoned = _shared.RunAsync(impatient.Token);
        await impatient.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => abandoned);
        var later = _shared.RunAsync(Token);

        (await NextAsync()).Result.SetException(new MissingDataException("none"));
        (await NextAsync()).Result.SetResult(2);

        await Assert.ThrowsAsync<MissingDataException>(() => failing);
        Assert.Equal(2, await later);
    }

    private ValueTask<Run> NextAsync() => _started.Reader.ReadAsync(Token);

    private sealed record Run(TaskCompletionSource<int> Result, CancellationToken Token);
}
