using System.Text;
using System.Text.Unicode;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Storage;

namespace MgrPlatform.Modules.Control.Lifecycle.Stores;

/// <summary>Reads or replaces all keys of one module, byte for byte.</summary>
internal sealed class ModuleStore(IModuleBackend backend, string module)
{
    private IEnumerable<KeyValuePair<string, string>> Pairs => backend.Store.Below(StoreKey.PrefixOf(module));

    /// <summary>The keys and their version at one moment.</summary>
    /// <remarks>The result shares the manager's values. Holding it while they are replaced keeps the old ones in memory.</remarks>
    public async Task<StoreExport> ReadAsync(CancellationToken cancellationToken)
    {
        var store = backend.Store;
        var pending = TransactionRecord.FindWrites(store, module) ?? [];
        var texts = TransactionRecord.ApplyTo(store, module).Below(StoreKey.PrefixOf(module)).ToDictionary(StringComparer.Ordinal);
        Dictionary<string, byte[]> binary = new(StringComparer.Ordinal);
        foreach (var (key, text) in texts.Where(pair => MayBeBinary(pair.Value) && !pending.ContainsKey(pair.Key)))
        {
            // Other bytes are those of a later write, which can be one part of a transaction.
            if ((await FetchAsync(key, cancellationToken)).ToArray() is var bytes && Encoding.UTF8.GetString(bytes) == text)
            {
                binary[key] = bytes;
            }
        }

        var values = new EncodedValues<string>(texts, (key, text) => binary.GetValueOrDefault(key) ?? Encoding.UTF8.GetBytes(text));
        var version = StoreVersionRecord.Records.Find(store, module).Value;
        var form = JsonFormRecord.Records.Find(store, module).Value?.StoredJson;
        return new StoreExport(module, version?.Version ?? 1, version?.MigratingFrom, form, values);
    }

    /// <summary>Writes only what differs, so it can be repeated after an interruption. The version is written last.</summary>
    public async Task ReplaceAsync(StoreExport wanted, CancellationToken cancellationToken)
    {
        // Only the keys are listed, so that each old value can be freed as soon as it is replaced.
        List<string> keys = [.. wanted.Values.Keys.Union(Pairs.Select(static pair => pair.Key))];
        await Parallel.ForEachAsync(
            keys, KeyPieces.Together(cancellationToken), (key, token) => WriteAsync(key, wanted.Values.GetValueOrDefault(key), token));
        if (wanted.StoredJson is { } form && form != JsonFormRecord.Records.Find(backend.Store, module).Value?.StoredJson)
        {
            await JsonFormRecord.Records.PutAsync(backend, module, new(JsonFormRecord.CurrentFormat, form), cancellationToken);
        }

        var version = new StoreVersionRecord(StoreVersionRecord.CurrentFormat, wanted.StoreVersion, wanted.MigratingFrom);
        await StoreVersionRecord.Records.PutAsync(backend, module, version, cancellationToken);
    }

    public static bool HaveSameValues(StoreExport one, StoreExport other) =>
        one.Values.Count == other.Values.Count && one.Values.Keys.All(key => IsSame(one, other, key));

    public static int CountDifferences(StoreExport one, StoreExport other) =>
        one.Values.Keys.Union(other.Values.Keys).Count(key => !IsSame(one, other, key));

    private static bool IsSame(StoreExport one, StoreExport other, string key) =>
        one.Values.TryGetValue(key, out var first) && other.Values.TryGetValue(key, out var second) && first.SequenceEqual(second);

    /// <summary>The manager's copy has this character in place of bytes that are not UTF-8, which an operator can store.</summary>
    private static bool MayBeBinary(string text) => text.Contains('\uFFFD', StringComparison.Ordinal);

    private Task<ReadOnlyMemory<byte>> FetchAsync(string key, CancellationToken cancellationToken) =>
        backend.KeyAsync("get", StoreKey.Of(module, key), default, cancellationToken);

    private async ValueTask<bool> HasAsync(string key, byte[] value, CancellationToken cancellationToken) =>
        backend.Store.GetValueOrDefault(StoreKey.Of(module, key)) is { } text
        && (MayBeBinary(text) ? await FetchAsync(key, cancellationToken) : Encoding.UTF8.GetBytes(text)).Span.SequenceEqual(value);

    private async ValueTask WriteAsync(string key, byte[]? value, CancellationToken cancellationToken)
    {
        if (value is not null && await HasAsync(key, value, cancellationToken))
        {
            return;
        }

        var stored = StoreKey.Of(module, key);
        if (value is null || Utf8.IsValid(value))
        {
            await backend.SetStoreAsync(stored, value is null ? null : Encoding.UTF8.GetString(value), cancellationToken);
        }
        else
        {
            await backend.KeyAsync("set", stored, value, cancellationToken);
        }
    }
}
