using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.Tests.Packages;

/// <summary>The whole program, with the real pip, npm and interpreters. Nothing is downloaded.</summary>
[Trait("tier", "slow")]
public sealed class PackCommandTests
{
    private const string Package = "hello-1.0.0.mgrp";
    private const string ImportingModule = "import word\nfrom mgr_module import MgrModule\nclass Module(MgrModule): pass\n";

    // A build backend without dependencies, so that pip needs no index. As in many wheels, a .pth file makes the code importable.
    private const string Backend = """
        import zipfile
        def build_wheel(directory, *ignored, **more):
            with zipfile.ZipFile(directory + "/word-1.0-py3-none-any.whl", "w") as wheel:
                wheel.write("word.py", "word_code/word.py")
                wheel.writestr("word.pth", "word_code\n")
                wheel.writestr("word-1.0.dist-info/METADATA", "Metadata-Version: 2.1\nName: word\nVersion: 1.0\n")
                wheel.writestr("word-1.0.dist-info/WHEEL", "Wheel-Version: 1.0\nRoot-Is-Purelib: true\nTag: py3-none-any\n")
                wheel.writestr("word-1.0.dist-info/RECORD", "")
            return "word-1.0-py3-none-any.whl"
        build_editable = build_wheel
        """;

    [Fact]
    public async Task The_largest_parts_of_a_package_that_the_monitors_cannot_store_are_named()
    {
        using var plugin = new PluginFolder("python");
        plugin.Write("module.py");
        plugin.Write("site-packages/large/data");
        var noise = new byte[9 << 20];
        new Random(1).NextBytes(noise);
        await File.WriteAllBytesAsync($"{plugin.Path}/site-packages/large/data", noise, TestContext.Current.CancellationToken);

        var run = await plugin.PackAsync("--no-check");

        Assert.Matches(@"\.mgrpignore.*\n +9216 KiB  site-packages/large\n", run.Output);
    }

    [Fact]
    public async Task A_package_that_does_not_load_is_not_written_unless_the_check_is_off()
    {
        using var plugin = new PluginFolder("python");
        plugin.Write("module.py", ImportingModule);
        plugin.Write("word.py");
        plugin.Write(".mgrpignore", "word.py");

        var refused = await plugin.PackAsync();

        Assert.Equal(1, refused.ExitCode);
        Assert.Matches(@"does not load, so it was not written: .*'word'.*hello/module\.py, line 1(?s).*ignore.*--no-check", refused.Error);
        Assert.Empty(Directory.GetFiles(plugin.Parent));
        AssertPacked(plugin, await plugin.PackAsync("--no-check"));
    }

