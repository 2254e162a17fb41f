using MgrPlatform.Cli.PackageFiles;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.TestKit;
using MgrPlatform.TestKit.Hosting;

namespace MgrPlatform.Cli.Tests.Packages;

/// <summary>The plugin's parent directory is an npm workspace.</summary>
public sealed class WorkspaceLibrariesTests : IDisposable
{
    private static readonly string[] Shipped =
    [
        "labels/index.js", "labels/lib/a.js", "labels/package.json", "node_modules/units/index.js", "node_modules/units/package.json",
        "node_modules/units/node_modules/inner/package.json",
    ];

    private static readonly string[] Others =
        [".env", "labels/.env", "labels/lib/.token", "labels/node_modules/lint/package.json", "node_modules/tsc/package.json", "keys/id"];

    private readonly PluginFolder _plugin = new("javascript");

    public WorkspaceLibrariesTests()
    {
        foreach (var file in Shipped.Concat(Others))
        {
            _plugin.Write($"../{file}", "{}");
        }

        _plugin.Write("package.json", """{"dependencies": {"labels": "*"}, "devDependencies": {"tsc": "1"}}""");
        _plugin.Write("../labels/package.json", """{"dependencies": {"units": "1"}, "devDependencies": {"lint": "1"}}""");
        _plugin.Write("../labels/index.js", "require('units');");
        _plugin.Write("../node_modules/units/package.json", """{"dependencies": {"inner": "1"}}""");
        _plugin.Link("../node_modules/labels", "../labels");
    }

    public void Dispose() => _plugin.Dispose();

    [Fact]
    public async Task The_readable_files_are_those_of_the_package()
    {
        var (_, packed) = await _plugin.CollectAsync();

        Assert.Equal(Shipped, FindReadable());
        Assert.Equal(Shipped.Length, packed.Count(static file => file.StartsWith("node_modules/", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_link_does_not_make_its_target_readable()
    {
        _plugin.Link("node_modules/keys", "../../keys");
        _plugin.Link("../labels/keys", "../keys");

        Assert.Equal(Shipped, FindReadable());
    }

    [Fact]
    [Trait("tier", "slow")]
    public async Task A_checked_module_imports_its_libraries_and_is_denied_the_rest_of_the_workspace()
    {
        Require.Runtime("node");
        _plugin.Write("index.mjs", "import 'labels';\nimport fs from 'node:fs';\nfs.readFileSync('../labels/.env');\n");

        var run = await ToolRun.RunMgrpAsync(_plugin.Parent, ["module", "check", "hello", "--osds", "0"]);

        Assert.Contains($"does not allow the module to open {_plugin.Parent}/labels/.env", run.Everything, StringComparison.Ordinal);
    }

    private IEnumerable<string> FindReadable()
    {
        var granted = WorkspaceLibraries.Find(PluginCatalog.Read(_plugin.Path))
            .Select(static path => File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path)
            .ToList();
        return Shipped.Concat(Others).Where(
            file => granted.Exists(path => $"{_plugin.Parent}/{file}/".StartsWith($"{path}/", StringComparison.Ordinal)));
    }
}
