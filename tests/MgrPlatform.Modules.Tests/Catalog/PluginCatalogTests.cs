using System.Diagnostics;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Modules.Tests.Catalog;

public sealed class PluginCatalogTests : IDisposable
{
    private const string Manifest = """{"name": "NAME", "language": "python", "version": "VERSION"}""";
    private readonly PluginFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void The_first_path_wins_when_two_plugins_have_the_same_name()
    {
        Write("one/hello", "1");
        Write("two/hello", "2");
        Write("two/other", "2");

        var found = PluginCatalog.Scan([_folder.At("one"), _folder.At("nowhere"), _folder.At("two")]);

        Assert.Equal([("hello", "1"), ("other", "2")], found.Values.Select(plugin => (plugin.Name, plugin.Version)));
    }

    [Theory]
    [InlineData("")]
    [InlineData("/")]
    public void A_path_may_be_a_plugin_itself(string end)
    {
        Write("hello", "1");

        var plugin = Assert.Single(PluginCatalog.Scan([_folder.At("hello") + end])).Value;

        Assert.Equal(("hello", _folder.At("hello"), null), (plugin.Name, plugin.Folder, plugin.Problem));
    }

    [Fact]
    public void Ceph_mgr_module_folders_are_plugins_with_all_capabilities()
    {
        _folder.Write("status/__init__.py", "from .module import Module\n");
        _folder.Write("status/module.py", "");
        _folder.Write("plain/module.py", "");

        var found = PluginCatalog.Scan([_folder.Path]);

        Assert.Equal(["plain", "status"], found.Keys);
        Assert.All(
            found.Values,
            plugin => Assert.True(
                plugin is { IsCephPlugin: true, Kind: "python (ceph)", Capabilities.IsUnrestricted: true, Limits.Concurrency: 1 }));
    }

    [Fact]
    public void Entries_that_are_not_plugins_are_skipped()
    {
        _folder.Write("package/__init__.py", "VERSION = 5\n");
        _folder.Write("docs/readme.md", "");
        _folder.Write(".git/module.py", "");
        _folder.Write("Upper/module.py", "");
        _folder.Write("module.txt", "");

        Assert.Empty(PluginCatalog.Scan([_folder.Path]));
    }

    [Fact]
    public void A_plugin_with_an_invalid_manifest_is_listed_with_its_problem()
    {
        var file = _folder.Write("hello/plugin.json", """{"name": "bye", "language": "python"}""");
        var broken = _folder.Write("broken/plugin.json", "{");

        var found = PluginCatalog.Scan([_folder.Path]);

        Assert.Equal($"{file}: name: 'bye' must be the folder's name, 'hello'", found["hello"].Problem);
        Assert.StartsWith($"{broken}: plugin.json is not JSON: line 1", found["broken"].Problem, StringComparison.Ordinal);
        Assert.False(found["broken"].IsCephPlugin);
    }

    [Theory]
    [InlineData("mkfifo", "plugin.json", "plugin.json is not a regular file")]
    [InlineData("truncate -s 100G", "plugin.json", "plugin.json is longer than 262144 bytes")]
    [InlineData("mkfifo", "__init__.py", null)]
    [InlineData("truncate -s 100G", "__init__.py", null)]
    public void An_abnormal_file_in_one_plugin_folder_does_not_block_the_scan(string command, string file, string? problem)
    {
        Write("other", "1");
        Directory.CreateDirectory(_folder.At("evil"));
        using var shell = Process.Start("sh", ["-c", $"{command} {_folder.At("evil")}/{file}"]);
        shell.WaitForExit();

        var found = PluginCatalog.Scan([_folder.Path]);

        Assert.Null(found["other"].Problem);
        Assert.Equal(problem is null ? null : $"{_folder.At("evil")}/{file}: {problem}", found.GetValueOrDefault("evil")?.Problem);
    }

    [Fact]
    public void A_missing_folder_is_reported_as_a_problem_without_throwing() =>
        Assert.Contains("cannot be read", PluginCatalog.Read(_folder.At("gone")).Problem, StringComparison.Ordinal);

    private void Write(string folder, string version) =>
        _folder.Write(
            $"{folder}/plugin.json",
            Manifest.Replace("NAME", Path.GetFileName(folder), StringComparison.Ordinal)
                .Replace("VERSION", version, StringComparison.Ordinal));
}
