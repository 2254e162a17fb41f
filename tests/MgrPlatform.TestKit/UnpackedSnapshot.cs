using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using System.Text.Json.Nodes;

namespace MgrPlatform.TestKit;

/// <summary>The raw entries of a snapshot file, read without the product's reader, to be searched or changed.</summary>
public sealed class UnpackedSnapshot
{
    public OrderedDictionary<string, byte[]> Entries { get; } = [];

    public static UnpackedSnapshot Read(string path) => Read(File.ReadAllBytes(path));

    public static UnpackedSnapshot Read(byte[] file)
    {
        var snapshot = new UnpackedSnapshot();
        using var tar = new TarReader(new GZipStream(new MemoryStream(file), CompressionMode.Decompress));
        while (tar.GetNextEntry() is { } entry)
        {
            var content = new byte[entry.Length];
            entry.DataStream?.ReadExactly(content);
            snapshot.Entries[entry.Name] = content;
        }

        return snapshot;
    }

    public JsonNode Document(string name) => JsonNode.Parse(Entries[$"documents/{name}.json"])!;

    /// <summary>Describes each entry that contains the text, in any case.</summary>
    public IEnumerable<string> EntriesWith(string text) => Entries
        .Where(entry => Encoding.Latin1.GetString(entry.Value).Contains(text, StringComparison.OrdinalIgnoreCase))
        .Select(entry => $"{entry.Key} contains {text}");

    public IEnumerable<string> EntriesWith(byte[] bytes) => Entries
        .Where(entry => entry.Value.AsSpan().IndexOf(bytes) >= 0)
        .Select(entry => $"{entry.Key} contains 0x{Convert.ToHexString(bytes)}");

    /// <summary>Packs the entries again, with other tar headers than the product writes.</summary>
    public byte[] Pack()
    {
        using var file = new MemoryStream();
        using (var tar = new TarWriter(new GZipStream(file, CompressionLevel.Fastest, leaveOpen: true), TarEntryFormat.Pax))
        {
            foreach (var (name, content) in Entries)
            {
                tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, name) { DataStream = new MemoryStream(content) });
            }
        }

        return file.ToArray();
    }
}
