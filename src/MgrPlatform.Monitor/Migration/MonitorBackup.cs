using MgrPlatform.Consensus.Store;
using MgrPlatform.Linux;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Migration;

/// <summary>Backs up an mgrp monitor, running or stopped, and restores it as the only monitor of its cluster.</summary>
/// <remarks>All methods throw <see cref="MonitorStoreException"/> or <see cref="IOException"/> with a message for the operator.</remarks>
public sealed class MonitorBackup(MigrationProgress progress, TimeProvider time)
{
    // The cluster kept issuing global IDs after the backup, and nothing records how many. A restore therefore skips more IDs than
    // the monitors can have issued. The part that grows with the backup's age also keeps a second restore of the same backup from
    // reusing the IDs of the first.
    private const ulong GlobalIdsSkipped = 1_000_000_000;
    private const ulong GlobalIdsSkippedPerSecond = 100_000;

    public StoreSummary Create(MonitorDirectory directory, string file)
    {
        RetiredStore.ThrowIfRetired(directory.Store);
        if (!File.Exists(directory.Store))
        {
            throw new MonitorStoreException($"{directory.Path} is not the data directory of an mgrp monitor");
        }

        var parent = Path.GetDirectoryName(Path.GetFullPath(file))!;
        if (Path.Exists(file) || !Directory.Exists(parent))
        {
            throw new MonitorStoreException($"cannot create {file}: name a new file in an existing directory");
        }

        using var work = WorkDirectory.Inside(parent);
        var copy = new MonitorDirectory(Directory.CreateDirectory(work.NewPath()).FullName);
        progress.Step($"Copying {directory.Path}");
        File.Copy(directory.Keyring, copy.Keyring);
        LiveStoreCopy.Run(directory.Store, copy.Store, time);
        var summary = Verify(copy);

        progress.Step($"Writing {file}");
        var archive = work.NewPath();
        BackupArchive.Write(copy, archive, time.GetUtcNow());
        FileSync.Flush(archive);
        File.Move(archive, file);
        FileSync.Flush(parent);
        return summary;
    }

    /// <param name="name">The only monitor that remains in the monmap. Separately restored monitors would have diverging stores.</param>
    public StoreSummary Restore(string file, MonitorDirectory directory, string name)
    {
        using var work = WorkDirectory.InsideEmpty(directory.Path);
        var copy = new MonitorDirectory(Directory.CreateDirectory(work.NewPath()).FullName);
        progress.Step($"Reading {file}");
        var written = BackupArchive.Extract(file, copy);
        MonitorMkfs.MonitorsKey(File.ReadAllText(copy.Keyring));
        var summary = Verify(copy);

        var now = time.GetUtcNow();
        using (var store = SqliteMonitorStore.Open(copy.Store))
        {
            SkipGlobalIds(store, now - written);
        }

        using (var monitor = StoppedMonitor.Open(copy))
        {
            File.Delete(monitor.Keep([name], UTime.From(now)));
        }

        FileSync.Flush(copy.Store);
        FileSync.Flush(copy.Keyring);
        work.Publish(copy.Path);
        return summary;
    }

    // The change is written as a Paxos version, so that a monitor that catches up from the Paxos log gets it too.
    private static void SkipGlobalIds(SqliteMonitorStore store, TimeSpan age)
    {
        var contents = new StoreContents(store, StoreKind.Mgrp);
        contents.CommitAcceptedChange();
        var skipped = GlobalIdsSkipped + (GlobalIdsSkippedPerSecond * (ulong)Math.Max(0, age.TotalSeconds));
        var change = new MonitorTransaction()
            .Put(StoreLayout.Auth, AuthDatabase.MaxGlobalIdKey, contents.Auth.MaxGlobalId + skipped)
            .Put(StoreLayout.Auth, StoreKeys.LastCommitted, contents.Last(StoreLayout.Auth) + 1);
        var version = contents.Last(StoreKeys.Paxos) + 1;
        var value = change.Encode();
        store.Apply(change.Put(StoreKeys.Paxos, version, value).Put(StoreKeys.Paxos, StoreKeys.LastCommitted, version));
        store.Sync();
    }

    /// <summary>Verifies the copy. Opening and closing it also merges its write-ahead log into it.</summary>
    private StoreSummary Verify(MonitorDirectory copy)
    {
        progress.Step("Verifying the store");
        using var store = SqliteMonitorStore.Open(copy.Store);
        store.CheckIntegrity();
        var contents = new StoreContents(store, StoreKind.Mgrp);
        new StoreVerification(contents, contents, progress).Run();
        return new StoreSummary(contents.MonMap.Fsid, contents.MonMap.Ranks, contents.LastChange);
    }
}
