using MgrPlatform.Consensus.Store;
using MgrPlatform.Linux;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Migration;

/// <summary>Identifies the cluster of a store, and how recent its state is.</summary>
/// <param name="LastChange">
/// The last committed Paxos version. Among a cluster's stores, the one with the highest has every change.
/// </param>
public sealed record StoreSummary(Guid Fsid, IReadOnlyList<string> Monitors, ulong LastChange);

/// <summary>
/// Converts the store of a stopped monitor between ceph-mon and mgrp. The result appears only after it has been verified and the
/// source has been retired, so there is never a partial store, and never two stores that could both be started.
/// </summary>
/// <remarks>All methods throw <see cref="MonitorStoreException"/> or <see cref="IOException"/> with a message for the operator.</remarks>
public sealed class MonitorMigration(CephPrograms programs, MigrationProgress progress, TimeProvider time)
{
    public MigrationReport Report { get; } = new();

    /// <summary>Fills <see cref="Report"/> for a stopped ceph-mon, and changes nothing.</summary>
    public StoreSummary CheckImport(MonitorDirectory from)
    {
        using var work = WorkDirectory.Inside(Path.GetTempPath());
        using var store = Lock(from, StoreKind.Ceph);
        var source = Read(store, work);
        ImportRules.CheckStore(source, Report);
        if (Report.Obstacles.Count == 0)
        {
            // Only a conversion reads every epoch and rebuilds the pruned ones. The result is deleted with the work directory.
            CreateMgrpStore(work, source, ReadKeyring(from));
        }

        return Summarize(source);
    }

    public StoreSummary Import(MonitorDirectory from, MonitorDirectory to)
    {
        using var store = Lock(from, StoreKind.Ceph);
        using var work = WorkDirectory.InsideEmpty(to.Path);
        var keyring = ReadKeyring(from);
        var source = Read(store, work);
        ImportRules.CheckStore(source, Report);
        Report.ThrowIfRefused();
        var finished = CreateMgrpStore(work, source, keyring);
        return Finish(store, source, work, finished, to);
    }

    public StoreSummary Export(MonitorDirectory from, MonitorDirectory to)
    {
        using var store = Lock(from, StoreKind.Mgrp);
        using var work = WorkDirectory.InsideEmpty(to.Path);
        var keyring = ReadKeyring(from);
        var version = programs.FindMonitorVersion();
        var source = Read(store, work);
        ExportRules.Repair(source, version, UTime.From(time.GetUtcNow()));
        ExportRules.Check(source, version, Report);
        Report.ThrowIfRefused();

        progress.Step($"Converting the store for ceph-mon {version}");
        var monMap = NextMonMap(source);
        var finished = CreateCephStore(work, monMap, keyring);
        var trace = work.NewPath();
        using (var file = File.Create(trace))
        {
            new StoreConversion(source, new StoreWriter(batch => file.Write(batch.Encode())), progress, Report).Run(monMap);
        }

        programs.Run("ceph-monstore-tool", [finished.Path, "replay-trace", trace]);
        File.Delete(trace);

        progress.Step("Verifying the result");
        using (var result = SqliteMonitorStore.Create(work.NewPath()))
        {
            new CephStoreReader(programs, finished.Store, progress).Load(result, Report);
            new StoreVerification(source, new StoreContents(result, StoreKind.Ceph), progress).Run();
        }

        return Finish(store, source, work, finished, to);
    }

    /// <summary>Retires another monitor's old store, unless it has changes that the converted store lacks.</summary>
    public void Retire(MonitorDirectory old, MonitorDirectory replacement)
    {
        using var oldStore = StoppedStore.Lock(old);
        using var newStore = StoppedStore.Lock(replacement);
        if (oldStore.Kind == newStore.Kind)
        {
            throw new MonitorStoreException($"{replacement.Path} is not a converted store: it is of the same kind as {old.Path}");
        }

        using var work = WorkDirectory.Inside(replacement.Path);
        var before = oldStore.ReadIdentity(work, programs, progress);
        var after = newStore.ReadIdentity(work, programs, progress);
        if (before.MonMap.Fsid != after.MonMap.Fsid)
        {
            throw new MonitorStoreException(
                $"{old.Path} belongs to cluster {before.MonMap.Fsid}, but {replacement.Path} to {after.MonMap.Fsid}");
        }

        var converted = after.Store.GetNumber(StoreKeys.Monitor, StoreLayout.ConvertedFrom);
        if (before.LastChange > converted)
        {
            throw new MonitorStoreException(
                $"{old.Path} has changes up to {before.LastChange}, but {replacement.Path} was converted from a store that ends at "
                + $"{converted}. Start no monitor: delete the converted stores, and convert {old.Path} instead");
        }

        oldStore.Retire(replacement.Path);
    }

