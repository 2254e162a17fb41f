using System.Text;
using MgrPlatform.Commands;
using MgrPlatform.Sqlite;
using Microsoft.Data.Sqlite;

namespace MgrPlatform.Manager.Sidecar;

/// <summary>
/// A sidecar's keys, in a SQLite database. It keeps no copy of them in memory. A failure of the disk is thrown as a
/// <see cref="CommandException"/>. Not thread-safe.
/// </summary>
internal sealed class LocalStore : IDisposable
{
    /// <summary>As in the monitors, so that a module that works here also works in the manager.</summary>
    public const int MaxValueBytes = 64 * 1024;

    public const string RemedyForDamage =
        "Restore its directory from a backup, or move the directory away to start without any packages, settings and stored data";

    // Without a rowid, the values would be in the search tree, and a search would read each large value that it passes.
    private const string Schema = FreePages.Setting + "CREATE TABLE entries (key TEXT NOT NULL PRIMARY KEY, value BLOB NOT NULL);";

    // FULL syncs the log in each commit. secure_delete overwrites a deleted value, which may be a secret.
    private const string Settings = "PRAGMA journal_mode=WAL; PRAGMA synchronous=FULL; PRAGMA journal_size_limit=8388608; "
        + "PRAGMA secure_delete=ON; PRAGMA temp_store=MEMORY;";

    private readonly string _path;
    private readonly SqliteConnection _connection;
    private readonly SqliteCommand _begin;
    private readonly SqliteCommand _commit;
    private readonly SqliteCommand _put;
    private readonly SqliteCommand _remove;
    private StoreChange[] _postponed = [];

    private LocalStore(string path, Action<SqliteConnection> prepare)
    {
        _path = path;
        _connection = Guard(() => SqliteDatabase.Connect(path, prepare));
        _begin = _connection.Prepare("BEGIN");
        _commit = _connection.Prepare("COMMIT");
        _put = _connection.Prepare(
            "INSERT INTO entries (key, value) VALUES ($key, $value) ON CONFLICT (key) DO UPDATE SET value = excluded.value",
            "$key",
            "$value");
        _remove = _connection.Prepare("DELETE FROM entries WHERE key = $key", "$key");
    }

    public static LocalStore InMemory() => new(SqliteDatabase.InMemory, static connection => connection.Execute(Schema));

    /// <summary>Writes a new database. The caller syncs it, and must delete it after a failure, because it has no journal.</summary>
    public static void Create(string path, IEnumerable<StoreChange> entries)
    {
        SqliteDatabase.Create(path);
        using var store = new LocalStore(path, static created => created.Execute("PRAGMA journal_mode=OFF; " + Schema));
        store.Write(entries);
        store.Guard(() => store._connection.Query("PRAGMA journal_mode=WAL")); // Opening it then needs no free space.
    }

    /// <exception cref="IOException">The database is damaged.</exception>
    public static LocalStore Open(string path) => new(path, connection =>
    {
        // SQLite takes a file of length 0 for a new database.
        if (connection.Query("SELECT 1 FROM sqlite_master WHERE name = 'entries'") is null)
        {
            throw new IOException(DescribeDamage(path, "it has no table of keys"));
        }

        if (connection.FindDamage() is { } damage)
        {
            throw new IOException(DescribeDamage(path, damage));
        }

        connection.Execute(Settings);
    });

    public byte[]? Find(string key) => Guard(() =>
    {
        using var command = _connection.Prepare("SELECT value FROM entries WHERE key = $key", "$key");
        return command.With(key).ExecuteScalar() as byte[];
    });

    /// <summary>The keys that begin with a prefix, without that prefix, in the order of their UTF-8 bytes.</summary>
    public List<string> KeysBelow(string prefix) => Scan("key", prefix, (key, _) => key[prefix.Length..]);

    /// <summary>Converts each entry whose key begins with a prefix, so that the stored bytes are not all in memory at once.</summary>
    /// <param name="convert">Gets the whole key and the value.</param>
    public List<T> Below<T>(string prefix, Func<string, byte[], T> convert) =>
        Scan("key, value", prefix, (key, row) => convert(key, row.GetFieldValue<byte[]>(1)));

