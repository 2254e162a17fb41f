using MgrPlatform.Consensus.Store;
using MgrPlatform.Wire.Maps.Mon;

namespace MgrPlatform.Monitor.Store;

/// <summary>Finds the monmap that a monitor uses at startup.</summary>
internal static class StoredMonMap
{
    /// <summary>
    /// Returns the last committed monmap, or a newer one that this monitor learned from a peer. If neither exists, returns the
    /// monmap from mkfs, or else the backup that was saved when a store sync began.
    /// </summary>
    /// <exception cref="MonitorStoreException">The store has no monmap.</exception>
    public static MonMap Read(IMonitorStore store)
    {
        var last = store.GetNumber(StoreKeys.MonMap, StoreKeys.LastCommitted);
        var committed = last > 0 ? store.Load<MonMap>(StoreKeys.MonMap, MonitorTransaction.Version(last)) : null;
        var newer = Find(store, StoreKeys.TempNewerMonMap);
        if (committed is not null)
        {
            return newer?.Epoch > committed.Epoch ? newer : committed;
        }

        return newer
            ?? MonitorSeed.ReadMonMap(store)
            ?? Find(store, StoreKeys.LatestMonMap)
            ?? throw new MonitorStoreException("the store has no monmap");
    }

    private static MonMap? Find(IMonitorStore store, string key) =>
        store.Get(StoreKeys.MonSync, key) is { } bytes
            ? StoreReading.Decode(StoreKeys.MonSync, key, bytes, static (ref r) => r.Read<MonMap>())
            : null;
}
