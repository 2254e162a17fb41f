using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.TestKit;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class ManifestReaderTests
{
    [Theory]
    [InlineData("FFFE7B007D00")]
    [InlineData("FEFF007B007D")]
    [InlineData("7B007D00")]
    public void A_UTF16_manifest_is_refused_with_the_remedy(string bytes) => Assert.Equal(
        "plugin.json is not UTF-8 text; save it as UTF-8", Assert.Single(ManifestReader.Read(Convert.FromHexString(bytes)).Problems));

    [Theory]
    [InlineData("", false, true, true)]
    [InlineData("\"sandbox\": false", false, false, true)]
    [InlineData("\"isolation\": \"shared\"", false, false, true)]
    [InlineData("\"compatibility\": \"ceph-mgr\"", false, false, false)]
    [InlineData("\"held_changes\": \"succeed\", \"capabilities\": {\"rados\": true}", false, true, false)]
    [InlineData("", true, false, true)]
    [InlineData("\"sandbox\": {}, \"held_changes\": \"fail\"", true, true, true)]
    public void The_defaults_are_safe_except_for_a_package_s_sandbox(string fields, bool isPacked, bool isConfined, bool failsHeld)
    {
        var json = Encoding.UTF8.GetBytes($$"""{"name": "a", "language": "python", {{fields}} }""");

        var manifest = ManifestReader.Read(json, isPacked).Manifest!;

        Assert.Equal((isConfined, failsHeld), (manifest.Sandbox is not null, manifest.FailsHeldChanges));
    }

    [Theory]
    [InlineData("sandbox")]
    [InlineData("sandbo\\u0078")]
    public void A_repeated_key_is_an_error(string key)
    {
        var json = Encoding.UTF8.GetBytes($$"""{"name": "a", "language": "python", "sandbox": {}, "{{key}}": false}""");

        Assert.Equal(["sandbox: the key is repeated; merge its values into one"], ManifestReader.Read(json).Problems);
    }

    [Fact]
    public void A_full_manifest_is_read()
    {
        var (manifest, problems) = Read("""
            {
              "$schema": "x", "name": "hello_2", "version": "1.2", "description": "", "language": "dotnet", "entry": "bin/hello.dll",
              "interpreter": "/usr/bin/dotnet", "isolation": "host", "standby": "warm", // why not
              "capabilities": {"documents": ["osd_map"], "commands": ["osd pool"], "store": ["*"], "remote": ["a.b"], "options": ["a"],
                               "health": true, "progress": true, "cluster_log": false},
              "limits": {"memory_mib": 64, "command_deadline_s": 0.5, "queue_length": 3, "concurrency": 2, "start_timeout_s": 9, "shutdown_timeout_s": 8},
            }
            """);

        Assert.Empty(problems);
        Assert.Equal(
            ("hello_2", "1.2", "", PluginLanguage.DotNet, true, true),
            (manifest!.Name, manifest.Version, manifest.Description, manifest.Language, manifest.IsInHost, manifest.IsWarm));
        Assert.Equal(
            new PluginLimits
            {
                MemoryMib = 64,
                CommandDeadline = TimeSpan.FromSeconds(0.5),
                QueueLength = 3,
                Concurrency = 2,
                StartTimeout = TimeSpan.FromSeconds(9),
                ShutdownTimeout = TimeSpan.FromSeconds(8),
            },
            manifest.Limits);
        Assert.Equal((true, true, false), (manifest.Capabilities.Health, manifest.Capabilities.Progress, manifest.Capabilities.ClusterLog));
    }

    [Fact]
    public void A_minimal_manifest_gets_the_defaults_including_a_concurrency_of_one_for_Python()
    {
        var (python, _) = Read("""{"name": "a", "language": "python"}""");
        var (script, _) = Read("""{"name": "a", "language": "javascript"}""");

        Assert.Equal((1, 64), (python!.Limits.Concurrency, script!.Limits.Concurrency));
        Assert.Equal(("0.0.0", false, 1024), (python.Version, python.Capabilities.Health, python.Limits.MemoryMib));
    }

    [Theory]
    [InlineData("\"name\": \"Hello\"", "name: 'Hello' must consist of lowercase letters, digits and _, and begin with a letter")]
    [InlineData("\"name\": 5", "name: must be a string of 1 to 1000 characters")]
    [InlineData("\"language\": \"perl\"", "language: 'perl' is not one of python, javascript, dotnet")]
    [InlineData("\"version\": \"\"", "version: must be a string of 1 to 64 characters")]
    [InlineData("\"description\": []", "description: must be a string of 0 to 1000 characters")]
    [InlineData("\"entry\": \"/etc/passwd\"", "entry: '/etc/passwd' must be a file inside the plugin's folder")]
    [InlineData("\"entry\": \"a/../../b\"", "entry: 'a/../../b' must be a file inside the plugin's folder")]
    [InlineData("\"interpreter\": \"python3\"", "interpreter: 'python3' must be an absolute path")]
    [InlineData("\"isolation\": \"host\"", "isolation: 'host' is not supported for Python, which could stall the manager; use 'shared'")]
    [InlineData("\"engine\": \"jint\"", "engine: applies only to language 'javascript'; remove this field")]
    [InlineData(
        "\"isolation\": \"shared\", \"interpreter\": \"/p\"",
        "interpreter: cannot be used with Jint or in a shared process; remove this field")]
    [InlineData("\"isolation\": \"none\"", "isolation: 'none' is not one of child, shared, host")]
    [InlineData("\"standby\": \"hot\"", "standby: 'hot' is not one of cold, warm, serve")]
    [InlineData("\"capabilities\": []", "capabilities: must be an object")]
    [InlineData(
        "\"capabilities\": {\"documents\": \"osd_map\"}",
        "capabilities.documents: must be a list such as [\"osd_map\"] or [\"*\"]")]
    [InlineData(
        "\"capabilities\": {\"remote\": [\"\"]}",
        "capabilities.remote: must be a list such as [\"devicehealth.show_device_metrics\"] or [\"*\"]")]
    [InlineData("\"capabilities\": {\"store\": true}", "capabilities.store: must be a list such as [\"state/\"] or [\"*\"]")]
    [InlineData("\"capabilities\": {\"health\": 1}", "capabilities.health: must be true or false")]
    [InlineData(
        "\"capabilities\": {\"documets\": []}",
        "capabilities.documets: unknown field; valid fields are documents, commands, store, remote, options, "
        + "health, progress, cluster_log, rados, rados_write, call_routes")]
    [InlineData("\"limits\": 5", "limits: must be an object")]
    [InlineData("\"store_version\": 0", "store_version: must be a whole number from 1 to 2147483647")]
    [InlineData("\"store_version\": \"2\"", "store_version: must be a whole number from 1 to 2147483647; remove the quotes")]
    [InlineData("\"limits\": {\"memory_mib\": 8}", "limits.memory_mib: must be a whole number from 16 to 1048576")]
    [InlineData("\"limits\": {\"concurrency\": 1.5}", "limits.concurrency: must be a whole number from 1 to 1024")]
    [InlineData("\"limits\": {\"queue_length\": \"5\"}", "limits.queue_length: must be a whole number from 1 to 10000; remove the quotes")]
    [InlineData(
        "\"limits\": {\"command_deadline_s\": 0}", "limits.command_deadline_s: must be a number of seconds above 0 and at most 86400")]
    [InlineData("\"limits\": {\"start_timeout_s\": 3601}", "limits.start_timeout_s: must be a number of seconds above 0 and at most 3600")]
    [InlineData(
        "\"limits\": {\"shutdown_timeout_s\": true}", "limits.shutdown_timeout_s: must be a number of seconds above 0 and at most 3600")]
    [InlineData(
        "\"lenguage\": \"x\"",
        "lenguage: unknown field; valid fields are name, version, description, language, command, entry, "
        + "interpreter, isolation, engine, standby, requires, capabilities, sandbox, limits, pages, compatibility, "
        + "store_version, keep_ports, held_changes, sdk_version")]
    [InlineData("\"held_changes\": \"error\"", "held_changes: 'error' is not one of succeed, fail")]
    public void Each_error_names_its_field(string field, string problem)
    {
        var json = JsonNode.Parse("""{"name": "a", "language": "python"}""")!.AsObject();
        foreach (var (name, value) in JsonNode.Parse($"{{{field}}}")!.AsObject())
        {
            json[name] = value?.DeepClone();
        }

        var (manifest, problems) = Read(json.ToJsonString());

        Assert.Null(manifest);
        Assert.Equal([problem], problems);
    }

    [Fact]
    public void All_problems_are_reported_together()
    {
        var (_, problems) = Read("""{"nmae": "a", "limits": {"memory_mib": 1}}""");

        Assert.Equal(["nmae", "name", "language", "limits.memory_mib"], problems.Select(problem => problem.Split(':')[0]));
        Assert.Contains("name: is missing", problems);
    }

    [Theory]
    [InlineData("{\n  \"name\": oops\n}", "plugin.json is not JSON: line 2, column 11")]
    [InlineData("", "plugin.json is empty")]
    [InlineData("[]", "plugin.json must contain a JSON object")]
    [InlineData("""{"name": "\ud800"}""", "plugin.json contains a string that is not valid Unicode; save it as UTF-8")]
    public void A_malformed_manifest_is_reported(string text, string problem) => Assert.Equal([problem], Read(text).Problems);

    [Fact]
    public void A_whole_number_may_have_a_decimal_point()
    {
        var manifest = Read("""
            {"name": "a", "language": "python", "limits": {"metric_series": 2e3}, "sandbox": {"network": {"connect": [443.0]}},
             "pages": [{"title": "A", "command": "a", "refresh_s": 60.0}]}
            """).Manifest!;

        Assert.Equal((2000, 60), (manifest.Limits.MetricSeries, manifest.Pages[0].RefreshSeconds));
        Assert.Equal(443, Assert.Single(manifest.Sandbox!.Connect.Numbers));
    }

    [Fact]
    public void A_byte_order_mark_does_no_harm() =>
        Assert.NotNull(ManifestReader.Read(
            new byte[] { 0xEF, 0xBB, 0xBF }.Concat(Encoding.UTF8.GetBytes("""{"name": "a", "language": "python"}""")).ToArray()).Manifest);

    [Fact]
    public void A_huge_file_is_not_parsed() =>
        Assert.Equal(["plugin.json is longer than 262144 bytes"], ManifestReader.Read(new byte[300 * 1024]).Problems);

    [Fact]
    public void The_JSON_schema_has_the_same_fields_and_bounds_as_the_reader()
    {
        var schema = JsonNode.Parse(File.ReadAllText(RepositoryFolder.File("plugin-sdk/protocol/manifest.schema.json")))!;
        foreach (var (section, prefix) in new[] { ("", ""), ("capabilities", "capabilities."), ("limits", "limits.") })
        {
            var properties = (section.Length == 0 ? schema : schema["properties"]![section]!)["properties"]!.AsObject();
            var unknown = section.Length == 0
                ? """{"name":"a","language":"python","?":1}"""
                : $$$"""{"name":"a","language":"python","{{{section}}}":{"?":1}}""";
            var known = Read(unknown).Problems.Single().Split("valid fields are ")[1].Split(", ");

            Assert.Equal(properties.Select(property => property.Key).Except(["$schema", "level"]).Order(), known.Order());
        }

        foreach (var (name, bounds) in schema["properties"]!["limits"]!["properties"]!.AsObject())
        {
            var problem = Read($$$"""{"name":"a","language":"python","limits":{"{{{name}}}":-1}}""").Problems.Single();
            Assert.EndsWith(" " + bounds!["maximum"]!.ToJsonString(), problem, StringComparison.Ordinal);
        }
    }

    private static (PluginManifest? Manifest, ImmutableArray<string> Problems) Read(string json) =>
        ManifestReader.Read(Encoding.UTF8.GetBytes(json));
}
