using System.Formats.Tar;
using System.IO.Compression;
using System.IO.Hashing;
using MgrPlatform.Snapshots.Reports;
using SharpCompress.Common;
using XZStream = SharpCompress.Compressors.Xz.XZStream;

namespace MgrPlatform.Snapshots.Bundles;

/// <summary>Reads a tar, tar.gz, tar.xz or zip archive in one pass, without writing a file.</summary>
internal static class BundleArchive
{
    private const long MaxUnpackedBytes = 8192 * SnapshotFormat.Mebibyte;

    /// <summary>For the headers of one entry, or the padding at the end.</summary>
    private const int HeaderBytes = 1024 * 1024;

    private const int BufferBytes = 64 * 1024;

    private static ReadOnlySpan<byte> XzMagic => [0xfd, (byte)'7', (byte)'z', (byte)'X', (byte)'Z', 0];

    /// <summary>Returns null and rewinds the file if it is a snapshot or no archive.</summary>
    public static BundleContent? TryRead(Stream file, string name)
    {
        var start = ReadBlock(file);
        file.Position = 0;
        var content = new BundleContent(name);
        try
        {
            if (start.StartsWith("PK\x03\x04"u8))
            {
                ReadZip(file, content);
            }
            else if (start.StartsWith(XzMagic))
            {
                ReadXz(file, content);
            }
            else if (IsTarButNoSnapshot(file))
            {
                using var gzip = ReportText.OpenGzip(file);
                ReadTar(gzip ?? file, content);
            }
            else
            {
                return null;
            }

            return content;
        }
        catch (EndOfStreamException error)
        {
            throw new SnapshotException($"{name} is truncated; copy it again", error);
        }
        catch (Exception error) when (SnapshotArchive.IsBadArchive(error) || error is SharpCompressException or IndexOutOfRangeException)
        {
            throw new SnapshotException($"{name} is damaged or truncated: it cannot be unpacked; copy it again in binary mode", error);
        }
    }

    private static ReadOnlySpan<byte> ReadBlock(Stream stream)
    {
        var block = new byte[512];
        return block.AsSpan(0, stream.ReadAtLeast(block, block.Length, throwOnEndOfStream: false));
    }

    private static bool IsTarButNoSnapshot(Stream file)
    {
        try
        {
            using (var probe = ReportText.OpenGzip(file))
            {
                if (!SnapshotArchive.IsTar(ReadBlock(probe ?? file)))
                {
                    return false;
                }
            }

            file.Position = 0;
            using var gzip = ReportText.OpenGzip(file);
            using var unpacked = new LimitedStream(gzip ?? file);
            using var tar = new TarReader(unpacked, leaveOpen: true);
            unpacked.Allow(HeaderBytes);
            var first = tar.GetNextEntry();
            while (first is { EntryType: TarEntryType.GlobalExtendedAttributes } or { Name: "./" or "./documents/" or "documents/" })
            {
                first = tar.GetNextEntry();
            }

            return first is null || SnapshotArchive.NameOf(first) != SnapshotFormat.ManifestEntry;
        }
        finally
        {
            file.Position = 0;
        }
    }

    private static void ReadXz(Stream file, BundleContent content)
    {
        // Unpacking is slow, so a download that was cut off is found by its missing footer.
        file.Position = Math.Max(0, file.Length - 512);
        if (!ReadBlock(file).TrimEnd((byte)0).EndsWith("YZ"u8))
        {
            throw new EndOfStreamException();
        }

        file.Position = 0;
        using (var probe = new XZStream(file))
        {
            if (!SnapshotArchive.IsTar(ReadBlock(probe)))
            {
                throw new SnapshotException($"{content.Name} is compressed with xz, but is not a tar archive; decompress it first");
            }
        }

        file.Position = 0;
        using var xz = new XZStream(file);
        using var buffered = new BufferedStream(xz, BufferBytes);
        ReadTar(buffered, content);
    }

    private static void ReadTar(Stream stream, BundleContent content)
    {
        using var unpacked = new LimitedStream(stream);
        using var tar = new TarReader(unpacked, leaveOpen: true);
        unpacked.Allow(HeaderBytes);
        while (tar.GetNextEntry() is { } entry)
        {
            content.CountEntry();
            if (entry.Length > MaxUnpackedBytes - unpacked.Position)
            {
                throw content.TooLarge($"it unpacks to more than {MaxUnpackedBytes / SnapshotFormat.Mebibyte} MiB");
            }

            unpacked.Allow(entry.Length + HeaderBytes);
            if (entry.EntryType is TarEntryType.RegularFile or TarEntryType.V7RegularFile)
            {
                content.Add(SnapshotArchive.NameOf(entry), entry.Length, () => entry.DataStream!);
            }
            else if (entry.EntryType is TarEntryType.SymbolicLink or TarEntryType.HardLink)
            {
                content.AddUnusable(SnapshotArchive.NameOf(entry), BundleFolder.IsLink);
            }
        }

        // The checksum of gzip or xz is verified only at the end of the stream.
        unpacked.Allow(HeaderBytes);
        while (ReadBlock(unpacked) is { IsEmpty: false } padding)
        {
            if (padding.ContainsAnyExcept((byte)0))
            {
                throw new InvalidDataException("the archive has data after its last entry");
            }
        }
    }

    private static void ReadZip(Stream file, BundleContent content)
    {
        using var zip = new ZipArchive(file, ZipArchiveMode.Read, leaveOpen: true);
        foreach (var entry in zip.Entries)
        {
            content.CountEntry();
            if (entry.IsEncrypted)
            {
                throw new SnapshotException($"{content.Name} is encrypted; extract it, and use the folder");
            }

            Stream? stream = null;
            try
            {
                // Windows PowerShell writes backslashes, and .NET does not verify the checksum.
                var kept = content.Add(entry.FullName.Replace('\\', '/'), entry.Length, () => stream = entry.Open());
                if (kept is not null && Crc32.HashToUInt32(kept) != entry.Crc32)
                {
                    throw new InvalidDataException("an entry has the wrong checksum");
                }
            }
            finally
            {
                stream?.Dispose();
            }
        }
    }
}
