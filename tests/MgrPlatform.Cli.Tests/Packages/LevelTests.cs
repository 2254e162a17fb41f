using System.Text.Json.Nodes;
using MgrPlatform.Cli.Packages;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Packages;

/// <summary>What <c>pack</c> and <c>check</c> do with a module's level.</summary>
public sealed class LevelTests : IDisposable
{
    private const string Module = "from mgr_module import MgrModule, Option\nclass Module(MgrModule):\n    pass\n";

    private readonly PluginFolder _plugin = new("python");

    public LevelTests() =>
        _plugin.Write("plugin.json", $$"""{"name": "hello", "version": "1.0.0", "language": "python" {{TestManifest.NoLevel}} }""");

    public void Dispose() => _plugin.Dispose();

    [Theory]
    [InlineData("0.6", "map.orig plugin.json", ".env, keyring.bak")]
    [InlineData("0.7", "plugin.json", ".env, keyring.bak, map.orig")]
    public async Task A_file_is_packed_or_named_and_the_level_is_recorded(string level, string packed, string named)
    {
        _plugin.Write("plugin.json", $$"""{"name": "hello", "language": "python", /* why */ "level": "{{level}}",}""");
        _plugin.Write("keyring.bak", "[client.admin]\n\tkey = AQBSdFhlAAAAABAAq1Yk5cVtOtOZ3Cq0mEhLzw==\n");
        _plugin.Write(".mgrpignore", "debug.log");
        Array.ForEach(["map.orig", ".env", "debug.log"], file => _plugin.Write(file));
        using var files = new PluginFiles(PluginCatalog.Read(_plugin.Path));

        var found = await files.CollectAsync("python3", TestContext.Current.CancellationToken);

        Assert.Equal(packed, string.Join(' ', found.Keys.Order(StringComparer.Ordinal)));
        Assert.StartsWith($"left out of the package: {named}. ", Assert.Single(files.Warnings), StringComparison.Ordinal);
        Assert.Equal(level, ManifestReader.ReadFile(found["plugin.json"]).Manifest!.Level);

        // Managers up to 0.7 refuse the field.
        Assert.DoesNotContain("\"level\"", File.ReadAllText(found["plugin.json"]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(""" "level": "0.7" """, false)]
    [InlineData(""" "level": "0.8" """, true)]
    [InlineData(""" "$schema": "urn:mgrp:level:0.7" """, true)] // This is what mgrp 0.8.0 made of level 0.8.
    public async Task A_package_defers_a_constructors_writes_only_if_its_source_does(string field, bool isDeferred)
    {
        _plugin.Write("plugin.json", $$"""{ {{field}}, "name": "hello", "language": "python"}""");
        using var files = new PluginFiles(PluginCatalog.Read(_plugin.Path));

        var found = await files.CollectAsync("python3", TestContext.Current.CancellationToken);

        var level = ModuleLevel.Of(ManifestReader.ReadFile(found["plugin.json"]).Manifest);
        Assert.Equal(("0.7", isDeferred), (level.Name, level.Has(LevelRule.DeferredWrites)));
    }

    [Theory]
    [InlineData(TestManifest.NoLevel, null)]
    [InlineData(""" "level": "0.8", "sdk_version": "0.9.0" """, "0.8")]
    public async Task A_dotnet_package_records_the_SDK_of_its_assembly(string fields, string? level)
    {
        _plugin.Write("plugin.json", $$"""{"name": "hello", "language": "dotnet", "entry": "./any.dll", {{fields}} }""");
        File.Copy(typeof(ModuleLevel).Assembly.Location, $"{_plugin.Path}/any.dll"); // It refers to the SDK, as a module does.
        using var files = new PluginFiles(PluginCatalog.Read(_plugin.Path));

        var found = await files.CollectAsync("python3", TestContext.Current.CancellationToken);

        var packed = JsonNode.Parse(File.ReadAllText(found["plugin.json"]))!;
        Assert.Equal((PluginRequirements.ProductVersion, level), ((string?)packed["sdk_version"], (string?)packed["level"]));
        Assert.Empty(ManifestReader.ReadFile(found["plugin.json"]).Problems);
    }

    [Fact]
    public async Task A_packed_file_that_is_named_like_a_backup_gets_a_warning_unless_it_is_confirmed()
    {
        _plugin.Write(".mgrpignore", "!rules.old");
        Array.ForEach(["module.py.old", "module.BAK", "rules.old", "golden.json"], file => _plugin.Write(file));
        using var files = new PluginFiles(PluginCatalog.Read(_plugin.Path));

        var found = await files.CollectAsync("python3", TestContext.Current.CancellationToken);

        Assert.Contains("module.py.old", found.Keys);
        Assert.StartsWith(
            "packed, but named like a log or a backup: module.BAK, module.py.old. ",
            Assert.Single(files.Warnings),
            StringComparison.Ordinal);
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task Pack_only_warns_about_an_error_that_the_first_level_accepts()
    {
        _plugin.Write("module.py", Module + "    MODULE_OPTIONS = [Option('size', type='int', default='abc')]");

        var run = await _plugin.PackAsync();

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Matches("warning: .*the default 'abc'", run.Error);
    }

    [Fact]
    public async Task Without_a_level_pack_names_the_backups_and_the_line_to_add_and_records_nothing()
    {
        _plugin.Write("settings.json.bak");
        _plugin.Write("debug.log");

        var run = await _plugin.PackAsync("--no-check");
        var (folder, files) = await _plugin.CollectAsync();

        Assert.Contains("left out of the package: debug.log, settings.json.bak. ", run.Error, StringComparison.Ordinal);
        Assert.Contains("Add \"level\": \"0.9\"", run.Error, StringComparison.Ordinal);
        Assert.Equal(["plugin.json"], files);
        Assert.Equal(File.ReadAllText($"{_plugin.Path}/plugin.json"), File.ReadAllText($"{folder}/plugin.json"));
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task Check_does_not_propose_the_level_that_a_module_has()
    {
        _plugin.Write("plugin.json", $$"""
            {"name": "hello", "language": "python", "requires": {"mgrp": ">=0.7"} {{TestManifest.NoLevel}} }
            """);
        _plugin.Write("module.py", Module);

        var run = await ToolRun.RunMgrpAsync(_plugin.Parent, "module", "check", "hello");

        Assert.Contains(
            "  level    0.7 (requires mgrp >=0.7); \"level\": \"0.9\" would change the following", run.Output, StringComparison.Ordinal);
        Assert.DoesNotMatch(@"from 0\.[78]:", run.Output);
        Assert.Contains("names no level", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task Check_names_what_a_higher_level_would_change_and_the_line_to_add()
    {
        _plugin.Write("statistics.py", "def mean(values): return 0");
        _plugin.Write("module.py", "from statistics import mean\nfrom . import statistics\n" + Module);

        var run = await ToolRun.RunMgrpAsync(_plugin.Parent, "module", "check", "hello");

        Assert.True(run.ExitCode == 0, run.Everything);
        Assert.Matches("level    from 0.7: .* Affected: import statistics", run.Output);
        Assert.Contains("Add \"level\": \"0.6\" to plugin.json", run.Error, StringComparison.Ordinal);
    }
}
