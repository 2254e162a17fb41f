using System.Text.Json.Nodes;
using MgrPlatform.Plugins.Diagnose.Tests.Monitors;

namespace MgrPlatform.Plugins.Diagnose.Tests;

public sealed class ClientAnalysisTests
{
    private const string Healthy = """
        {"osd": {"min_compat_client": "luminous", "pools": [
           {"pool": 1, "pool_name": "meta", "application_metadata": {"cephfs": {"metadata": "a"}}},
           {"pool": 2, "pool_name": "data", "application_metadata": {"cephfs": {"data": "a"}}},
           {"pool": 3, "pool_name": "rbd", "flags_names": "hashpspool"}]},
         "fs": {"default_fscid": 1, "filesystems": [
           {"mdsmap": {"fs_name": "a", "flags": 18, "metadata_pool": 1, "data_pools": [2], "max_file_size": 1099511627776}}]}}
        """;

    private const string Mds = "fs/filesystems/0/mdsmap";

    [Theory]
    [InlineData("osd", "blocklist", """{"10.0.0.1:0/3710147550": "", "10.0.0.1:6800/0": "", "[::1]:6801/7": ""}""", "")]
    [InlineData("osd", "blocklist", """{"10.0.0.1:0/0": ""}""", "critical CLIENT_BLOCKLISTED 10.0.0.1:0/0")]
    [InlineData("osd", "range_blocklist", """{"cidr:[fd00::]:0/64": ""}""", "critical CLIENT_BLOCKLISTED [fd00::]:0/64")]
    [InlineData("osd", "min_compat_client", "\"reef\"", "info CLIENT_LIMIT cluster")]
    [InlineData("osd", "require_min_compat_client", "\"reef\"", "")]
    [InlineData("osd/pools/2", "flags_names", "\"hashpspool,eio\"", "critical POOL_EIO rbd")]
    [InlineData("osd/pools/1", "application_metadata", """{"cephfs": {}}""", "critical FS_POOL_TAG data")]
    [InlineData("osd/pools/1", "application_metadata", """{"cephfs": {"data": "b"}}""", "critical FS_POOL_TAG data")]
    [InlineData("osd/pools/0", "application_metadata", "{}", "info FS_POOL_TAG meta")]
    [InlineData("", "fs", """{"default_fscid": -1, "filesystems": []}""", "")]
    [InlineData("fs", "default_fscid", "-1", "info CLIENT_LIMIT cluster")]
    [InlineData(Mds, "flags", "82", "critical FS_REFUSES_CLIENTS a")]
    [InlineData(Mds, "flags", "16", "info CLIENT_LIMIT a")]
    [InlineData(Mds, "required_client_features", """{"feature_10": "reclaim_client"}""", "info CLIENT_LIMIT a")]
    [InlineData(Mds, "max_file_size", "65536", "info CLIENT_LIMIT a")]
    [InlineData(Mds, "max_xattr_size", "0", "info CLIENT_LIMIT a")]
    [InlineData(Mds, "max_xattr_size", "65536", "")]
    public async Task Only_a_field_that_refuses_clients_is_named(string path, string field, string json, string expected)
    {
        var maps = JsonNode.Parse(Healthy)!;
        var parent = path.Split('/', StringSplitOptions.RemoveEmptyEntries)
            .Aggregate(maps, static (node, step) => int.TryParse(step, out var index) ? node[index]! : node[step]!);
        parent[field] = JsonNode.Parse(json);
        var cluster = new DaemonCluster { Documents = { ["osd_map"] = $"{maps["osd"]}", ["fs_map"] = $"{maps["fs"]}" } };

        var found = await cluster.RunAsync(new ClientAnalysis());

        Assert.Equal(expected, string.Join(' ', cluster.Diagnosis.Findings.Select(DiagnosisJson.Severity).Append(found)));
    }

    [Fact]
    public async Task A_missing_tag_is_not_blocked_io_if_clients_have_written_to_the_pool()
    {
        var maps = JsonNode.Parse(Healthy)!;
        maps["osd"]!["pools"]![1]!["application_metadata"] = new JsonObject();
        var cluster = new DaemonCluster { Documents = { ["osd_map"] = $"{maps["osd"]}", ["fs_map"] = $"{maps["fs"]}" } };
        cluster.Documents["df"] = """{"pools": [{"name": "data", "stats": {"objects": 5}}]}""";

        Assert.Equal("FS_POOL_TAG data", await cluster.RunAsync(new ClientAnalysis()));
        Assert.Equal(Harm.None, cluster.Diagnosis.Findings[0].Harm);
    }
}
