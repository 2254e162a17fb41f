using System.Threading.Channels;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Tests.Storage;

public sealed class ClusterKeysTests : IKeySource
{
    private const string Key = "mgr/m/k";

    private readonly Channel<(string? Value, TaskCompletionSource Reply)> _sent =
        Channel.CreateUnbounded<(string?, TaskCompletionSource)>();
    private readonly TaskCompletionSource _readBack = new();
    private readonly List<string?> _seen = [];
    private readonly ClusterKeys _keys;
    private string? _committed;

    public ClusterKeysTests() => _keys = new ClusterKeys(this, _ => _seen.Add(_keys!.Current.GetValueOrDefault(Key)), TimeProvider.System);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_late_acknowledgment_does_not_bring_an_overwritten_value_back()
    {
        var write = _keys.SetAsync(Key, "mine", Token);
        var reply = await CommitAsync("mine");
        Echo();
        _committed = "theirs";
        Echo();

        reply.SetResult();
        await write;

        Assert.Equal(["mine", "theirs"], _seen);
    }

    [Fact]
    public async Task A_write_whose_acknowledgment_comes_first_waits_for_its_echo()
    {
        var write = _keys.SetAsync(Key, "1", Token);
        (await CommitAsync("1")).SetResult();
        await Task.WhenAny(_readBack.Task, write).WaitAsync(Token);
        Assert.False(write.IsCompleted);
        Assert.Empty(_seen);

        Echo();
        await write;

        Assert.Equal(["1"], _seen);
    }

    [Fact]
    public async Task A_write_that_changes_nothing_needs_no_echo()
    {
        var write = _keys.SetAsync(Key, null, Token);
        (await CommitAsync(null)).SetResult();
        await write;

        Assert.False(_readBack.Task.IsCompleted);
    }

    [Fact]
    public async Task Writes_to_one_key_are_sent_in_order_and_a_cancelled_one_is_skipped()
    {
        using var cancel = new CancellationTokenSource();
        Task[] writes = [_keys.SetAsync(Key, "1", Token), _keys.SetAsync(Key, "2", cancel.Token), _keys.SetAsync(Key, "3", Token)];
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => writes[1]);

        foreach (var value in (string[])["1", "3"])
        {
            var reply = await CommitAsync(value);
            Assert.Equal(0, _sent.Reader.Count);
            Echo();
            reply.SetResult();
        }

        await Task.WhenAll(writes[0], writes[2]);
        Assert.Equal(["1", "3"], _seen);
    }

    [Fact]
    public void A_change_allocates_about_the_same_in_a_store_that_is_100_times_larger()
    {
        Assert.InRange(Allocated(50_000), 1, 2 * Allocated(500));

        long Allocated(int count)
        {
            _keys.Replace(KeySnapshot.Of(Enumerable.Range(0, count).Select(static n => KeyValuePair.Create($"mgr/m/{n}", "x"))));
            var before = GC.GetAllocatedBytesForCurrentThread();

            // Many changes, because a garbage collection or a first call adds a few kilobytes.
            for (var change = 0; change < 1000; change++)
            {
                _keys.Apply([new(Key, $"{change}")]);
                Assert.Equal([new("", $"{change}")], _keys.Current.Below(Key));
            }

            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Theory]
    [InlineData("mgr/m/a/b", "m", "a/b")]
    [InlineData("mgr/m/", "m", "")]
    [InlineData("mgr/m", null, null)]
    [InlineData("mgr//a", null, null)]
    [InlineData("mgr/", null, null)]
    [InlineData("device/m/a", null, null)]
    public void A_key_has_an_owner_only_between_two_slashes(string text, string? owner, string? name)
    {
        Assert.Equal(owner is not null, StoreKey.TryParse(text, out var key));
        Assert.Equal((owner, name), (key.Owner, key.Name));
    }

    Task IKeySource.WriteAsync(string key, string? value, CancellationToken cancellationToken)
    {
        var reply = new TaskCompletionSource();
        _sent.Writer.TryWrite((value, reply));
        return reply.Task;
    }

    Task<string?> IKeySource.ReadAsync(string key, CancellationToken cancellationToken)
    {
        _readBack.TrySetResult();
        return Task.FromResult(_committed);
    }

    private async Task<TaskCompletionSource> CommitAsync(string? expected)
    {
        (_committed, var reply) = await _sent.Reader.ReadAsync(Token);
        Assert.Equal(expected, _committed);
        return reply;
    }

    private void Echo() => _keys.Apply([new(Key, _committed)]);
}
