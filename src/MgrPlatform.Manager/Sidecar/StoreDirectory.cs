using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>
/// Checks, creates and migrates the directory of a sidecar's store. <c>format.json</c> has the format and the cluster's fsid. Format 2 has
/// the keys in <c>store.db</c>, and format 1 in <see cref="EntryFiles"/>.
/// <para>
/// A migration writes the database under another name, and then replaces <c>format.json</c>. Before that, the old files are the store,
/// and an earlier release may still change them. After it, any start finishes the migration: it renames the database and deletes them.
/// </para>
/// </summary>
internal sealed class StoreDirectory(string directory, Guid fsid)
{
    private const int Format = 2;
    private const string LogSuffix = "-wal";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _header = Path.Combine(directory, "format.json");
    private readonly string _database = Path.Combine(directory, "store.db");
    private readonly string _newDatabase = Path.Combine(directory, "store.db.new");

    /// <exception cref="IOException">The store is damaged, is newer, belongs to another cluster, or is open to other users.</exception>
    /// <exception cref="CommandException">The disk is full or has failed.</exception>
    public LocalStore Open()
    {
        Directory.CreateDirectory(directory, OwnerOnly | UnixFileMode.UserExecute);
        RefuseOtherWriters(directory);
        Array.ForEach(Directory.GetFiles(directory), RefuseOtherWriters);
        var entries = EntryFiles.List(directory);
        var format = File.Exists(_header) ? ReadFormat() : (int?)null;
        if (format == 1 && File.Exists(_database))
        {
            throw new IOException(
                $"{_header} has format 1, but {_database} belongs to format 2; to use the database, delete format.json and the "
                + "*.entry files, or to use those files, delete store.db");
        }

        if (format != Format)
        {
            if (!File.Exists(_database))
            {
                WriteNewDatabase(entries);
            }

            WriteHeader();
        }

        if (!File.Exists(_database))
        {
            if (!File.Exists(_newDatabase))
            {
                throw new IOException($"{_database} is missing. {LocalStore.RemedyForDamage}");
            }

            FileSync.Flush(directory); // A process that was killed may not have synced the header's rename.
            File.Move(_newDatabase, _database);
        }

        FileSync.Flush(directory);
        var store = LocalStore.Open(_database);
        try
        {
            Array.ForEach(entries, File.Delete);
            return store;
        }
        catch
        {
            store.Dispose();
            throw;
        }
    }

    private static void RefuseOtherWriters(string path)
    {
        if (FolderTrust.FindOtherWriter(path) is { } writer)
        {
            throw new IOException(
                $"{writer}, who could have changed the sidecar's modes, packages and API keys; use another --dir, "
                + "or, if you trust the store's content, use 'chown' and 'chmod' so that only the sidecar's user can write it");
        }
    }

    private T ReadHeader<T>(Func<JsonElement, T> decode) => EntryFiles.ReadJson(_header, decode, static file =>
        $"{file} is damaged; restore it from a backup, or delete it if you are sure that the store belongs to this cluster");

    private int ReadFormat()
    {
        var format = ReadHeader(static json => json.GetProperty("format").GetInt32());
        if (format is not (1 or Format))
        {
            throw new IOException($"{directory} has format {format}, but this mgrp reads formats up to {Format}; upgrade mgrp");
        }

        var owner = ReadHeader(static json => json.GetProperty("fsid").GetGuid());
        return owner == fsid ? format : throw new IOException($"{directory} belongs to cluster {owner}, not to {fsid}; use another --dir");
    }

    private void WriteNewDatabase(string[] entries)
    {
        DeleteNewDatabase();
        File.Delete(_database + LogSuffix); // SQLite would apply the log of a deleted database to the new one.
        try
        {
            // In the order of the keys, a listing reads neighboring pages.
            LocalStore.Create(_newDatabase, entries.Select(EntryFiles.Read).OrderBy(static entry => entry.Key, StringComparer.Ordinal));
            FileSync.Flush(_newDatabase);
            FileSync.Flush(directory);
        }
        catch
        {
            DeleteNewDatabase(); // It may have taken the last free space.
            throw;
        }
    }

    private void DeleteNewDatabase() => Array.ForEach(Directory.GetFiles(directory, Path.GetFileName(_newDatabase) + "*"), File.Delete);

    private void WriteHeader()
    {
        var pending = Path.Combine(directory, "pending");
        File.Delete(pending); // An existing file would keep its owner and mode.
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OwnerOnly };
        var content = new JsonObject { ["format"] = Format, ["fsid"] = fsid };
        try
        {
            using var stream = new FileStream(pending, options);
            stream.Write(JsonBytes.Write(json => content.WriteTo(json), endsLine: true).Span);
            stream.Flush(flushToDisk: true);
        }
        catch (IOException)
        {
            DeleteNewDatabase();
            throw;
        }

        File.Move(pending, _header, overwrite: true);
        FileSync.Flush(Path.GetDirectoryName(directory)!); // The directory may be new.
    }
}
