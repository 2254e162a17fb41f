using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Monitor.Store;

/// <summary>Typed reads from a store.</summary>
public static class StoreReading
{
    /// <summary>Reads an eight-byte number. Returns zero if the key does not exist.</summary>
    public static ulong GetNumber(this IMonitorStore store, string prefix, string key) =>
        store.Get(prefix, key) is { } bytes ? new WireReader(bytes).ReadUInt64() : 0;

    public static byte[]? Get(this IMonitorStore store, string prefix, ulong version) =>
        store.Get(prefix, MonitorTransaction.Version(version));

    /// <summary>Reads and decodes a required value.</summary>
    /// <exception cref="MonitorStoreException">The value is missing or cannot be decoded.</exception>
    public static T Load<T>(this IMonitorStore store, string prefix, string key)
        where T : IWireType<T>
    {
        var bytes = store.Get(prefix, key) ?? throw new MonitorStoreException($"the store has no {prefix}/{key}");
        return Decode(prefix, key, bytes, static (ref reader) => reader.Read<T>());
    }

    /// <summary>Decodes a stored value. A failure throws a <see cref="MonitorStoreException"/> that names the prefix and key.</summary>
    public static T Decode<T>(string prefix, string key, byte[] bytes, WireRead<T> read)
    {
        try
        {
            var reader = new WireReader(bytes);
            return read(ref reader);
        }
        catch (WireFormatException error)
        {
            throw new MonitorStoreException($"cannot decode {prefix}/{key}: {error.Message}", error);
        }
    }
}
