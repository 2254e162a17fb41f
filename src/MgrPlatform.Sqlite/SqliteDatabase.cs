using Microsoft.Data.Sqlite;

namespace MgrPlatform.Sqlite;

/// <summary>Creates, opens and queries a database that one process has for itself.</summary>
public static class SqliteDatabase
{
    /// <summary>The path of a database that is only in memory.</summary>
    public const string InMemory = ":memory:";

    // Seconds to wait for the database's lock, in case the previous process is still exiting.
    private const int LockTimeout = 2;
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Creates an empty database with mode 0600. SQLite gives its write-ahead log the same mode.</summary>
    /// <exception cref="IOException">The file exists already, or cannot be created.</exception>
    public static void Create(string path) =>
        new FileStream(path, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OwnerOnly })
            .Dispose();

    /// <summary>Opens the database in exclusive locking mode. Nothing is written.</summary>
    /// <param name="check">Runs on the new connection, which is closed if it throws.</param>
    public static SqliteConnection Connect(string path, Action<SqliteConnection>? check = null)
    {
        var connection = new SqliteConnection(
            new SqliteConnectionStringBuilder { DataSource = path, Pooling = false, DefaultTimeout = LockTimeout }.ToString());
        try
        {
            connection.Open();
            connection.Execute("PRAGMA locking_mode=EXCLUSIVE;");
            check?.Invoke(connection);
            return connection;
        }
        catch
        {
            connection.Dispose();
            throw;
        }
    }

    public static SqliteCommand Prepare(this SqliteConnection connection, string text, params ReadOnlySpan<string> parameters)
    {
        var command = connection.CreateCommand();
        command.CommandText = text;
        foreach (var parameter in parameters)
        {
            command.Parameters.Add(new SqliteParameter { ParameterName = parameter });
        }

        return command;
    }

    /// <summary>Sets the parameters, in the order in which they were prepared.</summary>
    public static SqliteCommand With(this SqliteCommand command, params ReadOnlySpan<object> values)
    {
        for (var i = 0; i < values.Length; i++)
        {
            command.Parameters[i].Value = values[i];
        }

        return command;
    }

    public static void Execute(this SqliteConnection connection, string text)
    {
        using var command = connection.Prepare(text);
        using var reader = command.ExecuteReader();
        while (reader.Read() || reader.NextResult())
        {
            // ExecuteNonQuery would ignore every error after the first statement that returns a row, as many pragmas do.
        }
    }

    /// <summary>The first column of the first row; null if there is no row.</summary>
    public static object? Query(this SqliteConnection connection, string text)
    {
        using var command = connection.Prepare(text);
        return command.ExecuteScalar();
    }

    /// <summary>Reads every page, and describes the first fault in the database's structure; null if there is none.</summary>
    public static string? FindDamage(this SqliteConnection connection) =>
        connection.Query("PRAGMA integrity_check(1)") is var result and not "ok" ? $"{result}" : null;
}