    [Theory]
    [InlineData("python", "module.py", "def broken(:", "SyntaxError", false)]
    [InlineData("python", "module.py", "mistyped()", "NameError", false)]
    [InlineData("python", "module.py", "open(__file__ + '.data')", "FileNotFoundError", true)]
    [InlineData("javascript", "index.mjs", "mistyped();", "mistyped is not defined", false)]
    [InlineData("javascript", "index.mjs", "import 'absent';", "'absent'", true)]
    public async Task Only_a_missing_library_or_file_gets_advice_about_what_is_packed(
        string language, string file, string code, string problem, bool hasAdvice)
    {
        using var plugin = new PluginFolder(language);
        plugin.Write(file, code);

        var refused = await plugin.PackAsync();

        Assert.Equal(1, refused.ExitCode);
        Assert.Contains(problem, refused.Error, StringComparison.Ordinal);
        Assert.True(hasAdvice == refused.Error.Contains("A package has", StringComparison.Ordinal), refused.Error);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_module_that_reports_that_it_cannot_run_here_is_packed_with_a_warning()
    {
        using var plugin = new PluginFolder("python");
        plugin.Write("module.py", "from mgr_module import *\nclass Module(MgrModule):\n    can_run = lambda: (False, 'no tape robot')\n");

        var run = await plugin.PackAsync();

        AssertPacked(plugin, run);
        Assert.Contains("warning: the module cannot run on this machine: no tape robot", run.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task A_module_of_ceph_mgr_needs_only_a_version_and_keeps_its_behavior()
    {
        using var plugin = new PluginFolder(language: null);
        plugin.Write("__init__.py", "from .module import Module, StandbyModule");
        plugin.Write("module.py", "from mgr_module import *\nclass Module(MgrModule): pass\nclass StandbyModule(MgrStandbyModule): pass");
        var original = PluginCatalog.Read(plugin.Path);

        Assert.Contains("--version 1.0.0", (await plugin.PackAsync()).Error, StringComparison.Ordinal);
        AssertPacked(plugin, await plugin.PackAsync("--version", "1.0.0"));

        using var package = PackageReader.Open($"{plugin.Parent}/{Package}");
        package.Unpack($"{plugin.Parent}/unpacked/hello", TestContext.Current.CancellationToken);
        var packed = PluginCatalog.Read($"{plugin.Parent}/unpacked/hello");
        Assert.Equal((true, true, original.Limits, "1.0.0"), (packed.IsCephPlugin, packed.ServesStandby, packed.Limits, packed.Version));
        Assert.False(File.Exists($"{plugin.Path}/plugin.json"));
    }

    [Theory]
    [Trait("matrix", "full")]
    [InlineData("requirements.txt", "-e ../word\n")]
    [InlineData("pyproject.toml", "[project]\ndependencies = ['word @ file://PARENT/word', 'mgrp-sdk']\n")]
    public async Task A_local_Python_library_is_packed_whole_and_without_this_machines_paths(string file, string text)
    {
        using var plugin = new PluginFolder("python");
        plugin.Write("module.py", ImportingModule);
        plugin.Write(file, text.Replace("PARENT", plugin.Parent, StringComparison.Ordinal));
        plugin.Write("../word/word.py");
        plugin.Write("../word/backend.py", Backend);
        plugin.Write("../word/pyproject.toml", "[build-system]\nrequires = []\nbuild-backend = 'backend'\nbackend-path = ['.']\n");

        var files = AssertPacked(plugin, await plugin.PackAsync());

        Assert.Contains("site-packages/word_code/word.py", files);
        Assert.DoesNotContain("site-packages/word-1.0.dist-info/direct_url.json", files);
    }

    [Theory]
    [InlineData("word.egg-link", "/home/ada/word")]
    [InlineData("__editable___word_finder.py", "")]
    [InlineData("word.pth", "/home/ada/word/src")]
    public async Task A_link_to_a_library_of_this_machine_is_refused(string file, string text)
    {
        using var plugin = new PluginFolder("python");
        plugin.Write($"site-packages/{file}", text);

        var error = await Assert.ThrowsAsync<CommandLineException>(plugin.CollectAsync);

        Assert.Contains($"{file} points to a library outside the package", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("matrix", "full")]
    public async Task The_build_script_runs_first_and_its_failure_stops_the_packing()
    {
        using var plugin = new PluginFolder("javascript");
        plugin.Write("package.json", """{"main": "dist/index.js", "scripts": {"build": "cp source.js dist/index.js"}}""");
        plugin.Write("dist/index.js", "throw new Error('stale');");

        Assert.Contains("npm failed", (await plugin.PackAsync()).Error, StringComparison.Ordinal);
        plugin.Write("source.js", "module.exports = require('mgrp').defineModule({});");
        Assert.Contains("stale", (await plugin.PackAsync("--no-build")).Error, StringComparison.Ordinal);
        AssertPacked(plugin, await plugin.PackAsync());
    }

    [Theory]
    [InlineData("pack")]
    [InlineData("check")]
    public async Task Misspelled_names_in_the_manifest_are_errors_and_other_modules_commands_are_warnings(string subcommand)
    {
        using var plugin = new PluginFolder(language: null);
        plugin.Write("plugin.json", """
            {"name": "hello", "language": "python", "capabilities": {"documents": ["osdmap"], "commands": ["osd sett", "garden water"]}}
            """);

        var run = await ToolRun.RunMgrpAsync(plugin.Parent, "module", subcommand, "hello");

        Assert.Equal(1, run.ExitCode);
        Assert.Contains("unknown document 'osdmap'; did you mean 'osd_map'?", run.Error, StringComparison.Ordinal);
        Assert.Contains("unknown command 'osd sett'; did you mean 'osd set'?", run.Error, StringComparison.Ordinal);
        Assert.Contains("warning: plugin.json: capabilities.commands: unknown command 'garden water'", run.Error, StringComparison.Ordinal);
    }

    private static string[] AssertPacked(PluginFolder plugin, ToolRun run)
    {
        Assert.True(run.ExitCode == 0, run.Everything);
        using var package = PackageReader.Open($"{plugin.Parent}/{Package}");
        return [.. package.Contents.Files.Select(static file => file.Path)];
    }
}
