namespace MgrPlatform.Architecture.Tests;

/// <summary>The folders of these projects are layers: each uses only those below it.</summary>
public sealed class LayerTests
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
            "Administration", "Profiling", "Distribution", "Jobs", "Schedules", "Background",
            "Routes", "Metrics", "Supervision", "Calls", "Placement", "Documents",
            "Actions", "Reports",
            "Dispatch", "Lifecycle", "Guards",
            "Secrets", "Declarations", "Runtimes", "Sandbox", "Processes", "Packages", "Logs", "Settings", "Backend", "Catalog", "Storage",
            "Options", "Findings", "Tables", "Basics",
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
        Assert.Equal(FromTheTop[project].Order(), Files(project, "").Select(path => path.Split('/')[2]).Distinct().Order());

    [Fact]
    public void The_base_layer_of_the_monitor_services_uses_no_service()
    {
        var files = Files("Monitor", "Services").ToLookup(path => path.Split('/') is [_, _, _, var service, _, ..] ? service : "");
        var services = files.Select(group => group.Key).Where(service => service.Length > 0);
        Assert.Empty(services.SelectMany(service => UsersOf("Monitor", $"Services/{service}", files[""])));
    }

    /// <summary>The files in the project's root are shared by all folders, or register their subcommands.</summary>
    [Fact]
    public void The_folders_of_the_command_line_form_no_cycle()
    {
        var remaining = Files("Cli", "").Select(path => path.Split('/')).Where(parts => parts.Length > 3).Select(parts => parts[2])
            .ToHashSet();
        Assert.Contains("Plugins", remaining);
        bool IsUnused(string folder) => !UsersOf("Cli", folder, remaining.Except([folder]).SelectMany(other => Files("Cli", other))).Any();

        while (remaining.FirstOrDefault(IsUnused) is { } top)
        {
            remaining.Remove(top);
        }

        Assert.Empty(remaining);
    }

    [Fact]
    public void The_module_host_names_no_feature()
    {
        var features = FromTheTop["Modules"].Skip(1).TakeWhile(layer => layer != "Dispatch");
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
}
