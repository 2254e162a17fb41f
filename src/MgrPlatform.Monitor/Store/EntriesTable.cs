using MgrPlatform.Sqlite;
using Microsoft.Data.Sqlite;

namespace MgrPlatform.Monitor.Store;

/// <summary>
/// The table that holds a store's values. Earlier releases declared it <c>WITHOUT ROWID</c>, which puts the values into the search
/// tree: SQLite then reads every value that a search passes, and an OSD map can be several megabytes. The same SQL statements work
/// on both layouts, so the layout is not part of the store's format.
/// </summary>
internal static class EntriesTable
{
    private const string Columns = "(prefix TEXT NOT NULL, key TEXT NOT NULL, value BLOB NOT NULL, PRIMARY KEY (prefix, key))";

    /// <summary>Creates the table, or copies one of the old layout in a single transaction.</summary>
    public static void Prepare(SqliteConnection connection)
    {
        using var command = connection.CreateCommand();
        command.CommandText = "CREATE TABLE IF NOT EXISTS entries " + Columns;
        command.ExecuteNonQuery();
        command.CommandText = "SELECT sql LIKE '%WITHOUT ROWID%' FROM sqlite_master WHERE type = 'table' AND name = 'entries'";
        if (command.ExecuteScalar() is not 1L)
        {
            return;
        }

        try
        {
            using var transaction = connection.BeginTransaction();
            command.Transaction = transaction;
            command.CommandText = "CREATE TABLE copied " + Columns + "; INSERT INTO copied SELECT prefix, key, value FROM entries; "
                + "DROP TABLE entries; ALTER TABLE copied RENAME TO entries";
            command.ExecuteNonQuery();
            transaction.Commit();
        }
        catch (SqliteException error) when (error.SqliteErrorCode == SqliteErrors.DiskFull)
        {
            // The old layout is only slower. The next start tries again.
        }
    }
}
