using System.CommandLine;
using MgrPlatform.Cli.Daemons;
using MgrPlatform.Cli.PackageFiles;
using MgrPlatform.DevHost;
using MgrPlatform.Modules.Data.Catalog;
using Microsoft.Extensions.Logging;

namespace MgrPlatform.Cli.Plugins;

/// <summary>The options of every subcommand that loads one plugin.</summary>
internal sealed class StartOptions
{
    private readonly Option<string[]> _given = GivenOption.CreateFlag();
    private readonly Option<string> _store = GivenStore.CreateFlag();

    public RunOptions Run { get; } = new();

    public void AddTo(Command command)
    {
        command.Options.Add(_given);
        Run.AddInterpreters(command);
    }

    /// <summary>For the subcommands that start the module, and do not only load it.</summary>
    public void AddStore(Command command) => command.Options.Add(_store);

    /// <exception cref="CommandLineException">An option has no name, or the export cannot be read.</exception>
    public StartState StateIn(ParseResult parsed) => new(GivenIn(parsed), GivenStore.Read(parsed.GetValue(_store)));

    public GivenOption[] GivenIn(ParseResult parsed) => [.. (parsed.GetValue(_given) ?? []).Select(GivenOption.Parse)];

    /// <summary>Options for a dev cluster that runs this plugin. The caller supplies the directory.</summary>
    public DevOptions ClusterFor(ParseResult parsed, Plugin plugin) =>
        new("", 1, 1, null, [plugin.Folder, .. FindCalledModules(plugin)], Run.PythonOf(parsed), Run.NodeOf(parsed), LogLevel.Information)
        {
            HasBundledModules = false,

            // An unpacked package must work with its own files.
            FindLibraries = found => plugin.Origin == PluginOrigin.WorkingCopy && found.Folder == plugin.Folder
                ? WorkspaceLibraries.Find(found)
                : [],
        };

    /// <summary>Ceph's modules call these two without handling their absence, because they are always on.</summary>
    private static IEnumerable<string> FindCalledModules(Plugin plugin) =>
        from name in (string[])["progress", "crash"]
        let sibling = Path.GetFullPath(Path.Combine(plugin.Folder, "..", name))
        let folder = plugin is { HasCephLifeCycle: true, IsPartOfCeph: false } ? Path.Combine(CephModules.DefaultFolder, name) : sibling
        where plugin.IsCephPlugin && name != plugin.Name && Directory.Exists(folder) && CephModules.Contains(folder)
        select folder;
}
