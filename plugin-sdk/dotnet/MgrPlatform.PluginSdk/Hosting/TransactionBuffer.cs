using System.Collections.Immutable;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Hosting;

/// <summary>The store of a transaction's function: its own writes on top of the module's copy. Thread-safe.</summary>
internal sealed class TransactionBuffer(IStoreData stored, TransactionRun run) : IStoreData
{
    private readonly Lock _gate = new();
    private Dictionary<string, string?>? _writes = new(StringComparer.Ordinal);

    private Dictionary<string, string?> Writes => _writes ?? throw run.RefuseLateUse();

    public static InvalidOperationException Nested() =>
        new("transactions cannot be nested; pass the store of the outer transaction to the code that needs it");

    public string? Get(string key)
    {
        lock (_gate)
        {
            return Writes.TryGetValue(key, out var value) ? value : stored.Get(key);
        }
    }

    public ImmutableSortedDictionary<string, string> WithPrefix(string prefix)
    {
        lock (_gate)
        {
            var found = stored.WithPrefix(prefix);
            foreach (var (key, value) in Writes.Where(write => write.Key.StartsWith(prefix, StringComparison.Ordinal)))
            {
                found = value is null ? found.Remove(key) : found.SetItem(key, value);
            }

            return found;
        }
    }

    /// <summary>It throws at once, so that a failed write aborts the transaction even if it is not awaited.</summary>
    public Task WriteAsync(string key, string? value, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        lock (_gate)
        {
            Writes[key] = value;
        }

        return Task.CompletedTask;
    }

    public Task<T> TransactAsync<T>(Func<IStoreData, Task<T>> work, CancellationToken cancellationToken) => throw Nested();

    /// <summary>Refuses all further use.</summary>
    /// <returns>The writes, as the host takes them.</returns>
    public JsonObject Close()
    {
        lock (_gate)
        {
            var writes = new JsonObject(Writes.Select(static write => KeyValuePair.Create(write.Key, (JsonNode?)write.Value)));
            _writes = null;
            return writes;
        }
    }
}
