using System.Formats.Tar;
using System.IO.Compression;
using System.Runtime.InteropServices;
using System.Text.Json;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Snapshots;

/// <summary>Writes a snapshot as a gzip-compressed ustar archive.</summary>
public static class SnapshotWriter
{
    /// <summary>With these features, every structure is written in the version in which it was read.</summary>
    private const Features AllVersions = Features.Tentacle;

    /// <param name="output">Stays open.</param>
    /// <param name="documents">What <c>get(name)</c> returns to a module, by name.</param>
    /// <exception cref="SnapshotException">The snapshot exceeds a limit of the format. Nothing was written.</exception>
    public static void Write(Stream output, ClusterSnapshot snapshot, IEnumerable<KeyValuePair<string, ReadOnlyMemory<byte>>> documents)
    {
        var entries = new OrderedDictionary<string, ReadOnlyMemory<byte>>
        {
            [SnapshotFormat.OsdMapEntry] = Encode(snapshot.OsdMap),
            [SnapshotFormat.PgMapEntry] = Encode(snapshot.PgMap),
            [SnapshotFormat.FsMapEntry] = Encode(snapshot.FsMap),
            [SnapshotFormat.MonMapEntry] = Encode(snapshot.MonMap),
            [SnapshotFormat.MetadataEntry] = JsonSerializer.SerializeToUtf8Bytes(snapshot.Metadata, SnapshotJson.Default.DaemonMetadata),
            [SnapshotFormat.OptionsEntry] = JsonSerializer.SerializeToUtf8Bytes(snapshot.Options, SnapshotJson.Default.OptionList),
        };
        if (snapshot.Replies is { } replies)
        {
            var entry = new RepliesEntry(snapshot.RepliesFormat, replies, snapshot.RecordedDocuments);
            entries.Add(SnapshotFormat.RepliesEntry, entry.Serialize());
        }

        foreach (var (name, json) in documents)
        {
            entries.Add($"{SnapshotFormat.DocumentFolder}{name}.json", json);
        }

        var sizes = entries.ToDictionary(static entry => entry.Key, static entry => (long)entry.Value.Length);
        if (SnapshotFormat.FindOversized(sizes) is { } reason)
        {
            throw new SnapshotException($"the snapshot is too large: {reason}");
        }

        var manifest = JsonSerializer.SerializeToUtf8Bytes(ManifestOf(snapshot, sizes), SnapshotJson.Default.SnapshotManifest);
        entries.Insert(0, SnapshotFormat.ManifestEntry, manifest);

        using var gzip = new GZipStream(output, CompressionLevel.Optimal, leaveOpen: true);
        using var tar = new TarWriter(gzip, TarEntryFormat.Ustar, leaveOpen: true);
        var modified = snapshot.Created < DateTimeOffset.UnixEpoch ? DateTimeOffset.UnixEpoch : snapshot.Created;
        foreach (var (name, bytes) in entries)
        {
            using var content = Open(bytes);
            tar.WriteEntry(new UstarTarEntry(TarEntryType.RegularFile, name) { DataStream = content, ModificationTime = modified });
        }
    }

    private static SnapshotManifest ManifestOf(ClusterSnapshot snapshot, Dictionary<string, long> sizes) => new(
        SnapshotFormat.Kind,
        SnapshotFormat.Version,
        snapshot.Created,
        snapshot.CephVersion,
        snapshot.OsdMap.Client.Fsid,
        snapshot.OsdMap.Epoch,
        snapshot.IsAnonymized,
        snapshot.Modules,
        snapshot.Omissions,
        sizes,
        snapshot.IsFromReport);

    private static ReadOnlyMemory<byte> Encode<T>(T value)
        where T : IWireType<T>
    {
        var writer = new WireWriter(AllVersions);
        writer.Write(value);
        return writer.WrittenMemory;
    }

    private static MemoryStream Open(ReadOnlyMemory<byte> bytes) => MemoryMarshal.TryGetArray(bytes, out var segment)
        ? new MemoryStream(segment.Array!, segment.Offset, segment.Count, writable: false)
        : new MemoryStream(bytes.ToArray(), writable: false);
}
