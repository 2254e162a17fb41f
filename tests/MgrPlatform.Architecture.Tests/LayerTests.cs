using System.Text.RegularExpressions;

namespace MgrPlatform.Architecture.Tests;

/// <summary>The folders of these projects are layers: each uses only those below it.</summary>
public sealed partial class LayerTests
{
    private static readonly Dictionary<string, string[]> FromTheTop = new()
    {
        ["Monitor"] =
        [
            "Migration", "Daemon", "Connections", "Mkfs", "Dispatch", "Services", "Events", "Commands", "Sessions", "Configuration",
            "Store", "Caps",
        ],
        ["Manager"] =
        [
            "Hosting", "Sidecar", "Term", "Settings", "Role",
            "Server", "Tell", "Backend", "Commands", "State", "Daemons", "Pg", "Caps", "Basics",
        ],
        ["Modules"] =
        [
            "Hosting",
            .. In("Features", "Administration", "Profiling", "Distribution", "Jobs", "Schedules", "Background", "Routes", "Metrics"),
            .. In("Features", "Supervision", "Calls", "Placement", "Documents", "Actions", "Reports"),
            .. In("Control", "Dispatch", "Lifecycle", "Guards"),
            .. In("Runs", "Secrets", "Declarations", "Runtimes", "Sandbox", "Processes", "Packages", "Logs"),
            .. In("Data", "Settings", "Backend", "Catalog", "Options", "Storage", "Findings", "Tables", "Basics"),
        ],
    };

    public static TheoryData<string> Projects => [.. FromTheTop.Keys];

    [Theory]
    [MemberData(nameof(Projects))]
    public void No_layer_uses_one_above_it(string project) => Assert.Empty(FromTheTop[project].SelectMany((layer, index) =>
        UsersOf(project, layer, FromTheTop[project].Skip(index + 1).SelectMany(lower => Files(project, lower)))));

    [Theory]
    [MemberData(nameof(Projects))]
    public void Every_file_is_in_a_layer(string project) =>
        Assert.Equal(Files(project, "").Order(), FromTheTop[project].SelectMany(layer => Files(project, layer)).Order());

    [Fact]
    public void The_base_layer_of_the_monitor_services_uses_no_service()
    {
        var files = Files("Monitor", "Services").ToLookup(path => path.Split('/') is [_, _, _, var service, _, ..] ? service : "");
        var services = files.Select(group => group.Key).Where(service => service.Length > 0);
        Assert.Empty(services.SelectMany(service => UsersOf("Monitor", $"Services/{service}", files[""])));
    }

    /// <summary>The files in the project's root are shared by all folders, or register their subcommands.</summary>
    [Theory]
    [InlineData("Cli", "Plugins")]
    [InlineData("CephTool", "Clusters")]
    public void The_folders_of_the_command_line_form_no_cycle(string project, string knownFolder)
    {
        var folders = Files(project, "").Select(path => path.Split('/')).Where(parts => parts.Length > 3).Select(parts => parts[2]);
        Assert.Contains(knownFolder, folders);
        AssertNoCycle(folders, (folder, others) => UsersOf(project, folder, others.SelectMany(other => Files(project, other))).Any());
    }

    /// <summary>An import that is only for type hints counts too.</summary>
    [Fact]
    public void The_files_of_a_bundled_Python_module_import_each_other_in_no_cycle()
    {
        var imports = Repository.Files("plugins", "*.py").ToDictionary(static path => path, static path => ImportsOf(path).ToList());
        Assert.Contains("plugins/checkup/cluster.py", imports["plugins/checkup/checks/pools.py"]);
        AssertNoCycle(imports.Keys, (file, others) => others.Any(other => imports[other].Contains(file)));
    }

    [Fact]
    public void The_module_host_names_no_feature()
    {
        var features = FromTheTop["Modules"].Where(layer => layer.StartsWith("Features/", StringComparison.Ordinal));
        var host = Repository.Files("src/MgrPlatform.Modules/Hosting", "ModuleHost*.cs");
        Assert.NotEmpty(host);
        Assert.Empty(features.SelectMany(feature => UsersOf("Modules", feature, host)));
    }

    [Theory]
    [InlineData("Manager", "ManagerServices.cs", "SidecarServices.cs", "TermServices.cs")]
    [InlineData("Modules", "HostServices.cs")]
    public void Only_the_registrations_use_the_container(string project, params string[] registrations) => Assert.Equal(
        registrations,
        Files(project, "").Where(path => Repository.Read(path).Contains("IServiceProvider", StringComparison.Ordinal))
            .Select(path => path.Split('/')[^1])
            .Order());

    private static IEnumerable<string> In(string parent, params string[] folders) => folders.Select(folder => $"{parent}/{folder}");

    /// <summary>Removes each part that no other one uses. What remains is in a cycle, or is used by one.</summary>
    private static void AssertNoCycle(IEnumerable<string> parts, Func<string, IEnumerable<string>, bool> isUsedBy)
    {
        var remaining = parts.ToHashSet();
        while (remaining.FirstOrDefault(part => !isUsedBy(part, remaining.Except([part]))) is { } top)
        {
            remaining.Remove(top);
        }

        Assert.Empty(remaining);
    }

    /// <summary>The files that a Python file's relative imports can name. Not all of them exist.</summary>
    private static IEnumerable<string> ImportsOf(string path) =>
        from import in RelativeImport().Matches(Repository.Read(path))
        let package = string.Join('/', path.Split('/')[..^import.Groups["dots"].Length])
        let source = Path.Join(package, import.Groups["source"].Value.Replace('.', '/'))
        from module in import.Groups["name"].Captures.Select(name => $"{source}/{name.Value}").Append(source)
        from file in (string[])[$"{module}.py", $"{module}/__init__.py"]
        select file;

    private static IEnumerable<string> Files(string project, string folder) =>
        Repository.Files(Path.Join($"src/MgrPlatform.{project}", folder), "*.cs");

    // By a using directive, or by the name of one of its types after that of its folder.
    private static IEnumerable<string> UsersOf(string project, string folder, IEnumerable<string> paths)
    {
        var names = Files(project, folder).Select(file => $"{file.Split('/')[^2]}.{Path.GetFileNameWithoutExtension(file)}")
            .Append($"MgrPlatform.{project}.{folder.Replace('/', '.')}").ToList();
        return
            from path in paths
            let text = Repository.Read(path)
            where names.Exists(name => text.Contains(name, StringComparison.Ordinal))
            select $"{path} uses {folder}";
    }

    [GeneratedRegex(@"^ *from (?<dots>\.+)(?<source>[\w.]*) import \(?\s*((?<name>\w+)(,\s*)?)+", RegexOptions.Multiline)]
    private static partial Regex RelativeImport();
}
