using MgrPlatform.Linux;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Monitor.Store;

/// <summary>
/// SQLite's write-ahead log, as the file that it is: what SQLite has written there is brought to the disk with <c>fdatasync</c>. The SQLite
/// that .NET programs bring along knows only <c>fsync</c>, which also waits for the time of the last change, and with it for the file
/// system's own journal: 3 ms instead of 0.2 for one commit in five.
/// </summary>
internal sealed class CommitLog(string database) : IDisposable
{
    // Opened when SQLite has made it; it stays the same file as long as the database is open.
    private readonly SafeFileHandle _file = File.OpenHandle(
        database + "-wal", FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);

    /// <exception cref="IOException">What was written may be lost.</exception>
    public void Flush() => FileSync.FlushData(_file);

    public void Dispose() => _file.Dispose();
}
