using MgrPlatform.Linux;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Monitor.Store;

/// <summary>
/// Syncs SQLite's write-ahead log file with <c>fdatasync</c>. The bundled SQLite uses only <c>fsync</c>, which also writes the
/// modification time and so waits for the file system's journal: 3 ms instead of 0.2 ms for one commit in five.
/// </summary>
internal sealed class CommitLog(string database) : IDisposable
{
    // SQLite must have created the file already. It remains the same file while the database is open.
    private readonly SafeFileHandle _file = File.OpenHandle(
        database + "-wal", FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);

    /// <exception cref="IOException">What was written may be lost.</exception>
    public void Flush() => FileSync.FlushData(_file);

    public void Dispose() => _file.Dispose();
}
