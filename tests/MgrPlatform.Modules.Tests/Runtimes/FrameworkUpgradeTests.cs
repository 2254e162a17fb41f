using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Runtimes.DotNet;
using MgrPlatform.Modules.Tests.Catalog;

namespace MgrPlatform.Modules.Tests.Runtimes;

/// <summary><c>tests/assets/manager/nuget-packages.sh</c> runs real packages.</summary>
public sealed class FrameworkUpgradeTests : IDisposable
{
    private readonly PluginFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("System.Text.Json", "12.0.0.0", true)]
    [InlineData("Microsoft.Extensions.Logging.Abstractions", "12.0.0.0", true)]
    [InlineData("Microsoft.Extensions.Logging.Abstractions", "11.0.0.0", false)]
    [InlineData("Microsoft.Data.Sqlite", "12.0.0.0", false)]
    public void Only_a_newer_framework_assembly_replaces_the_frameworks_copy(string name, string version, bool replaces)
    {
        Write("child", name, version);

        Assert.Equal(replaces, !FrameworkUpgrades.Of(_folder.At("m/m.dll")).IsEmpty);
        Assert.Null(FrameworkUpgrades.FindConflict(PluginCatalog.Read(_folder.At("m")), _folder.At("m/m.dll")));
    }

    [Theory]
    [InlineData("shared")]
    [InlineData("host")]
    public void A_conflict_names_the_projects_own_package_and_the_version_to_use(string isolation)
    {
        Write(isolation, "System.Text.Json", "12.0.0.0");

        var conflict = FrameworkUpgrades.FindConflict(PluginCatalog.Read(_folder.At("m")), _folder.At("m/m.dll"));

        Assert.Matches($"{isolation}. does not allow Client 3.0.0, because System.Text.Json 12.0 .* Use version 11.0.x ", conflict);
    }

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("""{"runtimeTarget": {"name": 1}}""")]
    [InlineData("""{"runtimeTarget": {"name": "t"}, "targets": {"t": {"a": 1, "a": 2}}}""")]
    public void A_damaged_dependency_file_is_left_to_the_runner(string text)
    {
        _folder.Write("m/m.deps.json", text);

        Assert.True(FrameworkUpgrades.Of(_folder.At("m/m.dll")).IsEmpty);
    }

    private void Write(string isolation, string name, string version)
    {
        _folder.Write("m/plugin.json", $$"""{"name": "m", "version": "1.0.0", "language": "dotnet", "isolation": "{{isolation}}"}""");
        _folder.Write($"m/{name}.dll", "");
        _folder.Write("m/m.deps.json", $$"""
            {
              "runtimeTarget": { "name": "t" },
              "targets": {
                "t": {
                  "m/1.0.0": { "dependencies": { "Client": "3.0.0", "Other": "1.0.0" }, "runtime": { "m.dll": { } } },
                  "Other/1.0.0": { },
                  "Client/3.0.0": { "dependencies": { "{{name}}": "12.0.1" } },
                  "{{name}}/12.0.1": { "runtime": { "lib/net11.0/{{name}}.dll": { "assemblyVersion": "{{version}}" } } }
                }
              }
            }
            """);
    }
}
