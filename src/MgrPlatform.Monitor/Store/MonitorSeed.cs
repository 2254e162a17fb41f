using System.Text;
using MgrPlatform.Wire.Maps.Mon;

namespace MgrPlatform.Monitor.Store;

/// <summary>
/// The initial monmap and keyring, which <c>mkfs</c> writes into a store. They are erased when the first quorum commits them.
/// </summary>
public static class MonitorSeed
{
    public const string Prefix = "mkfs";
    public const string MonMapKey = "monmap";
    public const string KeyringKey = "keyring";

    /// <summary>Returns the initial monmap, or null if a quorum has committed a monmap since.</summary>
    public static MonMap? ReadMonMap(IMonitorStore store) =>
        store.Get(Prefix, MonMapKey) is { } bytes
            ? StoreReading.Decode(Prefix, MonMapKey, bytes, static (ref r) => r.Read<MonMap>())
            : null;
}
