using System.Globalization;
using Microsoft.Data.Sqlite;

namespace MgrPlatform.Sqlite;

/// <summary>
/// Returns unused pages to the file system. SQLite keeps the pages of deleted rows for later writes. After a large trim they can be
/// most of the file, and a monitor's health check would keep reporting the store as too big.
/// </summary>
public sealed class FreePages(SqliteConnection connection)
{
    // Less free space than this is not worth returning, because new writes soon reuse it.
    private const long MinFreeBytes = 16 * 1024 * 1024;

    // About twice the pages that are written between two calls. Freeing them takes a few milliseconds.
    private const int PagesPerCall = 512;
    private const int Incremental = 2;

    /// <summary>
    /// Must run before the first table is created. A store from the first release gets this setting when <see cref="Rewrite"/>
    /// rewrites it.
    /// </summary>
    public const string Setting = "PRAGMA auto_vacuum=INCREMENTAL;";

    /// <summary>Rewrites a store that cannot shrink incrementally. Runs at startup, when no client is waiting.</summary>
    public void Rewrite()
    {
        if (!HasManyFreePages() || ReadPragma("auto_vacuum") == Incremental)
        {
            return;
        }

        try
        {
            connection.Execute("VACUUM");
        }
        catch (SqliteException error) when (error.SqliteErrorCode == SqliteErrors.DiskFull)
        {
            // Rewriting needs free space equal to the data in use. The store is unchanged and still valid.
        }
    }

    /// <summary>Truncates the file by a limited number of pages if much of it is free. Must be called outside a transaction.</summary>
    public void ReleaseSome()
    {
        if (!HasManyFreePages())
        {
            return;
        }

        using var command = connection.CreateCommand();
        command.CommandText = string.Create(CultureInfo.InvariantCulture, $"PRAGMA incremental_vacuum({PagesPerCall})");
        using var reader = command.ExecuteReader();
        while (reader.Read())
        {
            // Each step of the statement frees one page.
        }
    }

    private bool HasManyFreePages()
    {
        var free = ReadPragma("freelist_count");
        return free * ReadPragma("page_size") > MinFreeBytes && free * 4 > ReadPragma("page_count");
    }

    private long ReadPragma(string pragma) => connection.Query("PRAGMA " + pragma) as long? ?? 0;
}