    private static StoppedStore Lock(MonitorDirectory directory, StoreKind kind)
    {
        var store = StoppedStore.Lock(directory);
        if (store.Kind == kind)
        {
            return store;
        }

        store.Dispose();
        var owner = store.Kind == StoreKind.Ceph ? "ceph-mon" : "an mgrp monitor";
        throw new MonitorStoreException($"{directory.Path} already holds a store of {owner}");
    }

    private static string ReadKeyring(MonitorDirectory directory) => MonitorMkfs.MonitorsKey(File.ReadAllText(directory.Keyring));

    private static MonitorDirectory NewDirectory(WorkDirectory work) =>
        new(Directory.CreateDirectory(work.NewPath(), WorkDirectory.OwnerOnly).FullName);

    private static StoreSummary Summarize(StoreContents source) => new(source.MonMap.Fsid, source.MonMap.Ranks, source.LastChange);

    private static StoreSummary Finish(
        StoppedStore store, StoreContents source, WorkDirectory work, MonitorDirectory finished, MonitorDirectory to)
    {
        foreach (var path in Directory.EnumerateFileSystemEntries(finished.Path, "*", SearchOption.AllDirectories))
        {
            FileSync.Flush(path);
        }

        // A monitor usually runs as the user 'ceph', and could not open files that belong to root.
        if (Environment.IsPrivilegedProcess)
        {
            var owner = $"--reference={Path.GetFullPath(store.Directory.Keyring)}";
            new CephPrograms(null).Run("chown", ["-R", owner, Path.GetFullPath(to.Path)]);
        }

        var summary = Summarize(source);
        store.Retire(to.Path);
        work.Publish(finished.Path);
        return summary;
    }

    private MonMap NextMonMap(StoreContents source) => StoreConversion.NextMonMap(source, UTime.From(time.GetUtcNow()));

    private StoreContents Read(StoppedStore store, WorkDirectory work)
    {
        progress.Step($"Reading {store.Directory.Path}");
        var source = store.Read(work, programs, progress, Report);
        source.RequireCluster();
        source.CommitAcceptedChange();
        return source;
    }

    private MonitorDirectory CreateMgrpStore(WorkDirectory work, StoreContents source, string keyring)
    {
        progress.Step("Converting the store");
        var finished = NewDirectory(work);
        MonitorMkfs.WriteSecret(finished.Keyring, keyring);
        using (var target = SqliteMonitorStore.Create(finished.Store))
        {
            target.RaiseFormat(StoreFormat.Current);
            new StoreConversion(source, StoreWriter.To(target), progress, Report).Run(NextMonMap(source));
        }

        progress.Step("Verifying the result");
        using (var result = SqliteMonitorStore.Open(finished.Store))
        {
            new StoreVerification(source, new StoreContents(result, StoreKind.Mgrp), progress).Run();
        }

        return finished;
    }

    private MonitorDirectory CreateCephStore(WorkDirectory work, MonMap map, string keyring)
    {
        var mapFile = work.NewPath();
        var keyringFile = work.NewPath();
        File.WriteAllBytes(mapFile, WireWriter.Encode(map));
        MonitorMkfs.WriteSecret(keyringFile, keyring);
        var directory = NewDirectory(work);
        programs.Run("ceph-mon", [
            "--mkfs", "--id", map.Ranks[0], "--mon-data", directory.Path, "--monmap", mapFile, "--keyring", keyringFile,
            "--log-file", "/dev/null", "--run-dir", Path.GetDirectoryName(mapFile)!,
        ]);
        return Directory.Exists(directory.Store)
            ? directory
            : throw new MonitorStoreException("the program 'ceph-mon' is mgrp itself; name the directory of Ceph's own with --ceph-bin");
    }
}
