using MgrPlatform.Monitor.Store;
using Microsoft.Win32.SafeHandles;

namespace MgrPlatform.Monitor.Migration;

/// <summary>
/// Copies the store of a running monitor without taking a lock, so the monitor is not delayed.
/// <para>
/// SQLite changes the database file only by copying pages from the write-ahead log (WAL), and it writes a new WAL header before it
/// overwrites any of those pages. The database is copied first, and then the WAL. If the header is the same before and after both
/// copies, the copied WAL contains every page that changed meanwhile, and the copy is consistent.
/// </para>
/// </summary>
internal static class LiveStoreCopy
{
    private const string WalSuffix = "-wal";
    private const int WalHeaderSize = 32;
    private const int ChunkSize = 1024 * 1024;
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    /// <exception cref="MonitorStoreException">Every attempt until the timeout was invalidated by a new WAL header.</exception>
    public static void Run(string store, string copy, TimeProvider time)
    {
        var start = time.GetTimestamp();
        while (!TryCopy(store, copy))
        {
            if (time.GetElapsedTime(start) > Timeout)
            {
                throw new MonitorStoreException(
                    $"{store} changes faster than it can be copied; try again when the cluster is quieter, or stop this monitor first");
            }
        }
    }

    private static bool TryCopy(string store, string copy)
    {
        var before = ReadGeneration(store);
        Update(store, copy);
        try
        {
            Update(store + WalSuffix, copy + WalSuffix);
        }
        catch (FileNotFoundException)
        {
            File.Delete(copy + WalSuffix);
        }

        return ReadGeneration(store) == before;
    }

    /// <summary>
    /// Returns the WAL's header. Without a WAL, returns the database's modification time, which changes if the monitor starts and
    /// stops.
    /// </summary>
    private static string ReadGeneration(string store)
    {
        try
        {
            using var log = OpenShared(store + WalSuffix);
            var header = new byte[WalHeaderSize];
            if (RandomAccess.Read(log, header, 0) == header.Length)
            {
                return Convert.ToHexString(header);
            }
        }
        catch (FileNotFoundException)
        {
            // A missing WAL is treated like an empty one.
        }

        return $"{File.GetLastWriteTimeUtc(store).Ticks}";
    }

    /// <summary>Writes only the chunks that differ, so that a second attempt runs at the speed of the page cache.</summary>
    private static void Update(string from, string to)
    {
        using var source = OpenShared(from);
        using var target = File.OpenHandle(to, FileMode.OpenOrCreate, FileAccess.ReadWrite);
        var wanted = new byte[ChunkSize];
        var present = new byte[ChunkSize];
        var offset = 0L;
        while (RandomAccess.Read(source, wanted, offset) is var length and > 0)
        {
            var chunk = wanted.AsSpan(0, length);
            var presentLength = RandomAccess.Read(target, present.AsSpan(0, length), offset);
            if (!chunk.SequenceEqual(present.AsSpan(0, presentLength)))
            {
                RandomAccess.Write(target, chunk, offset);
            }

            offset += length;
        }

        RandomAccess.SetLength(target, offset);
    }

    private static SafeFileHandle OpenShared(string path) =>
        File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
}
