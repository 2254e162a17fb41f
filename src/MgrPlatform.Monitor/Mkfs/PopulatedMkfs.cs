using System.Collections.ObjectModel;
using System.Text;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.ConfigKey;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Services.Osd.ErasureCode;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Monitor.Mkfs;

/// <summary>Creates a monitor whose cluster starts with existing maps. All monitors of the cluster must get the same contents.</summary>
public static class PopulatedMkfs
{
    private const string OsdMapPrefix = "osdmap";
    private const string FsMapPrefix = "mdsmap";
    private const string HealthPrefix = "health";

    /// <exception cref="MonitorStoreException">A store already exists, or the keyring is invalid.</exception>
    public static void Run(MonitorDirectory directory, MkfsRequest request, InitialContents contents)
    {
        if (Path.Exists(directory.Store))
        {
            throw new MonitorStoreException($"{directory.Path} already contains a monitor store; nothing was changed");
        }

        // An interrupted run must not leave a store without the maps.
        var staging = new MonitorDirectory(Path.Combine(directory.Path, "staging"));
        Directory.CreateDirectory(directory.Path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        if (Directory.Exists(staging.Path))
        {
            Directory.Delete(staging.Path, recursive: true);
        }

        MonitorMkfs.Run(staging, request);
        using (var store = SqliteMonitorStore.Open(staging.Store))
        {
            var transaction = new MonitorTransaction();
            PutOsdMap(transaction, contents.OsdMap);
            PutFsMap(transaction, contents.FsMap);
            var metadata = new OsdMetadataStore(store);
            foreach (var (osd, fields) in contents.OsdMetadata)
            {
                metadata.Set(osd, fields);
            }

            metadata.Encode(transaction);
            foreach (var option in contents.Options)
            {
                transaction.Put(KvService.ValuesPrefix, option.Key, Encoding.UTF8.GetBytes(option.Value));
            }

            store.Apply(transaction);
            store.Sync();
        }

        File.Move(staging.Keyring, directory.Keyring, overwrite: true);
        File.Move(staging.Store, directory.Store);
        Directory.Delete(staging.Path, recursive: true);
    }

    private static void PutOsdMap(MonitorTransaction transaction, OsdMap map)
    {
        var features = OsdReleases.Encoding(map.Daemons.RequireOsdRelease);
        var full = WireWriter.Encode(map, features);
        var client = new OsdIncrementalClientPart
        {
            Fsid = map.Client.Fsid, Epoch = map.Epoch, Modified = map.Client.Modified, FullMap = full,
        };
        var incremental = new OsdMapIncremental(client, new OsdIncrementalDaemonPart { EncodeFeatures = features }, 0, OsdMap.CrcOf(full));
        PutOnlyVersion(transaction, OsdMapPrefix, map.Epoch, WireWriter.Encode(incremental, features));
        transaction.Put(OsdMapPrefix, $"full_{MonitorTransaction.Version(map.Epoch)}", full);
        transaction.Put(OsdMapPrefix, "full_latest", (ulong)map.Epoch);

        // The service computes its health checks only when it commits an epoch.
        var checks = OsdHealth.Check(map, MonitorSettings.Unset).Concat(ErasureCodeHealth.Check(map)).ToDictionary();
        var sorted = new SortedDictionary<string, HealthCheck>(checks, StringComparer.Ordinal);
        transaction.Put(HealthPrefix, OsdMapPrefix, WireWriter.Encode(new HealthCheckMap(sorted)));
    }

    private static void PutFsMap(MonitorTransaction transaction, FsMap map)
    {
        // A standby can take any rank only if all file systems have the same features.
        var compat = map.Filesystems.Select(static fs => fs.MdsMap.Compat).Aggregate(MdsCompat.NewFilesystem, MdsCompat.Merge);
        var vacant = map with
        {
            Epoch = Math.Max(1, map.Epoch),
            Compat = compat,
            MdsRoles = ReadOnlyDictionary<ulong, int>.Empty,
            Standbys = ReadOnlyDictionary<ulong, MdsInfo>.Empty,
            StandbyEpochs = ReadOnlyDictionary<ulong, uint>.Empty,
            Filesystems = [.. map.Filesystems.Select(fs => fs with { MdsMap = WithoutDaemons(fs.MdsMap) with { Compat = compat } })],
        };
        PutOnlyVersion(transaction, FsMapPrefix, vacant.Epoch, WireWriter.Encode(vacant));
    }

    private static MdsMap WithoutDaemons(MdsMap map) => map with
    {
        Daemons = ReadOnlyDictionary<ulong, MdsInfo>.Empty,
        Up = ReadOnlyDictionary<int, ulong>.Empty,
        Failed = [.. map.In.Except(map.Damaged)],
        QuiesceDbLeader = 0,
        QuiesceDbMembers = [],
    };

    private static void PutOnlyVersion(MonitorTransaction transaction, string prefix, ulong version, byte[] value) => transaction
        .Put(prefix, version, value)
        .Put(prefix, "first_committed", version)
        .Put(prefix, "last_committed", version);
}
