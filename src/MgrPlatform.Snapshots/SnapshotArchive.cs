using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using MgrPlatform.Snapshots.Reports;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Snapshots;

/// <summary>Unpacks a snapshot file within the format's limits, and verifies that it is complete.</summary>
internal sealed class SnapshotArchive : IDisposable
{
    /// <summary>For the tar headers and padding around one entry.</summary>
    private const long HeaderBytes = 64 * 1024;

    /// <summary>No deflate stream expands by a larger factor.</summary>
    private const long MaxCompressionRatio = 1032;

    private const int TarMagicOffset = 257;
    private const string NotASnapshot = "is not a snapshot from 'mgrp snapshot'";

    private readonly Stream _file;
    private readonly string _name;
    private readonly GZipStream _gzip;
    private readonly LimitedStream _unpacked;
    private readonly TarReader _tar;

    private SnapshotArchive(Stream file, string name)
    {
        _file = file;
        _name = name;
        _gzip = new GZipStream(file, CompressionMode.Decompress, leaveOpen: true);
        _unpacked = new LimitedStream(_gzip);
        _tar = new TarReader(_unpacked, leaveOpen: true);
    }

    /// <summary>Returns the manifest and the entries that <paramref name="isWanted"/> selects.</summary>
    /// <param name="file">Must be seekable.</param>
    public static (SnapshotManifest Manifest, Dictionary<string, byte[]> Entries) Read(Stream file, string name, Predicate<string> isWanted)
    {
        using var archive = new SnapshotArchive(file, name);
        archive.CheckSignature();
        try
        {
            var manifest = archive.ReadManifest();
            var entries = archive.ReadEntries(manifest, isWanted);
            archive.CheckEnd();
            return (manifest, entries);
        }
        catch (EndOfStreamException error)
        {
            throw archive.Truncated(error);
        }
        catch (Exception error) when (IsBadArchive(error))
        {
            throw new SnapshotException($"{name} is damaged: it cannot be unpacked; copy it again in binary mode", error);
        }
    }

    public void Dispose()
    {
        _tar.Dispose();
        _unpacked.Dispose();
        _gzip.Dispose();
    }

    public static bool IsBadArchive(Exception error) =>
        error is InvalidDataException or FormatException or OverflowException or ArgumentException or NotSupportedException
            or InvalidOperationException;

    public static bool IsTar(ReadOnlySpan<byte> start) =>
        start.Length > TarMagicOffset && start[(TarMagicOffset - 1)..].StartsWith("\0ustar"u8);

    public static string NameOf(TarEntry entry) => entry.Name.StartsWith("./", StringComparison.Ordinal) ? entry.Name[2..] : entry.Name;

    private static byte[] ContentOf(TarEntry entry)
    {
        var content = new byte[entry.Length];
        entry.DataStream?.ReadExactly(content);
        return content;
    }

    private SnapshotException Truncated(Exception? cause = null) => new($"{_name} is truncated; copy it again", cause);

    private void CheckSignature()
    {
        var buffer = new byte[ReportText.HeadBytes];
        ReadOnlySpan<byte> start = buffer.AsSpan(0, _file.ReadAtLeast(buffer, buffer.Length, throwOnEndOfStream: false));
        _file.Position = 0;
        var problem = start switch
        {
            [0x1f, 0x8b, ..] => null,
            [] => "is empty",
            _ when IsTar(start) => "has been decompressed; compress it again with gzip",
            _ when start.StartsWith("version https://git-lfs"u8) => "is a Git LFS pointer; run 'git lfs pull'",
            [(byte)'B', (byte)'Z', (byte)'h', ..] or [0x28, 0xb5, 0x2f, 0xfd, ..] =>
                "is compressed with bzip2 or zstd; decompress it first",
            _ => ForeignInput.Describe(start, ReportText.HeadOf(ReportText.ToUtf8(buffer.AsMemory(0, start.Length)).Span)),
        };
        if (problem is not null)
        {
            throw new SnapshotException($"{_name} {problem}");
        }
    }

    private TarEntry? NextFile()
    {
        _unpacked.Allow(HeaderBytes);
        var entry = _tar.GetNextEntry();
        while (entry is { EntryType: TarEntryType.Directory or TarEntryType.GlobalExtendedAttributes })
        {
            entry = _tar.GetNextEntry();
        }

        return entry;
    }

