using System.Text.Json.Nodes;
using MgrPlatform.Conformance.Tests.Replay;
using MgrPlatform.Conformance.Tests.Schema;
using MgrPlatform.Conformance.Tests.Transcripts;
using MgrPlatform.PluginSdk.Testing;

namespace MgrPlatform.Conformance.Tests;

/// <summary>
/// Runs the conformance modules on the manager that <c>MGRP</c> names. In a transcript the test plays the manager, so transcripts alone
/// cannot find a call that fails only under NativeAOT.
/// </summary>
[Trait("matrix", "full")]
public sealed class ManagerTests : IDisposable
{
    private const string Manifest = """
        {
          "name": "conformance",
          "capabilities": {
            "documents": ["*"], "commands": ["*"], "store": ["*"], "options": ["*"],
            "health": true, "progress": true, "cluster_log": true, "rados": true
          }
        }
        """;

    private static readonly string[] Languages = ["python", "javascript", "dotnet"];

    /// <summary>Arguments of the transcripts that a real manager refuses, and what this test passes instead.</summary>
    private static readonly Dictionary<string, string> Replacements = new()
    {
        ["'other', 'x'"] = "'conformance', 'place'",
        ["\"other\", \"x\""] = "\"conformance\", \"place\"",
        ["OSDMap({'epoch': 1})"] = "self.get_osdmap()",
        [": []"] = """: [{"type": "pool_id", "regex": "(.+)"}], "performance_counter_descriptors": ["ops"]""",
    };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mgrp-conformance-");

    [Theory]
    [InlineData("python", "child")]
    [InlineData("python", "shared")]
    [InlineData("javascript", "child")]
    [InlineData("javascript", "host")]
    [InlineData("dotnet", "child")]
    [InlineData("dotnet", "host")]
    public async Task The_conformance_module_works_on_a_manager_process(string language, string isolation)
    {
        Assert.SkipWhen(Environment.GetEnvironmentVariable("MGRP") is null or "", "set MGRP to the mgrp to test");
        await using var cluster = await Cluster.StartAsync(WritePlugin(language, isolation));

        await CheckCommandsAsync(cluster);
        await CheckDeclarationsAsync(cluster);
        await CheckCallsAsync(cluster);

        await cluster.CephAsync("conformance store k0 kept");
        Assert.Equal("key; key", await AskAsync(cluster, "move k0 key"));
        await cluster.CephAsync("module reload conformance");
        Assert.Equal("kept", await AskAsync(cluster, "stored key"));
        Assert.DoesNotMatch("unknown member", await cluster.CephAsync("module logs conformance"));
        await cluster.FailoverAsync();
        Assert.Equal("kept", await AskAsync(cluster, "stored key"));
    }

