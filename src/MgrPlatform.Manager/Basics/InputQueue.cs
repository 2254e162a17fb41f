using System.Threading.Channels;

namespace MgrPlatform.Manager.Basics;

/// <summary>
/// The inputs of one loop, in order. Writers never wait and nothing is dropped: once the loop is too far behind, a new input is merged into
/// the last waiting input of its kind, so the queue grows by at most one entry for each kind.
/// </summary>
/// <param name="mergeAbove">How many inputs may wait before merging begins.</param>
/// <param name="kindOf">Inputs of equal kind can be merged. Null for an input that cannot be; its writer must bound their number.</param>
/// <param name="merge">Makes one input of an earlier and a later one.</param>
internal sealed class InputQueue<T>(int mergeAbove, Func<T, object?> kindOf, Func<T, T, T> merge)
{
    private readonly Lock _gate = new();
    private readonly Channel<Entry> _entries = Channel.CreateUnbounded<Entry>(new UnboundedChannelOptions { SingleReader = true });
    private readonly Dictionary<object, Entry> _lastOfKind = [];
    private int _count;

    /// <returns>False only after <see cref="Complete"/>.</returns>
    public bool Post(T input)
    {
        var kind = kindOf(input);
        lock (_gate)
        {
            if (_count >= mergeAbove && kind is not null && _lastOfKind.TryGetValue(kind, out var waiting))
            {
                waiting.Input = merge(waiting.Input, input);
                return true;
            }

            var entry = new Entry(kind) { Input = input };
            if (!_entries.Writer.TryWrite(entry))
            {
                return false;
            }

            _count++;
            if (kind is not null)
            {
                _lastOfKind[kind] = entry;
            }

            return true;
        }
    }

    /// <summary>The reader still gets what is waiting.</summary>
    public void Complete() => _entries.Writer.TryComplete();

    public async IAsyncEnumerable<T> ReadAllAsync()
    {
        await foreach (var entry in _entries.Reader.ReadAllAsync())
        {
            yield return Take(entry);
        }
    }

    private T Take(Entry entry)
    {
        lock (_gate)
        {
            _count--;
            if (entry.Kind is { } kind && _lastOfKind.GetValueOrDefault(kind) == entry)
            {
                _lastOfKind.Remove(kind);
            }

            return entry.Input;
        }
    }

    private sealed class Entry(object? kind)
    {
        public object? Kind => kind;

        public required T Input { get; set; }
    }
}
