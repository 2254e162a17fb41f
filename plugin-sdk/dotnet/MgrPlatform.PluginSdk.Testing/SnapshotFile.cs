using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using MgrPlatform.PluginSdk.Hosting;

namespace MgrPlatform.PluginSdk.Testing;

/// <summary>The documents and daemon metadata in a file that <c>mgrp snapshot</c> wrote.</summary>
internal sealed class SnapshotFile
{
    private const int Format = 1;
    private const long MiB = 1024 * 1024;
    private const string DocumentFolder = "documents/";

    private readonly Dictionary<string, byte[]> _documents = new(StringComparer.Ordinal);
    private byte[]? _metadata;

    private SnapshotFile(JsonElement description) => Description = description;

    /// <summary>The content of snapshot.json.</summary>
    public JsonElement Description { get; }

    public string? CephVersion => Replies.Text(Description, "ceph_version");

    public string Release => CephVersion?.Split('.')[0] switch
    {
        "16" => "pacific",
        "17" => "quincy",
        "18" => "reef",
        "19" => "squid",
        "20" => "tentacle",
        _ => "unknown",
    };

    /// <summary>Each daemon's metadata as JSON text, by <c>osd.0</c>.</summary>
    public IEnumerable<KeyValuePair<string, string>> Metadata => _metadata is null
        ? []
        : JsonElement.Parse(_metadata).EnumerateObject().Select(static one => KeyValuePair.Create(one.Name, one.Value.GetRawText()));

    /// <exception cref="InvalidDataException">The file is foreign, damaged, too large or of a newer format.</exception>
    public static SnapshotFile Load(string path)
    {
        using var file = File.OpenRead(path);
        RefuseKnownMistakes(file, path);
        using var content = new GZipStream(file, CompressionMode.Decompress);
        using var archive = new TarReader(content);
        var snapshot = new SnapshotFile(ReadDescription(archive, path));
        try
        {
            snapshot.ReadEntries(archive);

            // The checksum is verified only at the end of the compressed data.
            content.ReadAtLeast(new byte[MiB], (int)MiB, throwOnEndOfStream: false);
            return snapshot;
        }
        catch (Exception error) when (IsBadData(error))
        {
            throw new InvalidDataException($"the snapshot {path} is truncated or damaged: {error.Message}", error);
        }
    }

    /// <summary>Large documents stay bytes until a module reads them.</summary>
    public string? FindDocument(string name) => _documents.TryGetValue(name, out var bytes) ? Encoding.UTF8.GetString(bytes) : null;

    /// <summary>Git, a browser or a ticket system may deliver something else in a snapshot's place.</summary>
    private static void RefuseKnownMistakes(FileStream file, string path)
    {
        if (!file.CanSeek)
        {
            return;
        }

        Span<byte> start = stackalloc byte[32];
        start = start[..RandomAccess.Read(file.SafeFileHandle, start, fileOffset: 0)];
        var problem = start switch
        {
            _ when start.StartsWith("version https://git-lfs"u8) => "is a Git LFS pointer; run 'git lfs pull'",
            _ when start.StartsWith("snapshot.json\0"u8) => "has been decompressed; compress it again with gzip",
            [(byte)'P', (byte)'K', 3, 4, ..] => "is a zip archive; extract the snapshot from it first",
            _ => null,
        };
        if (problem is not null)
        {
            throw new InvalidDataException($"{path} {problem}");
        }
    }

    private static JsonElement ReadDescription(TarReader archive, string path)
    {
        JsonElement description = default;
        try
        {
            if (archive.GetNextEntry() is { Name: "snapshot.json" } first)
            {
                description = JsonElement.Parse(Read(first, MiB));
            }
        }
        catch (Exception error) when (IsBadData(error))
        {
            // Reported below.
        }

        if (Replies.Text(description, "kind") != "mgrp-snapshot" || Replies.Integer(description, "format") < 1)
        {
            throw new InvalidDataException($"{path} is not a snapshot; create one with 'mgrp snapshot'");
        }

        return Replies.Integer(description, "format") is > Format and var format
            ? throw new InvalidDataException($"the snapshot {path} has format {format}, but this SDK reads format {Format}; upgrade mgrp")
            : description;
    }

    private static bool IsBadData(Exception error) =>
        error is InvalidDataException or EndOfStreamException or JsonException or FormatException or OverflowException
            or NotSupportedException or InvalidOperationException;

    private static byte[] Read(TarEntry entry, long limit)
    {
        RequireSize(entry, limit);
        var bytes = new byte[entry.Length];
        entry.DataStream?.ReadExactly(bytes);
        return bytes;
    }

    private static void RequireSize(TarEntry entry, long limit)
    {
        if (entry.Length > limit)
        {
            throw new InvalidDataException($"{entry.Name} has {entry.Length} bytes, which exceeds the limit of {limit}");
        }
    }

    private void ReadEntries(TarReader archive)
    {
        var missing = Replies.Pairs(Description, "entries").Select(static entry => entry.Key).ToHashSet(StringComparer.Ordinal);
        var remaining = 2048 * MiB;
        while (archive.GetNextEntry() is { } entry)
        {
            RequireSize(entry, Math.Min(remaining, 512 * MiB));
            remaining -= entry.Length + 512; // With its header, so that the number of entries is bounded too.
            missing.Remove(entry.Name);
            if (entry.Name.StartsWith(DocumentFolder, StringComparison.Ordinal) && entry.Name.EndsWith(".json", StringComparison.Ordinal))
            {
                _documents[entry.Name[DocumentFolder.Length..^".json".Length]] = Read(entry, 256 * MiB);
            }
            else if (entry.Name == "metadata.json")
            {
                _metadata = Read(entry, 256 * MiB);
            }
        }

        if (missing.Count > 0)
        {
            throw new InvalidDataException($"{missing.First()} is missing");
        }
    }
}
