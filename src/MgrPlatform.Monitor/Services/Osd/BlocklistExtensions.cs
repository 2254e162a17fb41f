using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// New expiry times of blocklist entries that were added again. An increment cannot change an entry: OSDs keep the old time and reject the
/// CRC of a map that has the new one. Removing and adding it would unblock the client for an epoch. Only monitors act on the time, so the
/// new one is stored outside the map. Earlier releases ignore the key and use the time in the map.
/// </summary>
internal sealed class BlocklistExtensions(IMonitorStore store, string prefix)
{
    private const string Key = "blocklist_extensions";
    private const byte Format = 1;

    // The time in the map identifies the entry: a leader of an earlier release may have removed and added it since.
    private static readonly Codec<(UTime InMap, UTime Extended)> Times = Codecs.Pair(Codecs.Of<UTime>(), Codecs.Of<UTime>());

    private IReadOnlyDictionary<EntityAddress, (UTime InMap, UTime Extended)> _committed = new Dictionary<EntityAddress, (UTime, UTime)>();

    /// <summary>When an entry of the committed map expires.</summary>
    public UTime ExpiryOf(EntityAddress address, UTime inMap) =>
        _committed.TryGetValue(address, out var times) && times.InMap == inMap ? times.Extended : inMap;

    public void Load() => _committed = store.Get(prefix, Key) is { } bytes
        ? StoreReading.Decode(prefix, Key, bytes, Decode)
        : [];

    /// <summary>Moves the entries that the map already has out of the pending increment and into the transaction.</summary>
    public void Encode(MonitorTransaction transaction, PendingOsdMap pending)
    {
        var next = new SortedDictionary<EntityAddress, (UTime InMap, UTime Extended)>(EntityAddressOrder.Instance);
        var daemons = pending.Current.Daemons;
        Collect(daemons.Blocklist, pending.NewBlocklist, pending.OldBlocklist);
        Collect(daemons.RangeBlocklist, pending.NewRangeBlocklist, pending.OldRangeBlocklist);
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
