using System.Globalization;
using MgrPlatform.Linux;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Primitives;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Monitor.Migration;

/// <summary>
/// The store of a stopped ceph-mon or mgrp monitor, locked so that the monitor cannot start. It is read only through a copy,
/// because opening a store writes to it.
/// </summary>
internal sealed class StoppedStore : IDisposable
{
    private const string WalSuffix = "-wal";

    private readonly SafeFileHandle _lock;
    private SqliteMonitorStore? _copy;

    private StoppedStore(MonitorDirectory directory, StoreKind kind, SafeFileHandle locked)
    {
        Directory = directory;
        Kind = kind;
        _lock = locked;
    }

    public MonitorDirectory Directory { get; }

    public StoreKind Kind { get; }

    /// <exception cref="MonitorStoreException">There is no store, or it is in use or retired.</exception>
    public static StoppedStore Lock(MonitorDirectory directory)
    {
        RetiredStore.ThrowIfRetired(directory.Store);
        var kind = System.IO.Directory.Exists(directory.Store) ? StoreKind.Ceph : StoreKind.Mgrp;
        var lockFile = kind == StoreKind.Ceph ? Path.Combine(directory.Store, "LOCK") : directory.Store;
        if (!File.Exists(lockFile))
        {
            throw new MonitorStoreException($"{directory.Path} is not a monitor's data directory: {lockFile} does not exist");
        }

        var handle = File.OpenHandle(lockFile, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        if (!FileLock.TryLock(handle))
        {
            handle.Dispose();
            throw new MonitorStoreException($"the store in {directory.Path} is in use; stop the monitor first");
        }

        return new StoppedStore(directory, kind, handle);
    }

    /// <summary>Reads the whole store. The result is valid until this object is disposed.</summary>
    public StoreContents Read(WorkDirectory work, CephPrograms programs, MigrationProgress progress, MigrationReport report) =>
        ReadCopy(work, programs, progress, (reader, copy) => reader.Load(copy, report));

    /// <summary>Reads at least the monmap and the Paxos counters.</summary>
    public StoreContents ReadIdentity(WorkDirectory work, CephPrograms programs, MigrationProgress progress) =>
        ReadCopy(work, programs, progress, static (reader, copy) => reader.LoadIdentity(copy));

    /// <summary>Renames the store and puts a note in its place, so that no monitor starts on it.</summary>
    public void Retire(string successor) => RetiredStore.Retire(Directory.Store, successor, FileSync.Flush);

    public void Dispose()
    {
        _copy?.Dispose();
        _lock.Dispose();
    }

    private StoreContents ReadCopy(
        WorkDirectory work, CephPrograms programs, MigrationProgress progress, Action<CephStoreReader, IMonitorStore> load)
    {
        var path = work.NewPath();
        if (Kind == StoreKind.Mgrp)
        {
            File.Copy(Directory.Store, path);
            if (File.Exists(Directory.Store + WalSuffix))
            {
                File.Copy(Directory.Store + WalSuffix, path + WalSuffix);
            }

            _copy = OpenCopy(path);
            return new StoreContents(_copy, Kind);
        }

        CheckCephFiles();
        var rocksDb = System.IO.Directory.CreateDirectory(work.NewPath());
        foreach (var file in System.IO.Directory.GetFiles(Directory.Store))
        {
            File.Copy(file, Path.Combine(rocksDb.FullName, Path.GetFileName(file)));
        }

        _copy = SqliteMonitorStore.Create(path);
        load(new CephStoreReader(programs, rocksDb.FullName, progress), _copy);
        rocksDb.Delete(recursive: true);
        return new StoreContents(_copy, Kind);
    }

    private SqliteMonitorStore OpenCopy(string path)
    {
        try
        {
            return SqliteMonitorStore.Open(path);
        }
        catch (MonitorStoreException error)
        {
            // Name the original store in the error, because the operator does not know the temporary copy.
            throw new MonitorStoreException(error.Message.Replace(path, Directory.Store, StringComparison.Ordinal), error);
        }
    }

    // This runs before the store is read, because an unknown release may use a RocksDB that the installed tool cannot open.
    private void CheckCephFiles()
    {
        var report = new MigrationReport();
        if (byte.TryParse(ReadSetting("min_mon_release"), CultureInfo.InvariantCulture, out var release))
        {
            ImportRules.CheckRelease((Release)release, "min_mon_release", report);
        }

        report.RefuseIf(ReadSetting("kv_backend") != "rocksdb", ImportRules.BackendReason);
        report.ThrowIfRefused();
    }

    private string ReadSetting(string name)
    {
        var path = Path.Combine(Directory.Path, name);
        return File.Exists(path) ? File.ReadAllText(path).Trim() : "";
    }
}
