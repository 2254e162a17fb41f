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
    private readonly Option<string[]> _with = OtherModules.CreateFlag();

    public RunOptions Run { get; } = new();

    public void AddTo(Command command)
    {
        command.Options.Add(_given);
        Run.AddInterpreters(command);
    }

    /// <summary>For the subcommands that start the module, and do not only load it.</summary>
    public void AddStoreAndModules(Command command)
    {
        command.Options.Add(_store);
        command.Options.Add(_with);
    }

    /// <inheritdoc cref="OtherModules(Plugin, IEnumerable{string}, CancellationToken)" path="/exception"/>
    public OtherModules ModulesIn(ParseResult parsed, Plugin plugin, CancellationToken cancellationToken) =>
        new(plugin, parsed.GetValue(_with) ?? [], cancellationToken);

    /// <exception cref="CommandLineException">An option has no name, or the export cannot be read.</exception>
    public StartState StateIn(ParseResult parsed) => new(GivenIn(parsed), GivenStore.Read(parsed.GetValue(_store)));

    public GivenOption[] GivenIn(ParseResult parsed) => [.. (parsed.GetValue(_given) ?? []).Select(GivenOption.Parse)];

    /// <summary>Options for a dev cluster that runs this plugin. The caller supplies the directory.</summary>
    public DevOptions ClusterFor(ParseResult parsed, Plugin plugin, OtherModules? others = null)
    {
        List<Plugin> all = [plugin, .. others?.Plugins ?? []];
        var paths = all.Select(static each => each.Folder).Concat(all.SelectMany(FindCalledModules)).Distinct();
        return new DevOptions("", 1, 1, null, [.. paths], Run.PythonOf(parsed), Run.NodeOf(parsed), LogLevel.Information)
        {
            HasBundledModules = false,

            // An unpacked package must work with its own files.
            FindLibraries = found => all.Exists(each => each.Origin == PluginOrigin.WorkingCopy && each.Folder == found.Folder)
                ? WorkspaceLibraries.Find(found)
                : [],
        };
    }

    /// <summary>Ceph's modules call these two without handling their absence, because they are always on.</summary>
    private static IEnumerable<string> FindCalledModules(Plugin plugin) =>
        from name in (string[])["progress", "crash"]
        let sibling = Path.GetFullPath(Path.Combine(plugin.Folder, "..", name))
        let folder = plugin is { HasCephLifeCycle: true, IsPartOfCeph: false } ? Path.Combine(CephModules.DefaultFolder, name) : sibling
        where plugin.IsCephPlugin && name != plugin.Name && Directory.Exists(folder) && CephModules.Contains(folder)
        select folder;
}
