using MgrPlatform.Sqlite;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps.Quorum;
using Microsoft.Data.Sqlite;

namespace MgrPlatform.Monitor.Store;

/// <summary>
/// A store in a SQLite database. The file has mode 0600, because it holds cephx keys.
/// <para>
/// Changes are buffered in memory, where single-key reads find them. <see cref="Sync"/> makes them durable by appending one row to
/// the <c>commits</c> table, which writes one page where updating the entries would write six. After a few hundred commits, one
/// SQLite transaction writes the buffer to the <c>entries</c> table and deletes those rows. Opening the store replays any rows that
/// remain. After a power loss, the changes since the last completed sync are either all present or all absent.
/// </para>
/// </summary>
public sealed class SqliteMonitorStore : IMonitorStore
{
    // The buffer is written to the database above this size. That is a few hundred commits, and writing them takes tens of ms.
    private const long BufferLimit = 1024 * 1024;

    private const int FirstBatchEntries = 4;
    private const int BatchEntries = 256;
    private const long BatchBytes = 1024 * 1024;

    private readonly string _path;
    private readonly SqliteConnection _connection;
    private readonly SqliteCommand _get;
    private readonly SqliteCommand _scan;
    private readonly SqliteCommand _put;
    private readonly SqliteCommand _erase;
    private readonly SqliteCommand _eraseRange;
    private readonly SqliteCommand _addCommit;
    private readonly SqliteCommand _deleteCommits;
    private readonly CommitLog _log;
    private readonly FreePages _freePages;
    private long? _raisedFormat;
    // The write buffer. A null value marks an erased key. Only the latest value of each key is kept, so order does not matter.
    private readonly Dictionary<(string Prefix, string Key), byte[]?> _buffer = [];
    private long _bufferBytes;
    private MonitorTransaction _unsynced = new();
    private SqliteTransaction? _transaction;

    private SqliteMonitorStore(string path)
    {
        _path = path;
        _connection = SqliteDatabase.Connect(path, connection => StoreFormat.Check(connection, path));
        // With synchronous=NORMAL, SQLite does not sync at the end of a commit. Sync() does that itself by flushing the WAL file.
        _connection.Execute(
            FreePages.Setting + "PRAGMA journal_mode=WAL; PRAGMA synchronous=NORMAL; PRAGMA journal_size_limit=67108864;");
        EntriesTable.Prepare(_connection);
        _connection.Execute("CREATE TABLE IF NOT EXISTS commits (number INTEGER PRIMARY KEY, operations BLOB NOT NULL);");
        _get = _connection.Prepare("SELECT value FROM entries WHERE prefix = $prefix AND key = $key", "$prefix", "$key");
        _scan = _connection.Prepare(
            "SELECT key, value FROM entries WHERE prefix = $prefix AND key >= $key AND ($inclusive OR key <> $key) ORDER BY key",
            "$prefix",
            "$key",
            "$inclusive");
        _put = _connection.Prepare(
            "INSERT INTO entries (prefix, key, value) VALUES ($prefix, $key, $value) "
            + "ON CONFLICT (prefix, key) DO UPDATE SET value = excluded.value",
            "$prefix",
            "$key",
            "$value");
        _erase = _connection.Prepare("DELETE FROM entries WHERE prefix = $prefix AND key = $key", "$prefix", "$key");
        _eraseRange = _connection.Prepare(
            "DELETE FROM entries WHERE prefix = $prefix AND key >= $key AND ($end = '' OR key < $end)", "$prefix", "$key", "$end");
        _addCommit = _connection.Prepare("INSERT INTO commits (operations) VALUES ($operations)", "$operations");
        _deleteCommits = _connection.Prepare("DELETE FROM commits");
        StoreFormat.Mark(_connection);
        _log = new CommitLog(path);
        _freePages = new FreePages(_connection);
        ReplayCommits();
        _freePages.Rewrite();
    }

    /// <summary>True if some applied changes are not durable yet.</summary>
    public bool HasUnsynced => !_unsynced.IsEmpty;

    /// <exception cref="MonitorStoreException">
    /// The store does not exist or cannot be opened, for example because another process has locked it.
    /// </exception>
    public static SqliteMonitorStore Open(string path)
    {
        RetiredStore.ThrowIfRetired(path);
        if (File.Exists(path))
        {
            return Guard(path, () => new SqliteMonitorStore(path));
        }

        if (Directory.Exists(path))
        {
            throw new MonitorStoreException(
                $"{path} is a store of Ceph's own monitor; start it with Ceph's ceph-mon, or convert it with 'mgrp mon import'");
        }

        throw new MonitorStoreException(DescribeMissing(path));
    }

