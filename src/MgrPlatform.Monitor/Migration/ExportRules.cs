using MgrPlatform.Consensus.Store;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Cephx;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Migration;

/// <summary>Checks an mgrp monitor's store for state that a given version of ceph-mon cannot take over.</summary>
internal static class ExportRules
{
    private const int ReleasesPerUpgrade = 2;

    // The oldest ceph-mon versions that are known to read aes256k keys and pending keys.
    private static readonly Version Aes256kSince = new(20, 2, 4);
    private static readonly Version PendingKeysSince = new(18, 2, 0);

    /// <summary>
    /// Repairs the <see cref="DerivedMdsFields"/>, which earlier mgrp releases did not maintain. The repair is a new epoch, because
    /// running daemons already have the current one.
    /// </summary>
    public static void Repair(StoreContents source, Version cephMon, UTime now)
    {
        var release = (Release)cephMon.Major;
        var pending = new PendingFsMap(source.FsMap, () => now);
        if (pending.UpdateDerivedFields(release))
        {
            source.Store.Apply(new MonitorTransaction()
                .Put(StoreLayout.FsMap, pending.Epoch, WireWriter.Encode(pending.Complete(release)))
                .Put(StoreLayout.FsMap, StoreKeys.LastCommitted, pending.Epoch));
            source.Store.Sync();
        }
    }

    public static void Check(StoreContents source, Version cephMon, MigrationReport report)
    {
        var monMap = source.MonMap;
        var osdMap = source.OsdMap;
        var auth = source.Auth;
        ImportRules.CheckRelease((Release)cephMon.Major, "ceph-mon", report);
        var osdRelease = (int)osdMap.Daemons.RequireOsdRelease;
        var oldest = Math.Max((int)monMap.MinMonRelease, osdRelease);
        report.RefuseIf(cephMon.Major < oldest, $"ceph-mon is version {cephMon}, but the cluster requires Ceph {oldest} or later");
        report.RefuseIf(
            cephMon.Major > osdRelease + ReleasesPerUpgrade,
            $"ceph-mon is version {cephMon}, more than two releases after require_osd_release ({osdRelease})");
        report.RefuseIf(
            cephMon < Aes256kSince && UsesAes256k(monMap, auth),
            $"the cluster uses aes256k keys, which need ceph-mon {Aes256kSince} or later; this is {cephMon}");
        if (cephMon < PendingKeysSince)
        {
            report.RefuseAny(
                auth.Entities.Where(static entity => entity.Value.PendingKey is not null).Select(static entity => entity.Key.ToString()),
                $"ceph-mon {cephMon} cannot store pending keys; run 'ceph auth commit-pending' for");
        }

        CheckFsMap(source.FsMap, osdMap, report);
        ImportRules.CheckPoolsAreSettled(osdMap, report);
        report.RefuseIf(
            CountEntries(source, StoreLayout.Creating, StoreLayout.CreatingKey) > 0,
            "PGs are being created; start the monitors and wait until all PGs are active");
        var extended = CountEntries(source, StoreLayout.OsdMap, "blocklist_extensions");
        if (extended > 0)
        {
            report.Warn($"{extended} blocklist entries that were extended will expire at their first time; add them again");
        }
    }

    private static void CheckFsMap(FsMap map, OsdMap osdMap, MigrationReport report)
    {
        report.RefuseAny(FsMapInvariants.Check(map), $"ceph-mon would abort on FS map epoch {map.Epoch}");
        var withoutPool = map.Filesystems.Select(static filesystem => filesystem.MdsMap)
            .Where(filesystem => !filesystem.DataPools.Append(filesystem.MetadataPool).All(osdMap.Client.Pools.ContainsKey));
        report.RefuseAny(withoutPool.Select(static filesystem => filesystem.FsName), "these file systems use a pool that does not exist");
    }

    private static bool UsesAes256k(MonMap map, AuthDatabase auth)
    {
        var entityKeys = auth.Entities.Values.SelectMany(static entity => (CephxKey?[])[entity.Key, entity.PendingKey]);
        var serviceKeys = auth.Rotating.Values.SelectMany(static service => service.Keys.Values).Select(static rotating => rotating.Key);
        return map.PersistentFeatures.HasFlag(MonFeatures.CephxAes256k)
            || entityKeys.Concat(serviceKeys).Any(static key => key?.Type == KeyType.Aes256k);
    }

    // Both values are a structure that begins with the number of entries.
    private static uint CountEntries(StoreContents source, string prefix, string key) => source.Store.Get(prefix, key) is { } bytes
        ? StoreReading.Decode(prefix, key, bytes, static (ref reader) =>
        {
            reader.BeginStruct(byte.MaxValue);
            return reader.ReadUInt32();
        })
        : 0;
}
