using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// The new expiry times of blocklist entries that were added again.
/// <para>An incremental cannot change an existing entry: OSDs keep the old time and then reject the CRC of a map that has the new
/// one. Removing the entry and adding it again would unblock the client for one epoch. Only monitors act on the time, so the new
/// one is stored outside the map. Earlier mgrp releases ignore this key and use the time in the map.</para>
/// </summary>
internal sealed class BlocklistExtensions(IMonitorStore store, string prefix)
{
    private const string Key = "blocklist_extensions";
    private const byte Format = 1;

    // An extension applies only while the map still has the time InMap, because a leader of an earlier release may have removed
    // the entry and added it again.
    private static readonly Codec<(UTime InMap, UTime Extended)> Times = Codecs.Pair(Codecs.Of<UTime>(), Codecs.Of<UTime>());

    private IReadOnlyDictionary<EntityAddress, (UTime InMap, UTime Extended)> _committed = new Dictionary<EntityAddress, (UTime, UTime)>();

    /// <summary>When an entry of the committed map expires.</summary>
    public UTime ExpiryOf(EntityAddress address, UTime inMap) =>
        _committed.TryGetValue(address, out var times) && times.InMap == inMap ? times.Extended : inMap;

    public void Load() => _committed = store.Get(prefix, Key) is { } bytes
        ? StoreReading.Decode(prefix, Key, bytes, Decode)
        : [];

    /// <summary>
    /// Stores the extensions in the transaction. A pending entry whose address is already in the committed map is removed from
    /// the incremental and becomes an extension.
    /// </summary>
    public void Encode(MonitorTransaction transaction, OsdMapDaemonPart daemons, PendingOsdMap pending)
    {
        var next = new SortedDictionary<EntityAddress, (UTime InMap, UTime Extended)>(EntityAddressOrder.Instance);
        Collect(daemons.Blocklist, pending.Blocklist.Added, pending.Blocklist.Removed);
        Collect(daemons.RangeBlocklist, pending.RangeBlocklist.Added, pending.RangeBlocklist.Removed);
        if (!next.SequenceEqual(_committed))
        {
            var writer = new WireWriter();
            var scope = writer.BeginStruct(Format, Format);
            writer.WriteMap(next, Codecs.Of<EntityAddress>(), Times);
            writer.EndStruct(scope);
            transaction.Put(prefix, Key, writer.ToArray());
        }

        void Collect(
            IReadOnlyDictionary<EntityAddress, UTime> current,
            SortedDictionary<EntityAddress, UTime> added,
            SortedSet<EntityAddress> removed)
        {
            foreach (var address in _committed.Keys.Union(added.Keys).ToList())
            {
                if (!current.TryGetValue(address, out var inMap))
                {
                    continue;
                }

                var expiry = added.Remove(address, out var wanted) ? wanted : ExpiryOf(address, inMap);
                if (expiry != inMap && !removed.Contains(address))
                {
                    next[address] = (inMap, expiry);
                }
            }
        }
    }

    private static OrderedDictionary<EntityAddress, (UTime InMap, UTime Extended)> Decode(ref WireReader reader)
    {
        var scope = reader.BeginStruct(Format);
        var extensions = reader.ReadMap(Codecs.Of<EntityAddress>(), Times);
        reader.EndStruct(scope);
        return extensions;
    }
}
