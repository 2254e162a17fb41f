namespace MgrPlatform.Monitor.Store;

/// <summary>
/// A monitor's storage: values by prefix and key, in byte order of the keys. Single-threaded. A durability failure throws
/// <see cref="MonitorStoreException"/>, which only the process's top-level handler catches.
/// </summary>
public interface IMonitorStore : IDisposable
{
    /// <summary>Null when there is none.</summary>
    byte[]? Get(string prefix, string key);

    /// <summary>The entries of a prefix in the order of their keys, from <paramref name="from"/> on.</summary>
    IEnumerable<KeyValuePair<string, byte[]>> Read(string prefix, string from = "");

    /// <summary>The prefixes that have entries, in order.</summary>
    IReadOnlyList<string> Prefixes();

    /// <summary>
    /// Makes the changes together or not at all, after all before them. Reads see them at once; a loss of power may undo them, the latest
    /// first, until <see cref="Sync"/> has returned.
    /// </summary>
    void Apply(MonitorTransaction transaction);

    /// <summary>When it returns all that was applied survives a loss of power.</summary>
    void Sync();

    /// <summary>Bytes that the store takes where it lies.</summary>
    long Size();

    /// <summary>Releases that know only lower formats are to leave it alone. One that ends with its process has nothing to note.</summary>
    void RaiseFormat(long number)
    {
    }
}
