using System.IO.Compression;
using System.IO.Hashing;
using MgrPlatform.Snapshots.Reports;
using SharpCompress.Common;

namespace MgrPlatform.Snapshots.Bundles;

/// <summary>Reads a tar, tar.gz, tar.xz or zip archive in one pass, without writing a file.</summary>
internal static class BundleArchive
{
    private const long MaxUnpackedBytes = 8192 * SnapshotFormat.Mebibyte;

    private const long MaxTrailerBytes = 256 * SnapshotFormat.Mebibyte;
    private const int BufferBytes = 64 * 1024;

    private static ReadOnlySpan<byte> XzMagic => [0xfd, (byte)'7', (byte)'z', (byte)'X', (byte)'Z', 0];

    /// <summary>pixz appends a list of the entries to a tar archive.</summary>
    private static ReadOnlySpan<byte> PixzIndexMagic => [0xa6, 0x4c, 0x32, 0x2e, 0xd6, 0x14, 0xae, 0xdb];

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
        catch (Exception error) when (error is NotSupportedException or NotImplementedException)
        {
            var feature = SnapshotFormat.Printable(error.Message);
            throw new SnapshotException($"{name} has a form that is not supported ({feature}); unpack it, and pass the folder", error);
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
            var tar = new TarScanner(unpacked);
            var first = tar.Next();
            while (first is { Name: "" or "documents/", Length: 0 } && unpacked.Position < BufferBytes)
            {
                first = tar.Next();
            }

            return first?.Name != SnapshotFormat.ManifestEntry;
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
        using (var probe = new XzStreams(file))
        {
            if (!SnapshotArchive.IsTar(ReadBlock(probe)))
            {
                throw new SnapshotException($"{content.Name} is compressed with xz, but is not a tar archive; decompress it first");
            }
        }

        file.Position = 0;
        using var xz = new XzStreams(file);
        using var buffered = new BufferedStream(xz, BufferBytes);
        ReadTar(buffered, content);
    }

    private static void ReadTar(Stream stream, BundleContent content)
    {
        using var unpacked = new LimitedStream(stream);
        var tar = new TarScanner(unpacked);
        while (tar.Next() is { } entry)
        {
            content.CountEntry();
            if (entry.Length > MaxUnpackedBytes - unpacked.Position)
            {
                throw content.TooLarge($"it unpacks to more than {MaxUnpackedBytes / SnapshotFormat.Mebibyte} MiB");
            }

            if (entry.IsFile)
            {
                content.Add(entry.Name, entry.Length, () => unpacked);
            }
            else if (entry.IsLink)
            {
                content.AddUnusable(entry.Name, BundleFolder.IsLink);
            }
        }

        ReadTrailer(unpacked);
    }

    /// <summary>The checksum of gzip or xz is verified only at the end of the stream.</summary>
    private static void ReadTrailer(LimitedStream unpacked)
    {
        unpacked.Allow(MaxTrailerBytes);
        var isInIndex = false;
        while (ReadBlock(unpacked) is { IsEmpty: false } block)
        {
            isInIndex |= block.StartsWith(PixzIndexMagic);
            if (!isInIndex && block.ContainsAnyExcept((byte)0))
            {
                throw new NotSupportedException("it has data after its end marker");
            }
        }
    }

    private static Stream OpenZipEntry(ZipArchiveEntry entry)
    {
        try
        {
            return entry.Open();
        }
        catch (InvalidDataException error)
        {
            throw new NotSupportedException($"{entry.Name} has an unknown header or compression method", error);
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

            // Windows PowerShell writes backslashes.
            var path = entry.FullName.Replace('\\', '/');
            Stream? stream = null;
            byte[]? kept = null;
            try
            {
                // .NET does not verify the checksum.
                kept = content.Add(path, entry.Length, () => stream = OpenZipEntry(entry));
                if (kept is not null && Crc32.HashToUInt32(kept) != entry.Crc32)
                {
                    throw new InvalidDataException("an entry has the wrong checksum");
                }
            }
            catch (Exception error) when (SnapshotArchive.IsBadArchive(error) && BundleLayout.CommandOf(path) is null && kept is null)
            {
                // The entry was opened only to see what it contains. The entries of a zip archive do not depend on each other.
            }
            finally
            {
                stream?.Dispose();
            }
        }
    }
}
