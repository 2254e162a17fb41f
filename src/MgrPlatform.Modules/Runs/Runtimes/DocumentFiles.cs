using System.Collections.Concurrent;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Basics;

namespace MgrPlatform.Modules.Runs.Runtimes;

/// <summary>
/// Hands large documents to children as files in memory: one file per version, however many modules read it. A file stays for a while after
/// it was last handed out, because a child may have received its path and not opened it yet.
/// </summary>
/// <param name="diskFolder">For the files that do not fit in memory. A container's /dev/shm has only 64 MiB by default.</param>
internal sealed class DocumentFiles(string folder, string diskFolder, TimeProvider time) : IDisposable
{
    private const int MaxNameLength = 64;
    private const int FileBufferSize = 64 * 1024;
    private const int Large = 16 * 1024 * 1024;
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(60);

    // For large files.
    private static readonly TimeSpan ShortGrace = TimeSpan.FromSeconds(10);
    private readonly Lock _lock = new();
    private readonly Dictionary<(string Name, long Version), DocumentFile> _files = [];
    private readonly ConcurrentDictionary<string, long> _sizesOnDisk = new(StringComparer.Ordinal);
    private long _lastFile;

    public string Folder => folder;

    public string PathOf(Document document) => PathOf(document, document.IsStreamed || document.Json.Length >= Large ? ShortGrace : Grace);

    /// <summary>Deletes the files whose time is up. The host's loop calls it, so that the last file does not stay forever.</summary>
    public void RemoveOld()
    {
        lock (_lock)
        {
            foreach (var (key, file) in _files)
            {
                if (file.IsWritten && time.GetElapsedTime(file.HandedOut) > file.Grace)
                {
                    _files.Remove(key);
                    StateFolder.RemoveLeftover(file.Path.Value);
                }
            }
        }
    }

    private string PathOf(Document document, TimeSpan grace)
    {
        DocumentFile file;
        lock (_lock)
        {
            RemoveOld();
            if (!_files.TryGetValue((document.Name, document.Version), out file!))
            {
                var name = NewFileName(document);
                file = new DocumentFile(new Lazy<string>(() => Write(document.Name, name, document.WriteTo)), grace);
                _files[(document.Name, document.Version)] = file;
            }

            file.HandedOut = time.GetTimestamp();
        }

        try
        {
            var written = file.Path.Value; // Outside the lock: a large one takes a while.
            lock (_lock)
            {
                file.HandedOut = time.GetTimestamp();
                file.IsWritten = true;
            }

            return written;
        }
        catch
        {
            lock (_lock)
            {
                _files.Remove((document.Name, document.Version)); // There may be room the next time.
            }

            throw;
        }
    }

    public void Dispose() => Directory.Delete(folder, recursive: true);

    /// <summary>Writes a file in memory, or on disk if it does not fit. The caller removes it.</summary>
    /// <param name="kind">Files of one kind have similar sizes.</param>
    /// <param name="write">May be called twice.</param>
    /// <returns>Its path.</returns>
    public string Write(string kind, string fileName, Action<Stream> write)
    {
        if (!_sizesOnDisk.TryGetValue(kind, out var lastSize) || lastSize < new DriveInfo(folder).AvailableFreeSpace)
        {
            try
            {
                return WriteFile(Path.Combine(folder, fileName), write);
            }
            catch (IOException error) when (Posix.IsDiskFull(error))
            {
                // It goes to disk.
            }
        }

        var path = WriteFile(Path.Combine(PrivateFolder.Ensure(diskFolder), fileName), write);
        _sizesOnDisk[kind] = new FileInfo(path).Length;
        return path;
    }

    private static string WriteFile(string path, Action<Stream> write)
    {
        try
        {
            using var file = File.Create(path, FileBufferSize);
            write(file);
            return path;
        }
        catch
        {
            File.Delete(path); // Nothing else would remove the partial file from the memory file system.
            throw;
        }
    }

    /// <summary>
    /// Names come from the backend, but "device &lt;id&gt;" contains a disk's self-reported ID. The number distinguishes names that would
    /// otherwise collide.
    /// </summary>
    private string NewFileName(Document document)
    {
        var name = string.Concat(document.Name.Take(MaxNameLength).Select(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '-' ? c : '_'));
        return $"{name}.{document.Version}.{++_lastFile}.json";
    }

    private sealed class DocumentFile(Lazy<string> path, TimeSpan grace)
    {
        public TimeSpan Grace { get; } = grace;

        public Lazy<string> Path { get; } = path;

        public long HandedOut { get; set; }

        public bool IsWritten { get; set; }
    }
}