    /// <summary>Makes all changes or none, with one sync. They are on disk when this returns.</summary>
    public void Write(params IEnumerable<StoreChange> changes) => Guard(() =>
    {
        var hasRemoved = false;
        _begin.ExecuteNonQuery();
        try
        {
            foreach (var (key, value) in _postponed.Concat(changes))
            {
                (value is null ? _remove.With(key) : _put.With(key, value)).ExecuteNonQuery();
                hasRemoved |= value is null;
            }

            _commit.ExecuteNonQuery();
            _postponed = [];
        }
        catch
        {
            // After some errors, such as a full disk, SQLite has already rolled back.
            if (SQLitePCL.raw.sqlite3_get_autocommit(_connection.Handle) == 0)
            {
                _connection.Execute("ROLLBACK");
            }

            throw;
        }

        if (hasRemoved)
        {
            ReleaseFreePages();
        }

        return true;
    });

    /// <summary>Makes a change now or, if the disk is full, as a part of the next commit that succeeds.</summary>
    public void WriteWhenPossible(StoreChange change)
    {
        try
        {
            Write(change);
        }
        catch (CommandException error) when (error.Errno == Errno.NoSpace)
        {
            _postponed = [.. _postponed, change];
        }
    }

    /// <summary>Until the write-ahead log is copied and emptied, both files have earlier values, which may be secrets.</summary>
    public void EraseOldValues()
    {
        try
        {
            _connection.Execute("PRAGMA wal_checkpoint(TRUNCATE)");
        }
        catch (SqliteException)
        {
            // The log still has every change. The call after the next write tries again.
        }
    }

    public void Dispose()
    {
        _begin.Dispose();
        _commit.Dispose();
        _put.Dispose();
        _remove.Dispose();
        _connection.Dispose();
    }

    private static string DescribeDamage(string path, string damage) =>
        $"{path} is damaged ({damage.ReplaceLineEndings(" ").TrimEnd('.')}). {RemedyForDamage}";

    private List<T> Scan<T>(string columns, string prefix, Func<string, SqliteDataReader, T> convert) => Guard(() =>
    {
        // No UTF-8 text has the byte FF, so that bound is above exactly the keys with the prefix.
        using var command = _connection.Prepare(
            $"SELECT {columns} FROM entries WHERE key >= $prefix AND key < CAST($end AS TEXT) ORDER BY key", "$prefix", "$end");
        byte[] end = [.. Encoding.UTF8.GetBytes(prefix), 0xFF];
        using var reader = command.With(prefix, end).ExecuteReader();
        List<T> found = [];
        while (reader.Read())
        {
            found.Add(convert(Encoding.UTF8.GetString(reader.GetFieldValue<byte[]>(0)), reader)); // GetString would stop at a NUL.
        }

        return found;
    });

    private void ReleaseFreePages()
    {
        try
        {
            new FreePages(_connection).ReleaseSome();
        }
        catch (SqliteException)
        {
            // The changes are stored, so they must not be reported as failed. The next removal tries again.
        }
    }

    private T Guard<T>(Func<T> use)
    {
        try
        {
            return use();
        }
        catch (SqliteException error)
        {
            throw error.SqliteErrorCode switch
            {
                SqliteErrors.DiskFull => new CommandException(
                    Errno.NoSpace, $"cannot write to the sidecar's store {_path}: no space left on device; free some space on that disk"),
                SqliteErrors.Busy => new CommandException(Errno.Busy, $"the sidecar's store {_path} is locked by another process"),
                SqliteErrors.Corrupt or SqliteErrors.NotADatabase =>
                    new CommandException(Errno.InputOutput, DescribeDamage(_path, error.Message)),
                _ => new CommandException(Errno.InputOutput, $"the sidecar's store {_path} failed: {error.Message}"),
            };
        }
    }
}
