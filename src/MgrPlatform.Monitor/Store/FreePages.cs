using System.Globalization;
using Microsoft.Data.Sqlite;

namespace MgrPlatform.Monitor.Store;

/// <summary>
/// Gives the disk back what a store has no more use for. SQLite keeps the pages of what was deleted for what will be written; after a bad
/// day that can be most of the file, and health would go on complaining about its size.
/// </summary>
internal sealed class FreePages(SqliteConnection connection)
{
    // Less is soon written to again.
    private const long WorthBytes = 16 * 1024 * 1024;
    private const int DiskFull = 13; // SQLITE_FULL

    // Two pages for each one that was written since the last time: a few milliseconds.
    private const int PagesAtOnce = 512;
    private const int Incremental = 2;

    /// <summary>Must be set before the first table is created. A store of the first release adopts it when it is rewritten.</summary>
    public const string Setting = "PRAGMA auto_vacuum=INCREMENTAL;";

    /// <summary>Rewrites a store that cannot shrink incrementally. Runs at startup, when no client is waiting.</summary>
    public void Rewrite()
    {
        if (!AreMany() || Number("auto_vacuum") == Incremental)
        {
            return;
        }

        try
        {
            using var command = connection.CreateCommand();
            command.CommandText = "VACUUM";
            command.ExecuteNonQuery();
        }
        catch (SqliteException error) when (error.SqliteErrorCode == DiskFull)
        {
            // Rewriting needs free space equal to the data in use. The store is unchanged and still valid.
        }
    }

    /// <summary>Outside of a transaction, now and then: some of the free pages, if there are many.</summary>
    public void GiveBackSome()
    {
        if (!AreMany())
        {
            return;
        }

        using var command = connection.CreateCommand();
        command.CommandText = string.Create(CultureInfo.InvariantCulture, $"PRAGMA incremental_vacuum({PagesAtOnce})");
        using var reader = command.ExecuteReader();
        while (reader.Read())
        {
            // Each step frees a page.
        }
    }

    private bool AreMany() =>
        Number("freelist_count") is var free && free * Number("page_size") > WorthBytes && free * 4 > Number("page_count");

    private long Number(string pragma)
    {
        using var command = connection.CreateCommand();
        command.CommandText = "PRAGMA " + pragma;
        return command.ExecuteScalar() as long? ?? 0;
    }
}
