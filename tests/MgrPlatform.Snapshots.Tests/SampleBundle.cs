using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.TestKit;
using SharpCompress.Compressors.Xz;

namespace MgrPlatform.Snapshots.Tests;

/// <summary>An editable copy of a stored bundle, which tests/assets/snapshots/README.md describes.</summary>
internal sealed class SampleBundle
{
    public const string Folder = "sosreport/sos_commands/ceph_mon/";
    public const string Report = Folder + "ceph_report";
    public const string PgDump = Folder + "json_output/ceph_pg_dump_--format_json-pretty";
    public const string Options = Folder + "json_output/ceph_config_dump_--format_json-pretty";

    public SampleBundle(string release = "20.2")
    {
        Path = RepositoryFolder.File($"tests/assets/snapshots/bundle-{release}.tar.xz");
        using var file = File.OpenRead(Path);
        using var tar = new TarReader(new XZStream(file));
        while (tar.GetNextEntry(copyData: true) is { } entry)
        {
            if (entry.DataStream is { } content)
            {
                using var reader = new StreamReader(content, leaveOpen: true);
                Files[entry.Name] = reader.ReadToEnd();
            }
        }
    }

    public string Path { get; }

    public Dictionary<string, string> Files { get; set; } = [];

    public static ClusterSnapshot Read(byte[] archive) => SnapshotReader.Read(new MemoryStream(archive), "bundle");

    public static string Refusal(byte[] archive) => Assert.Throws<SnapshotException>(() => Read(archive)).Message;

    public ClusterSnapshot Read() => Read(Pack("tar"));

    public JsonNode Json(string file)
    {
        var reader = new Utf8JsonReader(Encoding.UTF8.GetBytes(Files[file][Files[file].IndexOfAny(['{', '['])..]));
        return JsonNode.Parse(ref reader)!;
    }

    public void Edit(string file, Action<JsonNode> change)
    {
        var json = Json(file);
        change(json);
        Files[file] = json.ToString();
    }

    /// <param name="format">With <c>tar.xz</c>, the result is the stored file without any edits.</param>
    public byte[] Pack(string format)
    {
        if (format == "tar.xz")
        {
            return File.ReadAllBytes(Path);
        }

        using var file = new MemoryStream();
        if (format == "zip")
        {
            using var zip = new ZipArchive(file, ZipArchiveMode.Create);
            foreach (var (name, text) in Files)
            {
                using var entry = zip.CreateEntry(name).Open();
                entry.Write(Encoding.UTF8.GetBytes(text));
            }
        }
        else
        {
            using var tar = new TarWriter(format == "tar" ? file : new GZipStream(file, CompressionLevel.Optimal));
            foreach (var (name, text) in Files)
            {
                using var content = new MemoryStream(Encoding.UTF8.GetBytes(text));
                var entry = new GnuTarEntry(TarEntryType.RegularFile, name) { DataStream = content, ModificationTime = DateTime.UnixEpoch };
                tar.WriteEntry(entry);
            }
        }

        return file.ToArray();
    }
}
