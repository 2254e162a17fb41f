using System.Text;
using MgrPlatform.Consensus.Store;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Services.Monmap;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Migration;

/// <summary>Writes the contents of one kind of store as the other kind. The result holds nothing specific to one monitor.</summary>
internal sealed class StoreConversion(StoreContents source, StoreWriter target, MigrationProgress progress, MigrationReport report)
{
    private const byte EmptyLog = 1;
    private const byte LogSummaryVersion = 3;
    private const byte CreatingVersion = 3;

    private readonly StoreKind _kind = source.Kind == StoreKind.Ceph ? StoreKind.Mgrp : StoreKind.Ceph;

    /// <summary>The next epoch of the monmap, with the features of the other kind of monitor.</summary>
    public static MonMap NextMonMap(StoreContents source, UTime now)
    {
        // ceph-mon renumbers its peers for each removed rank, so a removal must not be repeated in a second epoch.
        var map = source.MonMap with { Epoch = (uint)source.Last(StoreKeys.MonMap) + 1, Modified = now, RemovedRanks = [] };
        if (source.Kind == StoreKind.Mgrp)
        {
            // ceph-mon exits on a feature that it does not know, and adds those of its own release after the first election.
            var release = (Release)Math.Max((int)map.MinMonRelease, (int)source.OsdMap.Daemons.RequireOsdRelease);
            return map with { PersistentFeatures = map.PersistentFeatures & ~MonFeatures.MgrpFormat2, MinMonRelease = release };
        }

        // mgrp monitors recognize each other by this structure version.
        return map with
        {
            StructVersion = MonMap.TentacleVersion,
            PersistentFeatures = (map.PersistentFeatures & QuorumFormat.Supported) | MonFeatures.MgrpFormat2,
        };
    }

    public void Run(MonMap nextMonMap)
    {
        CopyMaps(nextMonMap);
        CopyUnchanged();
        source.Auth.Write(target, _kind, source.Last(StoreLayout.Auth));
        target.PutOnlyVersion(StoreLayout.MgrStat, source.Last(StoreLayout.MgrStat), source.EncodeManagerReport(_kind));
        target.PutOnlyVersion(StoreLayout.Log, source.Last(StoreLayout.Log), [EmptyLog]);
        WriteQuorumState();
        if (_kind == StoreKind.Ceph)
        {
            WriteCephOnly();
        }
        else
        {
            target.Put(MonitorMkfs.MetaPrefix, MonitorMkfs.MagicKey, Encoding.ASCII.GetBytes(MonitorMkfs.Magic));
            target.Put(MonitorMkfs.MetaPrefix, MonitorMkfs.ClusterKey, Encoding.ASCII.GetBytes(nextMonMap.Fsid.ToString()));
        }

        target.Flush();
    }

    private static byte[] EncodeEmptyLogSummary(ulong version)
    {
        var writer = new WireWriter();
        var scope = writer.BeginStruct(LogSummaryVersion, LogSummaryVersion);
        writer.WriteUInt64(version);
        writer.WriteUInt64(0); // The sequence number of the last entry.
        writer.WriteUInt32(0); // The number of channels.
        writer.EndStruct(scope);
        return writer.ToArray();
    }

    // ceph-mon would create the PGs of every pool that is missing from this list.
    private static byte[] EncodeCreatedPools(OsdMap map)
    {
        var writer = new WireWriter();
        var scope = writer.BeginStruct(CreatingVersion, oldestReader: 1);
        writer.WriteUInt32(map.Epoch);
        writer.WriteUInt32(0); // The number of PGs being created.
        writer.WriteList([.. map.Client.Pools.Keys.Order()], Codecs.Int64);
        writer.WriteUInt32(0); // The number of pools that are waiting for their PGs.
        writer.EndStruct(scope);
        return writer.ToArray();
    }

    private void CopyMaps(MonMap nextMonMap)
    {
        foreach (var history in MapHistory.All)
        {
            history.Copy(source, target, report);
        }

        target.Put(StoreKeys.MonMap, nextMonMap.Epoch, WireWriter.Encode(nextMonMap));
        target.PutNumber(StoreKeys.MonMap, StoreKeys.LastCommitted, nextMonMap.Epoch);
        OsdMapHistory.Copy(source, target, progress);
        foreach (var (key, value) in source.PurgedSnaps)
        {
            target.Put(StoreLayout.PurgedSnapsPrefix(_kind), key, value);
        }
    }

    private void CopyUnchanged()
    {
        foreach (var prefix in StoreLayout.Unchanged)
        {
            foreach (var (key, value) in source.Store.Read(prefix))
            {
                target.Put(prefix, key, value);
            }
        }

        foreach (var key in StoreLayout.HealthKeys)
        {
            CopyIfPresent(StoreLayout.Health, key);
        }

        CopyIfPresent(StoreKeys.Monitor, "cluster_fingerprint");
        foreach (var prefix in (string[])[StoreLayout.Config, StoreLayout.Health])
        {
            target.PutRange(prefix, source.First(prefix), source.Last(prefix));
        }
    }

    private void CopyIfPresent(string prefix, string key)
    {
        if (source.Store.Get(prefix, key) is { } value)
        {
            target.Put(prefix, key, value);
        }
    }

    private void WriteQuorumState()
    {
        // The old Paxos values are changes to the other kind of store, so no monitor may ever replay them.
        target.PutOnlyVersion(StoreKeys.Paxos, source.Last(StoreKeys.Paxos) + 1, new MonitorTransaction().Encode());
        target.PutNumber(StoreKeys.Monitor, StoreLayout.ConvertedFrom, source.LastChange);
        target.PutNumber(StoreKeys.Monitor, StoreKeys.Joined, 1);

        // The new election epoch must be higher and even, because an odd epoch means that an election is in progress.
        var election = source.Store.GetNumber(StoreKeys.Monitor, StoreKeys.ElectionEpoch);
        target.PutNumber(StoreKeys.Monitor, StoreKeys.ElectionEpoch, election + 2 + (election % 2));
    }

    private void WriteCephOnly()
    {
        var log = source.Last(StoreLayout.Log);
        target.Put(StoreLayout.Log, StoreLayout.FullKey(log), EncodeEmptyLogSummary(log));
        target.PutNumber(StoreLayout.Log, StoreLayout.FullLatest, log);
        target.Put(StoreLayout.Creating, StoreLayout.CreatingKey, EncodeCreatedPools(source.OsdMap));
        target.PutNumber(StoreLayout.MgrMap, "ever_had_active_mgr", 1);
        target.Erase(MonitorSeed.Prefix, MonitorSeed.MonMapKey);
        target.Erase(MonitorSeed.Prefix, MonitorSeed.KeyringKey);
    }
}
