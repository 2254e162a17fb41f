namespace MgrPlatform.Sqlite;

/// <summary>Values of <c>SqliteException.SqliteErrorCode</c>.</summary>
public static class SqliteErrors
{
    public const int Busy = 5; // SQLITE_BUSY
    public const int Corrupt = 11; // SQLITE_CORRUPT
    public const int DiskFull = 13; // SQLITE_FULL
    public const int NotADatabase = 26; // SQLITE_NOTADB
}