    [Fact]
    public async Task The_schema_describes_every_member_of_the_results_that_a_manager_computes()
    {
        Assert.SkipWhen(Environment.GetEnvironmentVariable("MGRP") is null or "", "set MGRP to the mgrp to test");
        await using var cluster = await Cluster.StartAsync(WritePlugin("python", "child"));
        await AskAsync(cluster, "job");
        (string Method, string Parameters)[] calls =
        [
            ("get_placement_model", "{}"),
            ("get_what_if", "{'change': {'out': [0]}}"),
            ("get_assessment", "{'change': {'script': 'ceph osd out 0; other-tool'}, 'osd_usage': True}"),
            ("get_fix_reviews", "{'fixes': [{'script': 'ceph osd out 0'}]}"),
            ("get_placement", "{'pool': 1, 'first': 0}"),
            ("get_server", "{'hostname': None}"),
            ("get_metadata", "{'type': 'osd', 'id': '0'}"),
            ("get_perf_schema", "{'type': 'osd', 'id': '0'}"),
            ("list_jobs", "{}"),
        ];
        foreach (var (method, parameters) in calls)
        {
            var source = $"__import__('mgrp_runtime.host').host.current()._channel.request('{method}', {parameters})";
            var result = JsonNode.Parse(await AskAsync(cluster, $"call {Quote(source)} none none"));

            Assert.False(result is JsonObject members && members.ContainsKey("path"), $"{method} returned a file");
            Assert.Null(SchemaFile.Closed.CheckDefinition($"runner.{method}.result", result));
        }
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static async Task<string> AskAsync(Cluster cluster, string command, string input = "") =>
        (await cluster.CephAsync($"conformance {command}", input)).Trim();

    private static async Task CheckCommandsAsync(Cluster cluster)
    {
        Assert.Equal("Grüße🐙", await AskAsync(cluster, "echo Grüße🐙"));
        Assert.Equal("102", await AskAsync(cluster, "add 2"));
        Assert.Equal("e29883", await AskAsync(cluster, "input", "☃"));
        Assert.Equal(1_000_000, (await AskAsync(cluster, "large 1000000")).Length);
        Assert.Equal("true", await AskAsync(cluster, "authorized p"));
        Assert.Matches("boom", (await Assert.ThrowsAsync<ClusterException>(() => AskAsync(cluster, "throw"))).Message);

        var fsid = await AskAsync(cluster, "send fsid");
        Assert.Equal(fsid, (string?)JsonNode.Parse(await AskAsync(cluster, "get osd_map"))!["fsid"]);
        Assert.Matches("1.5 KiB", await AskAsync(cluster, "table"));
    }

    private static async Task CheckDeclarationsAsync(Cluster cluster)
    {
        await cluster.CephAsync("config set mgr mgr/conformance/interval 7");
        Assert.Equal("7", await AskAsync(cluster, "option interval"));

        await AskAsync(cluster, "health");
        Assert.Matches("CONFORMANCE", await cluster.CephAsync("health detail"));

        await AskAsync(cluster, "measure level 0.25");
        Assert.Equal(0.25, await cluster.MetricAsync("level"));

        Assert.Equal((201, "37"), await cluster.RequestAsync("POST", "/things", 7));
        var (_, findings) = await cluster.RequestAsync("GET", "/findings");
        Assert.Equal("is small", (string?)JsonNode.Parse(findings)!["findings"]![0]!["text"]);
        Assert.Matches("^Walking", await AskAsync(cluster, "job"));

        await cluster.CephAsync("osd set noout");
        Assert.Matches($"osd_map {(await cluster.GetAsync("osd_map"))["epoch"]}", await AskAsync(cluster, "seen"));
    }

    /// <summary>Makes each SDK call of the transcripts. Their results are made up, so a call only has to succeed.</summary>
    private static async Task CheckCallsAsync(Cluster cluster)
    {
        var lines = Transcript.Load("calls-that-read").Lines.AddRange(Transcript.Load("calls-that-tell").Lines);
        var calls = lines.Zip(lines.Skip(1))
            .Select(static pair => (Command: pair.First.Content["message"]?["params"]?["cmd"], Call: pair.Second.Content["message"]))
            .Where(static pair => pair.Command is not null)
            .ToList();
        Assert.NotEmpty(calls);
        var replacements = new Dictionary<string, string>(Replacements);
        foreach (var (command, call) in calls)
        {
            var sources = Languages.Select(language => Quote(Replace($"{command![language]}", replacements)));
            var result = await AskAsync(cluster, $"call {string.Join(' ', sources)}");
            if ($"{call!["method"]}" == "perf_query_add")
            {
                Assert.Matches("^[0-9]+$", result);
                replacements["(5)"] = $"({result})";
            }
        }
    }

    private static string Replace(string source, Dictionary<string, string> replacements) =>
        replacements.Aggregate(source, static (text, pair) => text.Replace(pair.Key, pair.Value, StringComparison.Ordinal));

    private static string Quote(string word) => $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";

    private string WritePlugin(string language, string isolation)
    {
        var plugin = _folder.CreateSubdirectory("conformance").FullName;
        foreach (var file in Directory.GetFiles(SdkUnderTest.Of(language).FolderOf("conformance")))
        {
            File.Copy(file, Path.Combine(plugin, Path.GetFileName(file)));
        }

        var manifest = JsonNode.Parse(Manifest)!;
        manifest["language"] = language;
        manifest["isolation"] = isolation;
        File.WriteAllText(Path.Combine(plugin, "plugin.json"), manifest.ToJsonString());
        return plugin;
    }
}
