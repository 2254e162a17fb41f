using System.Text;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Monitor.Services.Config;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Services.ConfigKey;

/// <summary>
/// The <c>config-key</c> store for managers and operators. The current values are stored under <c>mon_config_key</c>. Each version
/// holds the changes of one commit, and recent versions are kept so that a reconnecting subscriber gets only what changed.
/// </summary>
public sealed class KvService(MonitorContext monitor) : PaxosService(monitor, "kv")
{
    /// <summary>The store prefix of the current values.</summary>
    public const string ValuesPrefix = "mon_config_key";

    private const string SubscriptionPrefix = "kv:";

    private static readonly Codec<OrderedDictionary<string, byte[]?>> ChangeCodec = Codecs.Map(
        Codecs.String,
        new Codec<byte[]?>(static (ref r) => r.ReadOptional(Codecs.Blob), static (w, value) => w.WriteOptional(value, Codecs.Blob), 1));

    /// <summary>The pending changes by key. A null value removes the key.</summary>
    private readonly SortedDictionary<string, byte[]?> _pending = new(StringComparer.Ordinal);

    public override IReadOnlyList<MonitorCommand> Commands => KvCommands.Of(this);

    public override bool Offers(string subscription) => subscription.StartsWith(SubscriptionPrefix, StringComparison.Ordinal);

    public override void Update(MonitorSession session, SessionSubscription subscription)
    {
        if (subscription.Next > LastCommitted)
        {
            return;
        }

        var prefix = subscription.What[SubscriptionPrefix.Length..];
        var isIncremental = FirstCommitted > 0 && subscription.Next > FirstCommitted;
        var values = new OrderedDictionary<string, byte[]?>(StringComparer.Ordinal);
        foreach (var (key, value) in isIncremental ? Changes(subscription.Next) : Entries(prefix))
        {
            if (key.StartsWith(prefix, StringComparison.Ordinal))
            {
                values[key] = value;
            }
        }

        if (isIncremental && values.Count == 0 && !subscription.IsOnce)
        {
            subscription.Next = LastCommitted + 1; // None of the changes match this subscription's prefix.
            return;
        }

        Monitor.Budget.Charge(values.Sum(static entry => (long)entry.Key.Length + (entry.Value?.Length ?? 0)));
        Monitor.Deliver(session, subscription, new MKVData(LastCommitted, prefix, isIncremental, values), LastCommitted);
    }

    internal ConfigService? Options => Monitor.Services.OfType<ConfigService>().FirstOrDefault();

    internal int MaximumValue => Monitor.Options.ConfigKeyMaxEntrySize;

    /// <summary>Returns the committed value, or null if the key does not exist.</summary>
    public byte[]? Find(string key) => Store.Get(ValuesPrefix, key);

    /// <summary>Returns the committed entries whose keys start with the prefix.</summary>
    public IEnumerable<KeyValuePair<string, byte[]?>> Entries(string prefix = "")
    {
        foreach (var (key, value) in Store.Read(ValuesPrefix, prefix))
        {
            if (!key.StartsWith(prefix, StringComparison.Ordinal))
            {
                yield break;
            }

            yield return new KeyValuePair<string, byte[]?>(key, value);
        }
    }

    /// <summary>Returns a value as it will be after the pending changes are committed, or null if the key will not exist.</summary>
    internal byte[]? FindPending(string key) => _pending.TryGetValue(key, out var value) ? value : Find(key);

    /// <summary>Removes all keys that start with the prefix, including those that are only pending.</summary>
    internal void RemoveAll(string prefix)
    {
        var pending = _pending.Keys.Where(key => key.StartsWith(prefix, StringComparison.Ordinal));
        foreach (var key in Entries(prefix).Select(static entry => entry.Key).Union(pending).ToList())
        {
            Remove(key);
        }
    }

    /// <summary>Changes a key in the pending state. Commands and other services call this on the leader.</summary>
    public void Set(string key, byte[] value)
    {
        _pending[key] = value;
        Propose();
    }

    /// <inheritdoc cref="Set"/>
    public void Remove(string key)
    {
        _pending[key] = null;
        Propose();
    }

    protected override ulong TrimTo() =>
        LastCommitted > Monitor.Options.KvVersionsKept ? LastCommitted - Monitor.Options.KvVersionsKept : 0;

    protected override void UpdateFromStore()
    {
        // Nothing is cached. Values are read from the store on demand.
    }

    protected override void PostRefresh() => Monitor.UpdateSubscribers(this);

    protected override void CreatePending() => _pending.Clear();

    protected override void CreateInitial()
    {
        // Version 1 is empty. It exists so that subscribers have a version to receive.
    }

    protected override void EncodePending(MonitorTransaction transaction)
    {
        var writer = new WireWriter();
        writer.WriteMap(_pending, Codecs.String, new Codec<byte[]?>(
            static (ref r) => r.ReadOptional(Codecs.Blob), static (w, value) => w.WriteOptional(value, Codecs.Blob), 1));
        PutVersion(transaction, writer.ToArray());
        foreach (var (key, value) in _pending)
        {
            if (value is null)
            {
                transaction.Erase(ValuesPrefix, key);
            }
            else
            {
                transaction.Put(ValuesPrefix, key, value);
            }
        }
    }

    private SortedDictionary<string, byte[]?> Changes(ulong from)
    {
        var changes = new SortedDictionary<string, byte[]?>(StringComparer.Ordinal);
        for (var version = from; version <= LastCommitted; version++)
        {
            var bytes = GetVersion(version) ?? throw new MonitorStoreException($"the store has no {Name}/{version}");
            foreach (var (key, value) in StoreReading.Decode(
                Name, MonitorTransaction.Version(version), bytes, static (ref r) => ChangeCodec.Read(ref r)))
            {
                changes[key] = value;
            }
        }

        return changes;
    }
}
