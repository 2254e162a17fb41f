using System.Threading.Channels;
using MgrPlatform.Commands;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>
/// Runs the operations on a <see cref="LocalStore"/> one at a time, in the order of the calls. Writes that wait behind each other share
/// one commit, and so succeed or fail together. Thread-safe.
/// </summary>
internal sealed class StoreQueue : IAsyncDisposable
{
    // Further callers wait for a place. It also limits a commit, so that a steady stream of writes cannot postpone one forever.
    private const int Capacity = 1024;

    // Erasing syncs the disk twice, which is too slow for each commit.
    private static readonly TimeSpan EraseDelay = TimeSpan.FromSeconds(1);

    private readonly Channel<Operation> _waiting = Channel.CreateBounded<Operation>(Capacity);
    private readonly LocalStore _store;
    private readonly Action<IReadOnlyList<StoreChange>> _onCommitted;
    private readonly Task _running;
    private bool _isEraseDue;

    /// <param name="store">The queue disposes it.</param>
    /// <param name="onCommitted">Gets the changes of each commit when they are on disk, before their writers continue.</param>
    public StoreQueue(LocalStore store, Action<IReadOnlyList<StoreChange>> onCommitted)
    {
        (_store, _onCommitted) = (store, onCommitted);
        _running = RunAsync();
    }

    /// <summary>Completes when the change is on disk.</summary>
    /// <exception cref="CommandException">The value is too large, or the disk is full or has failed.</exception>
    public Task WriteAsync(StoreChange change, CancellationToken cancellationToken) => change.Value?.Length > LocalStore.MaxValueBytes
        ? Task.FromException(new CommandException(
            Errno.FileTooBig, $"the value has {change.Value.Length} bytes; the limit is {LocalStore.MaxValueBytes}"))
        : EnqueueAsync(new Operation(change, null), cancellationToken);

    /// <summary>Runs a function after all earlier writes are committed, while nothing else uses the store.</summary>
    public async Task<T> UseAsync<T>(Func<T> use, CancellationToken cancellationToken)
    {
        T result = default!;
        await EnqueueAsync(new Operation(default, () => result = use()), cancellationToken);
        return result;
    }

    /// <summary>Finishes the operations that are queued, and closes the store.</summary>
    public async ValueTask DisposeAsync()
    {
        _waiting.Writer.TryComplete();
        await _running;
        _store.Dispose();
    }

    private async Task EnqueueAsync(Operation operation, CancellationToken cancellationToken)
    {
        try
        {
            await _waiting.Writer.WriteAsync(operation, cancellationToken);
        }
        catch (ChannelClosedException)
        {
            throw new CommandException(Errno.InputOutput, "the sidecar is stopping, and has closed its store");
        }

        await operation.Done.Task;
    }

    private async Task RunAsync()
    {
        await foreach (var first in _waiting.Reader.ReadAllAsync().ConfigureAwait(false))
        {
            List<Operation> batch = [first];
            try
            {
                if (first.Use is { } use)
                {
                    use();
                }
                else
                {
                    _store.Write(TakeWrites(batch));
                    _onCommitted(batch.ConvertAll(static write => write.Change));
                    _ = _isEraseDue ? Task.CompletedTask : EraseLaterAsync();
                }

                batch.ForEach(static operation => operation.Done.SetResult());
            }
            catch (Exception error)
            {
                batch.ForEach(operation => operation.Done.SetException(error));
            }
        }
    }

    /// <summary>If the queue is closed first, closing the store has the same effect.</summary>
    private async Task EraseLaterAsync()
    {
        _isEraseDue = true;
        await Task.Delay(EraseDelay);
        await EnqueueAsync(new Operation(default, Erase), CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        void Erase()
        {
            _isEraseDue = false;
            _store.EraseOldValues();
        }
    }

    /// <summary>It is read inside the transaction, so that writes which arrive until the commit are still a part of it.</summary>
    private IEnumerable<StoreChange> TakeWrites(List<Operation> batch)
    {
        yield return batch[0].Change;
        while (batch.Count < Capacity && _waiting.Reader.TryPeek(out var next) && next.Use is null && _waiting.Reader.TryRead(out _))
        {
            batch.Add(next);
            yield return next.Change;
        }
    }

    /// <param name="Use">Null for a write.</param>
    private sealed record Operation(StoreChange Change, Action? Use)
    {
        public TaskCompletionSource Done { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
