using System.Formats.Tar;
using System.IO.Compression;
using MgrPlatform.Monitor.Mkfs;
using MgrPlatform.Monitor.Store;

namespace MgrPlatform.Monitor.Migration;

/// <summary>
/// Reads and writes backup files. A backup is a gzipped tar archive of a monitor's data directory, so an archive of a stopped
/// monitor that was made with <c>tar</c> can be restored too. It has no format number apart from that of the store inside.
/// </summary>
internal static class BackupArchive
{
    private const string StoreName = "store.db";
    private const string KeyringName = "keyring";
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private static readonly string[] Names = [KeyringName, StoreName, StoreName + "-wal"];

    public static void Write(MonitorDirectory directory, string path, DateTimeOffset now)
    {
        using var file = CreatePrivate(path);
        using var gzip = new GZipStream(file, CompressionLevel.Fastest);
        using var archive = new TarWriter(gzip);
        foreach (var name in (string[])[KeyringName, StoreName])
        {
            using var content = File.OpenRead(Path.Combine(directory.Path, name));
            var entry = new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = content, Mode = OwnerOnly, ModificationTime = now };
            archive.WriteEntry(entry);
        }
    }

    /// <returns>When the store was copied or last written.</returns>
    /// <exception cref="MonitorStoreException">The file is not an intact backup.</exception>
    public static DateTimeOffset Extract(string path, MonitorDirectory directory)
    {
        try
        {
            using var file = File.OpenRead(path);
            using var gzip = new GZipStream(file, CompressionMode.Decompress);
            var times = ExtractFiles(gzip, directory);
            gzip.CopyTo(Stream.Null); // Read to the end, so that the gzip checksum is verified.
            return times.TryGetValue(StoreName, out var written) && times.ContainsKey(KeyringName)
                ? written
                : throw new InvalidDataException($"it lacks the file {StoreName} or {KeyringName}");
        }
        catch (Exception error) when (error is InvalidDataException or EndOfStreamException or FormatException or OverflowException)
        {
            throw new MonitorStoreException(
                $"{path} is not a backup of an mgrp monitor (a .tar.gz file), or is damaged: {error.Message}", error);
        }
    }

    private static Dictionary<string, DateTimeOffset> ExtractFiles(Stream stream, MonitorDirectory directory)
    {
        var times = new Dictionary<string, DateTimeOffset>();
        using var archive = new TarReader(stream, leaveOpen: true);
        while (archive.GetNextEntry() is { } entry)
        {
            var name = Path.GetFileName(entry.Name);
            if (entry.EntryType is not (TarEntryType.RegularFile or TarEntryType.V7RegularFile) || !Names.Contains(name))
            {
                continue;
            }

            if (!times.TryAdd(name, entry.ModificationTime))
            {
                throw new InvalidDataException($"it has more than one {name}");
            }

            if (entry.Length > new DriveInfo(directory.Path).AvailableFreeSpace)
            {
                throw new IOException($"there is no space for the {entry.Length} bytes of {name}");
            }

            using var target = CreatePrivate(Path.Combine(directory.Path, name));
            entry.DataStream?.CopyTo(target);
            if (target.Length != entry.Length)
            {
                throw new InvalidDataException($"it ends in the middle of {name}");
            }
        }

        return times;
    }

    private static FileStream CreatePrivate(string path) =>
        new(path, new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, UnixCreateMode = OwnerOnly });
}
