using System.Collections.Immutable;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Backend;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Declarations;

namespace MgrPlatform.Modules.Hosting;

/// <content>Getting to know the modules that are not enabled.</content>
public sealed partial class ModuleHost
{
    private static readonly LoadResult NotFound = new("it is not in the plugin paths");

    /// <summary>The modules in the plugin paths with their stored options, for the beacons that precede a host's first report.</summary>
    public static ImmutableArray<ModuleReport> ListStored(ImmutableArray<string> pluginPaths, string stateDirectory)
    {
        var files = new DeclarationFiles(stateDirectory);
        return [.. PluginCatalog.Scan(pluginPaths).Values.Select(Describe)];

        ModuleReport Describe(Plugin plugin)
        {
            var stored = plugin.Problem is null ? files.Find(plugin.Name, [])?.Declarations : null;
            return new ModuleReport(plugin.Name, plugin.Problem is null, plugin.Problem ?? "", stored?.Options ?? [], [])
            {
                AreOptionsUnknown = plugin.Problem is null && stored is null,
                HasStrictOptions = !plugin.IsCephPlugin,
            };
        }
    }

    /// <summary>Completes when the commands of all modules are known, enabled or not.</summary>
    public Task WhenDescribedAsync(CancellationToken cancellationToken) =>
        _signals.WhenAsync(() => _loop.Disabled.AreDescribed, cancellationToken);

    /// <summary>Completes when <see cref="Commands"/> has those of Ceph's modules, also from a previous manager.</summary>
    public async Task WhenCephCommandsListedAsync(CancellationToken cancellationToken)
    {
        if (!_commands.HasInheritedCephCommands && !_loop.Disabled.AreCephCommandsKnown)
        {
            // A module that is enabled meanwhile lists its commands only when it has loaded.
            await _signals.WhenAsync(() => _loop.Disabled.AreCephCommandsKnown && _loop.AreModulesSettled(), cancellationToken);
        }
    }

    /// <summary>Loads a module without starting it.</summary>
    public async Task<LoadResult> DescribeAsync(string module, CancellationToken cancellationToken) =>
        Discover(module) is { } agent ? await LoadResult.LoadAsync(agent, _commands, cancellationToken) : NotFound;

    /// <summary>Takes what a module declared to another host, so that setting its secrets does not load it again.</summary>
    public void Recall(string module, ModuleDeclarations declarations) =>
        Discover(module)?.Recall(new ModuleDescription(Stamp: null, declarations));

    /// <summary>Also finds a module whose directory has appeared since the last scan.</summary>
    private ModuleAgent? Discover(string module)
    {
        if (_modules.Find(module) is null)
        {
            _registry.Scan(isFirst: false, atOnce: module);
        }

        return _modules.Find(module);
    }
}
