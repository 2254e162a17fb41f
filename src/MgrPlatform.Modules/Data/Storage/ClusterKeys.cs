using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.PluginSdk;
using MgrPlatform.Threading;

namespace MgrPlatform.Modules.Data.Storage;

/// <summary>
/// A manager's copy of stored keys. Only the subscription changes it, so it follows the order of the commits and a value never goes back.
/// A write completes when the copy has its value or a later one. Thread-safe.
/// </summary>
/// <param name="onChanged">Gets the changed keys, in commit order and before their writers continue. It must not wait.</param>
public sealed class ClusterKeys(IKeySource source, Action<ImmutableArray<string>> onChanged, TimeProvider time)
{
    private const int MaxReadBacks = 30;

    private static readonly TimeSpan ReadBackInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly Dictionary<string, LinkedList<Write>> _writes = new(StringComparer.Ordinal);
    private volatile KeySnapshot _current = KeySnapshot.Empty;

    public KeySnapshot Current => _current;

    /// <summary>Takes all keys from the subscription.</summary>
    public void Replace(KeySnapshot all)
    {
        lock (_lock)
        {
            if (_current.IsEmpty)
            {
                Publish(all, [.. all.Keys]); // Adding the keys one by one would copy a path of the tree for each.
            }
            else
            {
                Apply(_current.Keys.Union(all.Keys).Select(key => KeyValuePair.Create(key, all.GetValueOrDefault(key))));
            }
        }
    }

    /// <summary>Takes changes from the subscription. A null value removes its key.</summary>
    public void Apply(IEnumerable<KeyValuePair<string, string?>> changes)
    {
        lock (_lock)
        {
            var next = _current;
            List<string> changed = [];
            foreach (var (key, value) in changes)
            {
                if (next.GetValueOrDefault(key) != value)
                {
                    next = next.With(key, value);
                    changed.Add(key);
                }
            }

            Publish(next, [.. changed]);
        }
    }

    /// <summary>
    /// Stores or (null) removes a key. Writes to one key are sent one at a time, in the order of the calls. The monitors' replies have no
    /// version, so an echo is recognized by its value, which would be ambiguous with several writes in flight.
    /// </summary>
    /// <exception cref="ModuleCallException">The write was refused, or its echo did not arrive.</exception>
    public async Task SetAsync(string key, string? value, CancellationToken cancellationToken)
    {
        var write = Enqueue(key);
        try
        {
            await write.Value.Turn.Task.WaitAsync(cancellationToken);
            await source.WriteAsync(key, value, cancellationToken);
            await WaitForEchoAsync(write.Value, key, value, cancellationToken);
        }
        finally
        {
            Dequeue(key, write);
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private void Publish(KeySnapshot next, ImmutableArray<string> changed)
    {
        if (changed.IsEmpty)
        {
            return;
        }

        _current = next;
        onChanged(changed);
        foreach (var key in changed)
        {
            _writes.GetValueOrDefault(key)?.First!.Value.KeyChanged?.TrySetResult();
        }
    }

    private async Task WaitForEchoAsync(Write write, string key, string? expected, CancellationToken cancellationToken)
    {
        // Monitors normally send the echo before the acknowledgment, and then this loop does not run.
        for (var readBacks = 0; NextChangeUnless(write, key, expected) is not null; readBacks++)
        {
            if (readBacks == MaxReadBacks)
            {
                throw new ModuleCallException(-Errno.TimedOut, $"the monitors stored '{key}', but have not sent its value to this manager");
            }

            // The echo is late, another client has overwritten the key, or the monitors have normalized the value.
            expected = await source.ReadAsync(key, cancellationToken);
            if (NextChangeUnless(write, key, expected) is { } change)
            {
                await change.CompletesWithinAsync(ReadBackInterval, time, cancellationToken);
                cancellationToken.ThrowIfCancellationRequested();
            }
        }
    }

    /// <returns>Null if the copy has the expected value.</returns>
    private Task? NextChangeUnless(Write write, string key, string? expected)
    {
        lock (_lock)
        {
            write.KeyChanged = _current.GetValueOrDefault(key) == expected ? null : NewSignal();
            return write.KeyChanged?.Task;
        }
    }

    private LinkedListNode<Write> Enqueue(string key)
    {
        lock (_lock)
        {
            var write = new Write();
            if (!_writes.TryGetValue(key, out var queue))
            {
                _writes[key] = queue = [];
                write.Turn.SetResult();
            }

            return queue.AddLast(write);
        }
    }

    private void Dequeue(string key, LinkedListNode<Write> write)
    {
        lock (_lock)
        {
            var queue = _writes[key];
            queue.Remove(write);
            if (queue.First is { } next)
            {
                next.Value.Turn.TrySetResult();
            }
            else
            {
                _writes.Remove(key);
            }
        }
    }

    private sealed class Write
    {
        public TaskCompletionSource Turn { get; } = NewSignal();

        public TaskCompletionSource? KeyChanged { get; set; }
    }
}
