using MgrPlatform.Consensus.Store;
using MgrPlatform.Wire.Maps.Mon;

namespace MgrPlatform.Monitor.Store;

/// <summary>The monmap by which the owner of a store goes when it starts.</summary>
internal static class StoredMonMap
{
    /// <summary>
    /// What the quorum committed, or a newer one that this monitor was told of; before there is either, what mkfs left, or the backup of a
    /// store that is being copied.
    /// </summary>
    /// <exception cref="MonitorStoreException">There is none.</exception>
    public static MonMap Read(IMonitorStore store)
    {
        var last = store.GetNumber(StoreKeys.MonMap, StoreKeys.LastCommitted);
        var committed = last > 0 ? store.Load<MonMap>(StoreKeys.MonMap, MonitorTransaction.Version(last)) : null;
        var told = Find(store, StoreKeys.TempNewerMonMap);
        return committed is null || told?.Epoch > committed.Epoch
            ? told ?? MonitorSeed.ReadMonMap(store) ?? Find(store, StoreKeys.LatestMonMap)
                ?? throw new MonitorStoreException("the store has no monmap")
            : committed;
    }

    private static MonMap? Find(IMonitorStore store, string key) =>
        store.Get(StoreKeys.MonSync, key) is { } bytes
            ? StoreReading.Decode(StoreKeys.MonSync, key, bytes, static (ref r) => r.Read<MonMap>())
            : null;
}
