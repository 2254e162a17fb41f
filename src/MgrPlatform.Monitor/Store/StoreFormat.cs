using System.Globalization;
using Microsoft.Data.Sqlite;

namespace MgrPlatform.Monitor.Store;

/// <summary>
/// The store's format number, which determines the releases that can read it. The <c>format</c> table has one row. Its schema must
/// never change, because an older release reads it to learn that it must not touch a newer store.
/// </summary>
internal static class StoreFormat
{
    /// <summary>
    /// The highest format that this release supports. Raise it for each change that an older release would misread. Format 1 is
    /// that of the first release, which had no <c>format</c> table.
    /// <c>docs/internals/decisions/0011-store-formats-and-rolling-upgrades.md</c> lists what else such a change needs.
    /// </summary>
    public const long Current = 2;

    private static readonly string Release = $"mgrp {typeof(StoreFormat).Assembly.GetName().Version?.ToString(3)}";

    /// <summary>Checks that this release supports the store's format. Must be called before anything is written.</summary>
    /// <exception cref="MonitorStoreException">The store has the format of a later release.</exception>
    public static void Check(SqliteConnection connection, string path)
    {
        if (Read(connection) is { } found && found.Number > Current)
        {
            throw new MonitorStoreException(string.Create(
                CultureInfo.InvariantCulture,
                $"the store at {path} is in format {found.Number}, written by {found.Release}; this is {Release}, which supports formats "
                + $"up to {Current}. Start this monitor with {found.Release} or a later one; nothing was changed"));
        }
    }

    public static void Mark(SqliteConnection connection, long number = 1)
    {
        var found = Read(connection);
        number = Math.Max(number, found?.Number ?? 1);
        if (found == (number, Release))
        {
            return;
        }

        using var command = connection.CreateCommand();
        command.CommandText =
            "BEGIN; CREATE TABLE IF NOT EXISTS format (number INTEGER NOT NULL, release TEXT NOT NULL); DELETE FROM format; "
            + "INSERT INTO format (number, release) VALUES ($number, $release); COMMIT;";
        command.Parameters.AddWithValue("$number", number);
        command.Parameters.AddWithValue("$release", Release);
        command.ExecuteNonQuery();
    }

    private static (long Number, string Release)? Read(SqliteConnection connection)
    {
        using var command = connection.CreateCommand();
        command.CommandText = "SELECT count(*) FROM sqlite_master WHERE type = 'table' AND name = 'format'";
        if (command.ExecuteScalar() is not > 0L)
        {
            return null;
        }

        command.CommandText = "SELECT number, release FROM format";
        using var reader = command.ExecuteReader();
        return reader.Read() ? (reader.GetInt64(0), reader.GetString(1)) : null;
    }
}
