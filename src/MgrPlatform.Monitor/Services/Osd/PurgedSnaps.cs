using System.Globalization;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Stores the IDs of snapshots that all OSDs have trimmed. They are no longer in the map, but they must never be removed a second
/// time, and OSDs that were down ask for them.
/// <para>Keys and values have the format of Ceph's prefix <c>osd_snap</c>. They are stored under the OSD map's prefix, because
/// monitors of every mgrp release copy that prefix when they synchronize.</para>
/// </summary>
internal sealed class PurgedSnaps(IMonitorStore store, string prefix)
{
    private const string EpochPrefix = "purged_epoch_";
    private const string SnapPrefix = "purged_snap_";
    private const int MaxReplySize = 1024 * 1024;

    private static readonly Codec<SnapInterval[]> Sets = Codecs.List(Codecs.Of<SnapInterval>());

    public bool Contains(long pool, ulong snap) => From(pool, snap).Take(1).Any(run => run.Start <= snap);

    /// <summary>Returns the snapshots that were purged in a range of epochs, limited to what fits into one message.</summary>
    /// <returns>The last epoch that is covered, and the sets by epoch and pool.</returns>
    public (uint Last, IReadOnlyDictionary<uint, OrderedDictionary<long, SnapInterval[]>> Purged) Between(uint first, uint last)
    {
        var purged = new OrderedDictionary<uint, OrderedDictionary<long, SnapInterval[]>>();
        var size = 0;
        foreach (var (key, value) in store.Read(prefix, EpochKey(first)))
        {
            if (!key.StartsWith(EpochPrefix, StringComparison.Ordinal) || EpochOf(key) > last)
            {
                break;
            }

            size += value.Length;
            if (size > MaxReplySize && purged.Count > 0)
            {
                return (EpochOf(key) - 1, purged);
            }

            purged[EpochOf(key)] = StoreReading.Decode(prefix, key, value, static (ref reader) => reader.ReadMap(Codecs.Int64, Sets));
        }

        return (last, purged);
    }

    /// <summary>Records the snapshots that the pending epoch purges, and erases the intervals of deleted pools.</summary>
    public void Add(MonitorTransaction transaction, PendingOsdMap map)
    {
        var purged = map.NewPurgedSnaps;
        if (purged.Count > 0)
        {
            var writer = new WireWriter();
            writer.WriteMap(purged, Codecs.Int64, Sets);
            transaction.Put(prefix, EpochKey(map.Epoch), writer.ToArray());
        }

        foreach (var pool in purged.Keys.Union(map.SpentSnaps.Keys).Where(pool => map.FindPool(pool) is not null).Order())
        {
            // Spent IDs fill the gaps between purged snapshots, so that the intervals merge and the number of keys stays small.
            Join(
                transaction, map.Epoch, pool,
                SnapIntervals.Union(purged.GetValueOrDefault(pool, []), map.SpentSnaps.GetValueOrDefault(pool, [])));
        }

        foreach (var pool in map.OldPools)
        {
            foreach (var run in From(pool, 0))
            {
                transaction.Erase(prefix, SnapKey(pool, run)); // Pool IDs are never reused.
            }
        }
    }

    private void Join(MonitorTransaction transaction, uint epoch, long pool, SnapInterval[] runs)
    {
        var neighbours = new List<SnapInterval>();
        foreach (var run in runs)
        {
            neighbours.AddRange(From(pool, Math.Max(run.Start, 1) - 1).TakeWhile(old => old.Start <= SnapIntervals.EndOf(run)));
        }

        foreach (var old in neighbours)
        {
            transaction.Erase(prefix, SnapKey(pool, old));
        }

        foreach (var run in SnapIntervals.Union(runs, neighbours))
        {
            var writer = new WireWriter();
            writer.WriteUInt64(run.Start);
            writer.WriteUInt64(SnapIntervals.EndOf(run));
            writer.WriteUInt32(epoch);
            transaction.Put(prefix, SnapKey(pool, run), writer.ToArray());
        }
    }

    /// <summary>Returns a pool's purged intervals whose last snapshot is this one or a later one, in order.</summary>
    public IEnumerable<SnapInterval> From(long pool, ulong snap)
    {
        foreach (var (key, value) in store.Read(prefix, SnapKey(pool, new SnapInterval(snap, 1))))
        {
            if (!key.StartsWith(PoolPrefix(pool), StringComparison.Ordinal))
            {
                yield break;
            }

            yield return StoreReading.Decode(prefix, key, value, static (ref reader) =>
            {
                var start = reader.ReadUInt64();
                return new SnapInterval(start, reader.ReadUInt64() - start);
            });
        }
    }

    private static string PoolPrefix(long pool) => string.Create(CultureInfo.InvariantCulture, $"{SnapPrefix}{pool}_");

    // The key has the interval's last snapshot ID. A seek to any ID therefore first finds the interval that contains it, if there
    // is one.
    private static string SnapKey(long pool, SnapInterval run) =>
        string.Create(CultureInfo.InvariantCulture, $"{PoolPrefix(pool)}{SnapIntervals.EndOf(run) - 1:x16}");

    private static string EpochKey(uint epoch) => string.Create(CultureInfo.InvariantCulture, $"{EpochPrefix}{epoch:x8}");

    private static uint EpochOf(string key) =>
        uint.TryParse(key.AsSpan(EpochPrefix.Length), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var epoch)
            ? epoch
            : throw new MonitorStoreException($"the store has an invalid key '{key}': it contains no epoch");
}
