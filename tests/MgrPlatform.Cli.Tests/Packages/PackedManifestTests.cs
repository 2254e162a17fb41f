using System.Text.Json.Nodes;
using MgrPlatform.Cli.Packages;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.TestKit;

namespace MgrPlatform.Cli.Tests.Packages;

/// <summary>What <c>pack</c> adds to a package, leaves out and refuses.</summary>
public sealed class PackedManifestTests : IDisposable
{
    private const string Module = "from mgr_module import MgrModule, Option\nclass Module(MgrModule):\n    pass\n";

    private readonly PluginFolder _plugin = new("python");

    public void Dispose() => _plugin.Dispose();

    [Theory]
    [InlineData("")]
    [InlineData(""" /* why */ "level": "0.9", "$schema": "urn:mgrp:level:0.7", """)]
    [InlineData(""" "compatibility": "ceph-mgr" """)]
    public async Task A_package_names_no_level(string fields)
    {
        _plugin.Write("plugin.json", $$"""{"name": "hello", "language": "python", {{fields}} }""");

        var (folder, _) = await _plugin.CollectAsync();

        Assert.DoesNotContain("level", File.ReadAllText($"{folder}/plugin.json"), StringComparison.Ordinal);
        Assert.Null(OutdatedCode.FindRefusal(PluginCatalog.Read(folder, PluginOrigin.WorkingCopy)));
    }

    [Theory]
    [InlineData("", "{}", "fail")]
    [InlineData(""" "sandbox": false, "held_changes": "succeed" """, "false", "succeed")]
    [InlineData(""" "sandbox": {"programs": true} """, """{"programs":true}""", "fail")]
    [InlineData(""" "isolation": "shared" """, "false", "fail")]
    [InlineData(""" "compatibility": "ceph-mgr" """, null, "succeed")]
    public async Task A_package_spells_out_the_defaults_so_that_every_manager_reads_it_alike(string fields, string? sandbox, string held)
    {
        _plugin.Write("plugin.json", $$"""{"name": "hello", "language": "python", {{fields}} }""");

        var (folder, _) = await _plugin.CollectAsync();

        var packed = JsonNode.Parse(File.ReadAllText($"{folder}/plugin.json"))!;
        Assert.Equal((sandbox, held), (packed["sandbox"]?.ToJsonString(), (string?)packed["held_changes"]));
    }

    [Fact]
    public async Task A_module_that_cannot_run_in_the_default_sandbox_is_not_packed()
    {
        _plugin.Write("plugin.json", """{"name": "hello", "language": "python", "capabilities": {"rados": true}}""");

        var error = await Assert.ThrowsAsync<CommandLineException>(() => _plugin.CollectAsync());

        Assert.EndsWith("set \"sandbox\": false", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData(""" "sdk_version": "0.9.0" """)]
    public async Task A_dotnet_package_records_the_SDK_of_its_assembly(string fields)
    {
        _plugin.Write("plugin.json", $$"""{"name": "hello", "language": "dotnet", "entry": "./any.dll", {{fields}} }""");
        File.Copy(typeof(Plugin).Assembly.Location, $"{_plugin.Path}/any.dll"); // It refers to the SDK, as a module does.
        using var files = new PluginFiles(PluginCatalog.Read(_plugin.Path));

        var found = await files.CollectAsync("python3", TestContext.Current.CancellationToken);

        var packed = JsonNode.Parse(File.ReadAllText(found["plugin.json"]))!;
        Assert.Equal(PluginRequirements.ProductVersion, (string?)packed["sdk_version"]);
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
    public async Task Pack_fails_for_an_error_in_the_declarations()
    {
        _plugin.Write("module.py", Module + "    MODULE_OPTIONS = [Option('size', type='int', default='abc')]");

        var run = await _plugin.PackAsync();

        Assert.True(run.ExitCode == 1, run.Everything);
        Assert.Matches("error: .*the default 'abc'", run.Error);
    }

    [Fact]
    public async Task Pack_names_the_logs_and_backups_that_it_leaves_out()
    {
        _plugin.Write("settings.json.bak");
        _plugin.Write("debug.log");

        var run = await _plugin.PackAsync("--no-check");
        var (_, files) = await _plugin.CollectAsync();

        Assert.Contains("left out of the package: debug.log, settings.json.bak. ", run.Error, StringComparison.Ordinal);
        Assert.Equal(["plugin.json"], files);
    }

    [Theory]
    [InlineData("check", "hello")]
    [InlineData("pack", "hello", "--no-check")]
    public async Task An_earlier_level_is_refused_with_the_remedy(params string[] arguments)
    {
        _plugin.Write("plugin.json", """{"name": "hello", "language": "python", "level": "0.8"}""");
        _plugin.Write("module.py", Module);

        var run = await ToolRun.RunMgrpAsync(_plugin.Parent, ["module", .. arguments]);

        Assert.True(run.ExitCode == 1, run.Everything);
        Assert.Matches("names a level below 0.9, .* remove the field that names the level", run.Error);
        Assert.Empty(Directory.GetFiles(_plugin.Parent, "*.mgrp"));
    }
}
