using System.CommandLine;
using MgrPlatform.DevHost;
using MgrPlatform.Modules.Control.Lifecycle.Machine;
using MgrPlatform.Modules.Data.Catalog;

namespace MgrPlatform.Cli.Plugins;

/// <summary>The modules that <c>--with</c> runs next to the one under development. Disposing deletes the unpacked packages.</summary>
internal sealed class OtherModules : IDisposable
{
    private readonly List<UnpackedPackage> _packages = [];
    private readonly List<Plugin> _plugins = [];

    /// <exception cref="CommandLineException">A module does not exist, cannot load, or has a version that another one excludes.</exception>
    public OtherModules(Plugin main, IEnumerable<string> paths, CancellationToken cancellationToken)
    {
        try
        {
            List<Plugin> given = [.. paths.Select(path => Read(path, cancellationToken))];
            List<Plugin> all = [main, .. given];
            given.ForEach(SinglePlugin.Inspect);
            RefuseConflicts(all);
            Missing = [.. all.SelectMany(RequiredBy).Except(all.Select(static plugin => plugin.Name))];

            // A module may call those that it requires as soon as it starts. Modules that require each other keep their order.
            while (given.Count > 0)
            {
                var next = given.Find(plugin => !given.Exists(other => RequiredBy(plugin).Contains(other.Name))) ?? given[0];
                _plugins.Add(next);
                given.Remove(next);
            }
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>In the order in which they start.</summary>
    public IReadOnlyList<Plugin> Plugins => _plugins;

    /// <summary>The names of the modules that are required, but not given.</summary>
    public IReadOnlyList<string> Missing { get; }

    public IEnumerable<string> Notes => Missing.Select(static name => $"the required module {name} is not loaded; add it with --with");

    public static Option<string[]> CreateFlag() => new("--with")
    {
        Description = "Also run this module: a plugin's directory, a package or a bundled module's name; can be repeated",
        HelpName = "module",
    };

    /// <summary>Enables them one after the other.</summary>
    /// <returns>Why each module that has failed does not start.</returns>
    public async Task<List<string>> EnableAsync(LocalCluster cluster, CancellationToken cancellationToken)
    {
        List<string> problems = [];
        foreach (var plugin in _plugins)
        {
            var status = await SinglePlugin.EnableAsync(cluster, plugin, StartState.None, cancellationToken);
            if (status.State != ModuleState.Running)
            {
                problems.Add($"module '{plugin.Name}' does not start: {status.Reason}");
            }
        }

        return problems;
    }

    public void Dispose() => _packages.ForEach(static package => package.Dispose());

    private static IEnumerable<string> RequiredBy(Plugin plugin) =>
        plugin.Manifest?.Requires.Modules.Select(static required => required.Name) ?? [];

    private static void RefuseConflicts(List<Plugin> all)
    {
        foreach (var plugin in all)
        {
            if (all.Count(other => other.Name == plugin.Name) > 1)
            {
                throw new CommandLineException($"the module {plugin.Name} is given twice; remove one --with");
            }

            foreach (var (name, versions) in plugin.Manifest?.Requires.Modules ?? [])
            {
                if (all.Find(other => other.Name == name) is { } found && versions?.Contains(found.Version) == false)
                {
                    throw new CommandLineException(
                        $"{plugin.Name} requires {name} {versions}, but the given one has the version '{found.Version}'", ExitCode.Failure);
                }
            }
        }
    }

    private Plugin Read(string path, CancellationToken cancellationToken)
    {
        if (UnpackedPackage.IfPackage(path, cancellationToken) is { } package)
        {
            _packages.Add(package);
            return package.Plugin;
        }

        var bundled = Path.Combine(PluginCatalog.BundledPath, path);
        return SinglePlugin.Read(!Directory.Exists(path) && PluginCatalog.IsValidName(path) && Directory.Exists(bundled) ? bundled : path);
    }
}