    // File.Exists is also false for a file in a directory that this user cannot enter.
    private static string DescribeMissing(string path)
    {
        try
        {
            File.GetAttributes(path);
        }
        catch (UnauthorizedAccessException)
        {
            var user = Environment.UserName;
            var directory = Path.GetDirectoryName(path);
            return $"the user {user} cannot read {path}: permission denied; as root, run 'chown -R {user}: {directory}'";
        }
        catch (IOException)
        {
            // The file does not exist.
        }

        return $"there is no store at {path}; create one with 'mgrp mon mkfs'";
    }

    /// <exception cref="MonitorStoreException">The store already exists or cannot be created.</exception>
    public static SqliteMonitorStore Create(string path)
    {
        try
        {
            SqliteDatabase.Create(path);
        }
        catch (IOException error)
        {
            throw new MonitorStoreException($"cannot create a store at {path}: {error.Message}", error);
        }

        return Guard(path, () => new SqliteMonitorStore(path));
    }

    public byte[]? Get(string prefix, string key) => _buffer.TryGetValue((prefix, key), out var buffered) ? buffered : Guard(_path, () =>
    {
        _get.Parameters[0].Value = prefix;
        _get.Parameters[1].Value = key;
        _get.Transaction = _transaction;
        return _get.ExecuteScalar() as byte[];
    });

    public IEnumerable<KeyValuePair<string, byte[]>> Read(string prefix, string from = "")
    {
        // Read in batches: the caller may write in between, and the whole store may not fit in memory.
        // The first batches are small, because many callers stop after a few entries.
        var after = from;
        var inclusive = true;
        for (var limit = FirstBatchEntries; ; limit = Math.Min(4 * limit, BatchEntries))
        {
            var (entries, isLast) = ReadBatch(prefix, after, inclusive, limit);
            foreach (var entry in entries)
            {
                yield return entry;
            }

            if (isLast)
            {
                yield break;
            }

            after = entries[^1].Key;
            inclusive = false;
        }
    }

    public IReadOnlyList<string> Prefixes() => Guard(_path, () =>
    {
        WriteBuffer();
        using var command = _connection.CreateCommand();
        command.Transaction = _transaction;
        command.CommandText = "SELECT DISTINCT prefix FROM entries ORDER BY prefix";
        using var reader = command.ExecuteReader();
        List<string> prefixes = [];
        while (reader.Read())
        {
            prefixes.Add(reader.GetString(0));
        }

        return prefixes;
    });

    public void Apply(MonitorTransaction transaction) => Guard(_path, () =>
    {
        foreach (var operation in transaction.Operations)
        {
            Buffer(operation);
        }

        _unsynced.Append(transaction.Operations);
        if (_bufferBytes > BufferLimit)
        {
            WriteBuffer();
        }

        return true;
    });

    public void Sync() => Guard(_path, () =>
    {
        if (_unsynced.IsEmpty)
        {
            return true;
        }

        var hasOpenTransaction = _transaction is not null;
        if (hasOpenTransaction)
        {
            CommitBuffer();
        }
        else
        {
            Run(_addCommit, _unsynced.Encode());
        }

        if (_raisedFormat is { } format)
        {
            StoreFormat.Mark(_connection, format);
            _raisedFormat = null;
        }

        _log.Flush();
        _unsynced = new MonitorTransaction();
        if (hasOpenTransaction)
        {
            _freePages.ReleaseSome();
        }

        return true;
    });

    /// <summary>Checks the database for corruption. This reads every page, which is too slow for a running monitor.</summary>
    /// <exception cref="MonitorStoreException">The database is damaged.</exception>
    public void CheckIntegrity()
    {
        if (Guard(_path, _connection.FindDamage) is { } result)
        {
            throw new MonitorStoreException($"the store is damaged: {result}");
        }
    }

    public void RaiseFormat(long number) => _raisedFormat = number;

    public long Size() => new[] { _path, _path + "-wal" }.Where(File.Exists).Sum(static path => new FileInfo(path).Length);

