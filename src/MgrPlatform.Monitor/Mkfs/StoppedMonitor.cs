using System.Globalization;
using MgrPlatform.Consensus.Store;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Mkfs;

/// <summary>
/// The store of a stopped monitor, for recovery after the quorum is permanently lost. The store can be given a new monmap with
/// which it can form a quorum again. The leader then commits that map, so monitors and clients receive it like any other epoch.
/// </summary>
public sealed class StoppedMonitor : IDisposable
{
    private readonly MonitorDirectory _directory;
    private readonly SqliteMonitorStore _store;

    private StoppedMonitor(MonitorDirectory directory, SqliteMonitorStore store, DateTimeOffset written)
    {
        _directory = directory;
        _store = store;
        Written = written;
        Map = StoredMonMap.Read(store);
    }

    /// <summary>The monmap that the monitor will use when it starts.</summary>
    public MonMap Map { get; private set; }

    /// <summary>
    /// The last committed Paxos version. Among several surviving monitors, the one with the highest has the newest state.
    /// </summary>
    public ulong LastChange => _store.GetNumber(StoreKeys.Paxos, StoreKeys.LastCommitted);

    /// <summary>When the store was last written before it was opened here.</summary>
    public DateTimeOffset Written { get; }

    /// <exception cref="MonitorStoreException">The monitor is running, or its store is missing or unreadable.</exception>
    public static StoppedMonitor Open(MonitorDirectory directory)
    {
        // Read the modification time first, because opening the store writes to it.
        var written = new[] { directory.Store, directory.Store + "-wal" }.Where(File.Exists).Select(File.GetLastWriteTimeUtc)
            .DefaultIfEmpty().Max();
        var store = SqliteMonitorStore.Open(directory.Store);
        try
        {
            return new StoppedMonitor(directory, store, written);
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    /// <summary>Removes all other monitors from the monmap. Returns the path of a file with the previous map.</summary>
    /// <exception cref="MonitorStoreException">A name is not in the monmap, or the store is empty or only partly synced.</exception>
    public string Keep(IReadOnlyCollection<string> names, UTime now)
    {
        if (names.FirstOrDefault(name => !Map.Monitors.ContainsKey(name)) is { } unknown)
        {
            throw new MonitorStoreException(
                $"the monmap has no monitor '{unknown}'; it has {string.Join(", ", Map.Ranks)}. Nothing was changed");
        }

        return Write(Map.Ranks.Where(name => !names.Contains(name)).Aggregate(Map, MonMapEdit.Remove), now);
    }

    /// <summary>
    /// Replaces the monitors and their addresses with those of another monmap. Returns the path of a file with the previous map.
    /// </summary>
    /// <param name="bytes">A monmap file, as written by <c>ceph mon getmap</c>, <c>monmaptool</c> or <see cref="Keep"/>.</param>
    /// <exception cref="MonitorStoreException">
    /// The bytes are not a monmap of this cluster, or the store is empty or only partly synced.
    /// </exception>
    public string Replace(byte[] bytes, UTime now)
    {
        var other = MonitorMkfs.DecodeFile(bytes);
        if (other.Fsid != Map.Fsid)
        {
            throw new MonitorStoreException(
                $"the monmap file is for cluster {other.Fsid}, but this store belongs to {Map.Fsid}. Nothing was changed");
        }

        return Write(Map with { Monitors = other.Monitors, Ranks = other.Ranks, RemovedRanks = other.RemovedRanks }, now);
    }

    public void Dispose() => _store.Dispose();

    private string Write(MonMap map, UTime now)
    {
        if (LastChange == 0 || _store.Get(StoreKeys.MonSync, StoreKeys.InSync) is not null)
        {
            throw new MonitorStoreException(
                $"{_directory.Path} is empty or only partly synced, so it cannot be used for recovery. Use another monitor's store, "
                + "or recreate this one with 'mgrp mon mkfs'");
        }

        var old = Path.Combine(_directory.Path, string.Create(CultureInfo.InvariantCulture, $"monmap.{Map.Epoch}"));
        File.WriteAllBytes(old, WireWriter.Encode(Map));
        Map = map with { Epoch = Map.Epoch + 1, Modified = now };
        _store.Apply(new MonitorTransaction().Put(StoreKeys.MonSync, StoreKeys.TempNewerMonMap, WireWriter.Encode(Map)));
        _store.Sync();
        return old;
    }
}