    private SnapshotManifest ReadManifest()
    {
        var json = ReportText.ToUtf8(ReadFirstEntry()).Span;
        try
        {
            CheckKindAndFormat(JsonElement.Parse(json));
            var manifest = JsonSerializer.Deserialize(json, SnapshotJson.Default.SnapshotManifest)!;
            if (SnapshotFormat.FindOversized(manifest.Entries) is { } reason)
            {
                throw new SnapshotException($"{_name} is too large: {reason}");
            }

            return manifest.Entries.Values.Sum() <= _file.Length * MaxCompressionRatio ? manifest : throw Truncated();
        }
        catch (JsonException error)
        {
            throw new SnapshotException(
                $"{_name} is damaged: {SnapshotFormat.ManifestEntry} is invalid: {SnapshotFormat.Printable(error.Message)}", error);
        }
    }

    private byte[] ReadFirstEntry()
    {
        TarEntry? first;
        try
        {
            first = NextFile();
        }
        catch (EndOfStreamException error) when (HasTrailer())
        {
            throw new SnapshotException($"{_name} {NotASnapshot}: it is not a tar archive", error);
        }
        catch (Exception error) when (IsBadArchive(error) && _unpacked.Position > 0)
        {
            throw new SnapshotException($"{_name} {NotASnapshot}: it is not a tar archive", error);
        }

        if (first is null || NameOf(first) != SnapshotFormat.ManifestEntry)
        {
            throw new SnapshotException(
                $"{_name} {NotASnapshot}: its first entry is not {SnapshotFormat.ManifestEntry}; unpack a bundle, and pass the folder");
        }

        if (first.Length > SnapshotFormat.MaxManifestBytes)
        {
            throw new SnapshotException($"{_name} is too large: {SnapshotFormat.ManifestEntry} exceeds the limit of 1 MiB");
        }

        _unpacked.Allow(first.Length + HeaderBytes);
        return ContentOf(first);
    }

    /// <summary>These two keys are read first, because a later format may change all others.</summary>
    private void CheckKindAndFormat(JsonElement manifest)
    {
        if (manifest.ValueKind != JsonValueKind.Object || !manifest.TryGetProperty("kind", out var kind)
            || kind.ToString() != SnapshotFormat.Kind)
        {
            throw new SnapshotException($"{_name} {NotASnapshot}: {SnapshotFormat.ManifestEntry} lacks the kind '{SnapshotFormat.Kind}'");
        }

        if (!manifest.TryGetProperty("format", out var format) || format.ValueKind != JsonValueKind.Number
            || !format.TryGetInt32(out var version) || version < 1)
        {
            throw new SnapshotException($"{_name} is damaged: {SnapshotFormat.ManifestEntry} has no valid format number");
        }

        if (version > SnapshotFormat.Version)
        {
            throw new SnapshotException(
                $"{_name} has snapshot format {version}, but this mgrp reads only format {SnapshotFormat.Version}; upgrade mgrp");
        }
    }

    private Dictionary<string, byte[]> ReadEntries(SnapshotManifest manifest, Predicate<string> isWanted)
    {
        var expected = manifest.Entries.ToDictionary();
        Dictionary<string, byte[]> entries = [];
        while (NextFile() is { } entry)
        {
            var name = NameOf(entry);
            if (!expected.Remove(name, out var size) || size != entry.Length)
            {
                throw new SnapshotException(
                    $"{_name} is damaged: {SnapshotFormat.Printable(name)} does not match the list in {SnapshotFormat.ManifestEntry}");
            }

            _unpacked.Allow(size + HeaderBytes);
            if (isWanted(name))
            {
                entries[name] = ContentOf(entry);
            }
            else
            {
                entry.DataStream?.CopyTo(Stream.Null);
            }
        }

        return expected.Count == 0
            ? entries
            : throw new SnapshotException($"{_name} is incomplete: it lacks {SnapshotFormat.Printable(expected.Keys.First())}");
    }

    /// <summary>The gzip checksum is verified only at the end of the stream, and a missing one raises no error.</summary>
    private void CheckEnd()
    {
        _unpacked.Allow(HeaderBytes);
        _unpacked.CopyTo(Stream.Null);
        if (!HasTrailer())
        {
            throw new SnapshotException($"{_name} is truncated or has extra bytes at its end; copy it again");
        }
    }

    /// <summary>A complete gzip file ends with its uncompressed length.</summary>
    private bool HasTrailer()
    {
        Span<byte> length = stackalloc byte[sizeof(uint)];
        if (_file.Length < length.Length)
        {
            return false;
        }

        _file.Position = _file.Length - length.Length;
        _file.ReadExactly(length);
        return new WireReader(length).ReadUInt32() == _unpacked.Position;
    }
}
