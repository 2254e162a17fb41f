using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Change = System.Collections.Generic.KeyValuePair<string, string?>;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The module's copy of its store, which the host keeps current. Thread-safe; a read uses one immutable snapshot.</summary>
internal sealed class StoreCopy(IHostChannel channel, IEnumerable<KeyValuePair<string, string>> pairs) : IStoreData
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, PendingWrites> _writing = new(StringComparer.Ordinal);
    private readonly StoreTransactions _transactions = new(channel);
    private volatile Snapshot _current = new(ImmutableSortedDictionary.CreateRange(StringComparer.Ordinal, pairs), null);

    public string? Get(string key) => _current.Pairs.GetValueOrDefault(key);

    public ImmutableSortedDictionary<string, string> WithPrefix(string prefix)
    {
        if (prefix.Length == 0)
        {
            return _current.Pairs;
        }

        var (all, keys) = Indexed();
        var found = all.Clear().ToBuilder();
        var first = keys!.IndexOf(prefix);
        for (var i = first < 0 ? ~first : first; i < keys.Count && keys[i].StartsWith(prefix, StringComparison.Ordinal); i++)
        {
            found.Add(keys[i], all[keys[i]]);
        }

        return found.ToImmutable();
    }

    public async Task WriteAsync(string key, string? value, CancellationToken cancellationToken)
    {
        PendingWrites? pending;
        long pushes;
        lock (_gate)
        {
            if (!_writing.TryGetValue(key, out pending))
            {
                _writing[key] = pending = new PendingWrites();
            }

            pending.Count++;
            pushes = pending.Pushes;
        }

        try
        {
            await channel.CallAsync("set_store", new JsonObject { ["key"] = key, ["value"] = value }, cancellationToken)
                .ConfigureAwait(false);
            lock (_gate)
            {
                // The host's echo may come after its response, and a module must read what it has written. An echo that came
                // before the response is the truth, and may have brought a later value already.
                if (pending.Pushes == pushes)
                {
                    _current = _current.With(key, value);
                }
            }
        }
        finally
        {
            lock (_gate)
            {
                if (--pending.Count == 0)
                {
                    _writing.Remove(key);
                }
            }
        }
    }

    public Task<T> TransactAsync<T>(Func<IStoreData, Task<T>> work, CancellationToken cancellationToken) =>
        _transactions.RunAsync(this, work, cancellationToken);

    /// <summary>Applies a notification of the host. Readers see all of it or none, because it may be a transaction.</summary>
    public void Apply(IEnumerable<KeyValuePair<string, string>> set, IEnumerable<string> removed)
    {
        var changes = set.Select(static pair => new Change(pair.Key, pair.Value))
            .Concat(removed.Select(static key => new Change(key, null)));
        lock (_gate)
        {
            var next = _current;
            foreach (var (key, value) in changes)
            {
                next = next.With(key, value);
                if (_writing.TryGetValue(key, out var pending))
                {
                    pending.Pushes++;
                }
            }

            _current = next;
        }
    }

    private Snapshot Indexed()
    {
        if (_current is { Keys: not null } indexed)
        {
            return indexed;
        }

        lock (_gate)
        {
            return _current = _current with { Keys = _current.Keys ?? _current.Pairs.Keys.ToImmutableSortedSet(StringComparer.Ordinal) };
        }
    }

    /// <param name="Pairs">It is sorted, but cannot start an enumeration at a given key.</param>
    /// <param name="Keys">The index for that. It is null until the first listing, so that a start does not pay for it.</param>
    private sealed record Snapshot(ImmutableSortedDictionary<string, string> Pairs, ImmutableSortedSet<string>? Keys)
    {
        public Snapshot With(string key, string? value) =>
            value is null ? new(Pairs.Remove(key), Keys?.Remove(key)) : new(Pairs.SetItem(key, value), Keys?.Add(key));
    }

    /// <summary>The writes of one key that have no response yet, and how often the host has pushed that key meanwhile.</summary>
    private sealed class PendingWrites
    {
        public int Count { get; set; }

        public long Pushes { get; set; }
    }
}
