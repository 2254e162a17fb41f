using System.Text;
using MgrPlatform.Wire.Maps.Mon;

namespace MgrPlatform.Monitor.Store;

/// <summary>
/// What <c>mkfs</c> leaves in a store for the first quorum: the monmap and the first keys. Erased once they are committed.
/// </summary>
public static class MonitorSeed
{
    public const string Prefix = "mkfs";
    public const string MonMapKey = "monmap";
    public const string KeyringKey = "keyring";

    /// <summary>The seed's monmap; null when a quorum has committed one since.</summary>
    public static MonMap? ReadMonMap(IMonitorStore store) =>
        store.Get(Prefix, MonMapKey) is { } bytes
            ? StoreReading.Decode(Prefix, MonMapKey, bytes, static (ref r) => r.Read<MonMap>())
            : null;
}
