namespace MgrPlatform.Monitor.Store;

/// <summary>
/// Retires a store that was converted from ceph-mon to mgrp or back. The store is renamed, and a text file takes its name. Neither
/// ceph-mon nor any release of mgrp can open that file or create a store over it.
/// </summary>
internal static class RetiredStore
{
    private const string Suffix = ".retired";
    private const string Note = """
        This monitor store is retired. Its data is in store.db.retired, and it was converted to:
        {0}

        Once the new monitors have formed a quorum, starting a monitor on the old store would take the
        cluster back in time and can destroy it. To go back, convert the new store instead, with
        'mgrp mon export' or 'mgrp mon import'.

        Only if no new monitor has ever started: delete the new stores and this file, and rename
        store.db.retired (and store.db.retired-wal, if it exists) back.

        """;

    /// <exception cref="MonitorStoreException">The store is retired.</exception>
    public static void ThrowIfRetired(string path)
    {
        if (Path.Exists(path + Suffix))
        {
            throw new MonitorStoreException(
                $"the store at {path} was converted for other monitors and is out of date; read the note in that file");
        }
    }

    /// <param name="sync">Makes the renames in a directory durable.</param>
    public static void Retire(string path, string successor, Action<string> sync)
    {
        Directory.Move(path, path + Suffix); // Directory.Move also renames regular files.
        if (File.Exists(path + "-wal"))
        {
            File.Move(path + "-wal", path + Suffix + "-wal");
        }

        File.WriteAllText(path, Note.Replace("{0}", Path.GetFullPath(successor), StringComparison.Ordinal));
        sync(Path.GetDirectoryName(Path.GetFullPath(path))!);
    }
}