    public void Dispose()
    {
        _transaction?.Dispose();
        _get.Dispose();
        _scan.Dispose();
        _put.Dispose();
        _erase.Dispose();
        _eraseRange.Dispose();
        _addCommit.Dispose();
        _deleteCommits.Dispose();
        _log.Dispose();
        _connection.Dispose();
    }

    private static T Guard<T>(string path, Func<T> use)
    {
        try
        {
            return use();
        }
        catch (SqliteException error) when (error.SqliteErrorCode == SqliteErrors.Busy)
        {
            throw new MonitorStoreException($"the store at {path} is locked by another process; is this monitor already running?", error);
        }
        catch (Exception error) when (error is SqliteException or IOException or WireFormatException)
        {
            throw new MonitorStoreException($"the store at {path} failed: {error.Message}", error);
        }
    }

    private (List<KeyValuePair<string, byte[]>> Entries, bool IsLast) ReadBatch(
        string prefix, string after, bool inclusive, int limit) => Guard(_path, () =>
    {
        WriteBuffer();
        _scan.Parameters[0].Value = prefix;
        _scan.Parameters[1].Value = after;
        _scan.Parameters[2].Value = inclusive;
        _scan.Transaction = _transaction;
        using var reader = _scan.ExecuteReader();
        List<KeyValuePair<string, byte[]>> entries = [];
        long bytes = 0;
        while (entries.Count < limit && bytes < BatchBytes && reader.Read())
        {
            entries.Add(new(reader.GetString(0), (byte[])reader.GetValue(1)));
            bytes += entries[^1].Value.Length;
        }

        return (entries, entries.Count < limit && bytes < BatchBytes);
    });

    private void Buffer(StoreOperation operation)
    {
        switch (operation.Kind)
        {
            case StoreOperationKind.Put:
                _buffer[(operation.Prefix, operation.Key)] = operation.Value;
                break;
            case StoreOperationKind.Erase:
                _buffer[(operation.Prefix, operation.Key)] = null;
                break;
            case StoreOperationKind.EraseRange:
                // The buffer does not show which stored keys are in the range, so the erase must run in the database.
                WriteBuffer();
                _transaction ??= _connection.BeginTransaction();
                Run(_eraseRange, operation.Prefix, operation.Key, operation.EndKey);
                return;
            case StoreOperationKind.Compact:
                return; // SQLite reuses free pages automatically.
            default:
                throw new MonitorStoreException($"unknown store operation {operation.Kind}");
        }

        _bufferBytes += operation.Key.Length + operation.Value.Length;
    }

    /// <summary>Moves the buffer into the open SQLite transaction. The changes are not durable until that transaction commits.</summary>
    private void WriteBuffer()
    {
        if (_buffer.Count == 0)
        {
            return;
        }

        _transaction ??= _connection.BeginTransaction();
        foreach (var ((prefix, key), value) in _buffer)
        {
            if (value is null)
            {
                Run(_erase, prefix, key);
            }
            else
            {
                Run(_put, prefix, key, value);
            }
        }

        _buffer.Clear();
        _bufferBytes = 0;
    }

    /// <summary>
    /// Commits all applied changes to the <c>entries</c> table, and atomically deletes the <c>commits</c> rows that this makes
    /// redundant.
    /// </summary>
    private void CommitBuffer()
    {
        WriteBuffer();
        _transaction ??= _connection.BeginTransaction();
        Run(_deleteCommits);
        _transaction.Commit();
        _transaction.Dispose();
        _transaction = null;
    }

    /// <summary>
    /// Replays the <c>commits</c> rows that the previous process synced but had not yet written to the <c>entries</c> table.
    /// </summary>
    private void ReplayCommits()
    {
        List<MonitorTransaction> commits = [];
        using (var command = _connection.CreateCommand())
        {
            command.CommandText = "SELECT operations FROM commits ORDER BY number";
            using var reader = command.ExecuteReader();
            while (reader.Read())
            {
                commits.Add(MonitorTransaction.Decode((byte[])reader.GetValue(0)));
            }
        }

        foreach (var operation in commits.SelectMany(static commit => commit.Operations))
        {
            Buffer(operation);
        }

        if (commits.Count > 0)
        {
            CommitBuffer();
            _log.Flush();
        }
    }

    private void Run(SqliteCommand command, params ReadOnlySpan<object> values)
    {
        command.Transaction = _transaction;
        command.With(values).ExecuteNonQuery();
    }
}
