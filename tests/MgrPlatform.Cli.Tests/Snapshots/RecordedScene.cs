using System.IO.Compression;
using System.Text.Json.Nodes;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Cli.Tests.Snapshots;

/// <summary>A recorded state of a Ceph 16.2.15 cluster on BlueStore, from tests/assets/pg-scenes.</summary>
internal sealed class RecordedScene(string name)
{
    /// <summary>What ceph-mgr gave a module, by document name.</summary>
    public JsonNode ReadDocuments()
    {
        using var packed = new GZipStream(File.OpenRead(PathOf("commands.json.gz")), CompressionMode.Decompress);
        var dump = JsonNode.Parse(packed)!.AsArray()
            .Single(static command => command!["cmd"]!.ToString().Contains("snapdump", StringComparison.Ordinal));
        return JsonNode.Parse(dump!["out"]!.ToString())!;
    }

    public T ReadMap<T>(string file)
        where T : IWireType<T> =>
        new WireReader(File.ReadAllBytes(PathOf(file)).AsSpan()).Read<T>();

    private string PathOf(string file) => RepositoryFolder.File($"tests/assets/pg-scenes/{name}/{file}");
}
