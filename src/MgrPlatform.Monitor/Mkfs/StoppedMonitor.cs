using System.Globalization;
using MgrPlatform.Consensus.Store;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Mkfs;

/// <summary>
/// The store of a stopped monitor, for recovery after too many monitors are lost: it can be given another monmap, with which it forms a
/// quorum again. Its leader then commits that map, so that all members and clients learn of it as of any other.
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

    /// <summary>By which it goes when it is started.</summary>
    public MonMap Map { get; private set; }

    /// <summary>The newest of the quorum's changes that it knows: of several survivors the one with the highest has the most.</summary>
    public ulong LastChange => _store.GetNumber(StoreKeys.Paxos, StoreKeys.LastCommitted);

    /// <summary>When its store was last written to.</summary>
    public DateTimeOffset Written { get; }

    /// <exception cref="MonitorStoreException">It runs, or there is no store, or none that can be read.</exception>
    public static StoppedMonitor Open(MonitorDirectory directory)
    {
        // Opening it writes to it.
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

    /// <summary>Leaves all others out of the map. Returns where the map of before is.</summary>
    /// <exception cref="MonitorStoreException">The map has no such monitor, or the store holds no cluster.</exception>
    public string Keep(IReadOnlyCollection<string> names, UTime now)
    {
        if (names.FirstOrDefault(name => !Map.Monitors.ContainsKey(name)) is { } unknown)
        {
            throw new MonitorStoreException(
                $"the monmap has no monitor '{unknown}'; it has {string.Join(", ", Map.Ranks)}. Nothing was changed");
        }

        return Write(Map.Ranks.Where(name => !names.Contains(name)).Aggregate(Map, MonMapEdit.Remove), now);
    }

    /// <summary>Takes the members of another map, and their addresses. Returns where the map of before is.</summary>
    /// <param name="bytes">As <c>ceph mon getmap</c>, <c>monmaptool</c> and <see cref="Keep"/> write it.</param>
    /// <exception cref="MonitorStoreException">It is no monmap of this cluster, or the store holds no cluster.</exception>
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
