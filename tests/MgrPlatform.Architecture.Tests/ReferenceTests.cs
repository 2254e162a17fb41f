using System.Xml.Linq;

namespace MgrPlatform.Architecture.Tests;

/// <summary>The project references that the table in docs/ARCHITECTURE.md allows.</summary>
public sealed class ReferenceTests
{
    private const string Prefix = "MgrPlatform.";

    private static readonly Dictionary<string, string[]> Allowed = new()
    {
        ["Wire"] = [],
        ["Linux"] = [],
        ["Threading"] = [],
        ["Sqlite"] = [],
        ["Messenger"] = ["Linux", "Threading", "Wire"],
        ["Commands"] = ["Linux", "Threading", "Wire"],
        ["Configuration"] = ["Wire"],
        ["Client"] = ["Commands", "Configuration", "Linux", "Messenger", "Wire"],
        ["Consensus"] = [],
        ["Contract"] = [],
        ["Monitor"] = ["Commands", "Configuration", "Consensus", "Linux", "Messenger", "Sqlite", "Wire"],
        ["Placement"] = ["Commands", "Configuration", "Contract", "Monitor", "PluginSdk", "Snapshots", "Wire"],
        ["Manager"] =
        [
            "Client", "Commands", "Configuration", "Contract", "Linux", "Messenger", "Modules", "Placement", "PluginSdk", "Snapshots",
            "Sqlite", "Threading", "Wire",
        ],
        ["Modules"] = ["Commands", "Configuration", "Contract", "Linux", "PluginSdk", "Script", "Threading"],
        ["BuildTasks"] = [],
        ["Script"] = [],
        ["Script.Native"] = ["Script"],
        ["SharedRunner"] = ["Linux", "PluginSdk.Runner", "Script"],
        ["Snapshots"] = ["Configuration", "Wire"],
        ["DevCluster"] = ["Client", "Commands", "Messenger", "Snapshots", "Wire"],
        ["CephTool"] = ["Client", "Commands", "Configuration", "Linux", "Wire"],
        ["Logging"] = ["Commands"],
        ["DevHost"] =
        [
            "CephTool", "Client", "Commands", "Configuration", "DevCluster", "Logging", "Manager", "Messenger", "Modules", "Monitor",
            "Snapshots", "Wire",
        ],
        ["Cli.Native"] = ["CephTool"],
        ["Daemons.Native"] = ["CephTool", "Cli", "Linux", "Wire"],
        ["Cli"] =
        [
            "CephTool", "Client", "Commands", "Configuration", "Contract", "DevCluster", "DevHost", "Linux", "Logging", "Manager",
            "Messenger", "Modules", "Monitor", "Placement", "Snapshots", "Threading", "Wire",
        ],
        ["PluginSdk"] = [],
        ["PluginSdk.Runner"] = ["PluginSdk"],
        ["PluginSdk.Testing"] = ["PluginSdk"],
    };

    public static TheoryData<string> Projects =>
        [.. Repository.Files("src", "*.csproj").Concat(Repository.Files("plugin-sdk", "*.csproj"))
            .Where(path => !path.Contains("conformance", StringComparison.Ordinal))
            .Where(path => !path.StartsWith("plugin-sdk/examples/", StringComparison.Ordinal))];

    public static TheoryData<string> Plugins =>
        [.. Repository.Files("plugins", "*.csproj").Where(path => !path.Contains("test", StringComparison.OrdinalIgnoreCase))];

    [Theory]
    [MemberData(nameof(Projects))]
    public void A_project_has_exactly_the_references_in_the_table(string project)
    {
        var name = Path.GetFileNameWithoutExtension(project)[Prefix.Length..];

        Assert.True(Allowed.TryGetValue(name, out var allowed), $"{name} is not in the table of ReferenceTests and docs/ARCHITECTURE.md");
        Assert.Equal(allowed.Select(reference => Prefix + reference).Order(), References(project).Order());
    }

    [Theory]
    [MemberData(nameof(Plugins))]
    public void A_plugin_sees_the_sdk_only(string project)
    {
        Assert.Equal(["MgrPlatform.PluginSdk"], [.. References("plugins/Directory.Build.targets"), .. References(project)]);
        Assert.DoesNotMatch(@"\.\./|RepositoryRoot", Repository.Read(project));
    }

    [Theory]
    [InlineData("*.csproj", "<AllowUnsafeBlocks>")]
    [InlineData("*.cs", "[LibraryImport(")]
    [InlineData("*.cs", "[DllImport(")]
    public void Only_the_linux_project_has_unsafe_code_and_system_calls(string files, string text) =>
        Assert.Empty(Repository.Files("src", files)
            .Where(path => !path.StartsWith("src/MgrPlatform.Linux/", StringComparison.Ordinal))
            .Where(path => Repository.Read(path).Contains(text, StringComparison.Ordinal)));

    /// <summary>Assembly references only. A reference with ReferenceOutputAssembly=false just orders the build.</summary>
    private static string[] References(string project) =>
    [
        .. XDocument.Parse(Repository.Read(project)).Descendants("ProjectReference")
            .Where(reference => (string?)reference.Attribute("ReferenceOutputAssembly") != "false")
            .Select(reference => Path.GetFileNameWithoutExtension((string)reference.Attribute("Include")!)),
    ];
}
