namespace MgrPlatform.Monitor.Store;

/// <summary>
/// A monitor's key-value store. Values are addressed by prefix and key, and keys are sorted in byte order. It is not thread-safe. A
/// durability failure throws <see cref="MonitorStoreException"/>, which only the process's top-level handler catches.
/// </summary>
public interface IMonitorStore : IDisposable
{
    /// <summary>Returns the value, or null if the key does not exist.</summary>
    byte[]? Get(string prefix, string key);

    /// <summary>The entries of a prefix in the order of their keys, from <paramref name="from"/> on.</summary>
    IEnumerable<KeyValuePair<string, byte[]>> Read(string prefix, string from = "");

    /// <summary>The prefixes that have entries, in order.</summary>
    IReadOnlyList<string> Prefixes();

    /// <summary>
    /// Applies the changes atomically, after all earlier transactions. Reads see them at once, but they are not durable until
    /// <see cref="Sync"/> returns. A power loss can undo unsynced transactions, but never an earlier one without all later ones.
    /// </summary>
    void Apply(MonitorTransaction transaction);

    /// <summary>Makes every transaction that has been applied durable against a power loss.</summary>
    void Sync();

    /// <summary>Returns the size of the store in bytes.</summary>
    long Size();

    /// <summary>
    /// Raises the store's format number, so that releases that support only lower formats refuse to open it. The default does
    /// nothing, because an in-memory store is never reopened.
    /// </summary>
    void RaiseFormat(long number)
    {
    }
}
