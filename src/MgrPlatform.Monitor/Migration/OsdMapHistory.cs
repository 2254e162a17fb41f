using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Migration;

/// <summary>Copies and checks the OSD map's epochs. None is left out, because an OSD that was down needs each of them.</summary>
internal static class OsdMapHistory
{
    private const string Prefix = StoreLayout.OsdMap;

    /// <summary>
    /// Copies all epochs. ceph-mon prunes full maps when it keeps more than 10,000 epochs. mgrp needs them all, so they are
    /// rebuilt.
    /// </summary>
    public static void Copy(StoreContents source, StoreWriter target, MigrationProgress progress)
    {
        var first = source.First(Prefix);
        var last = source.Last(Prefix);
        var full = source.Get(Prefix, StoreLayout.FullKey(first));
        for (var epoch = first; epoch <= last; epoch++)
        {
            var increment = source.Get(Prefix, epoch);
            full = source.Store.Get(Prefix, StoreLayout.FullKey(epoch)) ?? Rebuild(epoch, full, increment);
            target.Put(Prefix, epoch, increment);
            target.Put(Prefix, StoreLayout.FullKey(epoch), full);
            progress.Count(epoch - first, last - first + 1, "OSD map epochs");
        }

        target.PutRange(Prefix, first, last);
        target.PutNumber(Prefix, StoreLayout.FullLatest, last);
    }

    /// <exception cref="MonitorStoreException">The two values are not an intact map and increment of this epoch.</exception>
    public static void Check(ulong epoch, byte[] full, byte[] increment)
    {
        if (!OsdMap.HasValidCrc(full) || !OsdMapIncremental.HasValidCrc(increment))
        {
            throw new MonitorStoreException($"the store is damaged: OSD map epoch {epoch} has a wrong checksum");
        }

        var change = DecodeIncrement(epoch, increment);
        if (DecodeFull(epoch, full).Epoch != epoch || change.Epoch != epoch || change.FullCrc != OsdMap.CrcOf(full))
        {
            throw new MonitorStoreException($"the store is damaged: OSD map epoch {epoch} does not match its increment");
        }
    }

    private static byte[] Rebuild(ulong epoch, byte[] previous, byte[] increment)
    {
        var change = DecodeIncrement(epoch, increment);
        var map = OsdMapUpdate.Apply(DecodeFull(epoch - 1, previous), change);
        var full = WireWriter.Encode(map, change.Daemons.EncodeFeatures);
        return OsdMap.CrcOf(full) == change.FullCrc
            ? full
            : throw new MonitorStoreException(
                $"cannot rebuild the pruned OSD map of epoch {epoch}; convert the store when all PGs are clean and old epochs are trimmed");
    }

    private static OsdMap DecodeFull(ulong epoch, byte[] bytes) =>
        StoreReading.Decode(Prefix, StoreLayout.FullKey(epoch), bytes, static (ref reader) => reader.Read<OsdMap>());

    private static OsdMapIncremental DecodeIncrement(ulong epoch, byte[] bytes) =>
        StoreReading.Decode(Prefix, MonitorTransaction.Version(epoch), bytes, static (ref reader) => reader.Read<OsdMapIncremental>());
}
