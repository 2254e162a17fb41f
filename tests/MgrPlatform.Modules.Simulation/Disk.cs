using System.Collections.Immutable;
using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Simulation;

/// <summary>A manager's plugin directories and state directory. Packages are real files, which the package commands need.</summary>
internal sealed class Disk(World world) : ILocalFiles, IPackageFiles
{
    public const string PluginPath = "/simulated/plugins";
    public const int Full = 28;
    public const int ReadOnly = 30;

    private readonly SortedDictionary<string, Plugin> _folders = new(StringComparer.Ordinal);

    // By folder. The host asks for them in each turn of its loop, and system calls would be most of a seed's cost.
    private readonly Dictionary<string, Plugin> _packages = [];
    private ulong _lastStamp;

    /// <summary>The cache of the manager's current term.</summary>
    public PackageCache Cache { get; set; } = null!;

    /// <summary>The errno of every write, or 0.</summary>
    public int WriteError { get; set; }

    /// <summary>The host's small writes succeed, and a module's large ones fail.</summary>
    public bool IsNearlyFull { get; set; }

    /// <summary>The modules whose directory was moved away. It returns with the same stamp.</summary>
    public HashSet<string> Missing { get; } = [];

    /// <summary>The versions whose packages it cannot fetch.</summary>
    public HashSet<int> Unfetchable { get; } = [];

    public IReadOnlyList<Plugin> Hidden => [];

    public void Save(Code code)
    {
        var folder = $"{PluginPath}/{code.Name}";
        _folders[folder] = code.ToPlugin(folder, ++_lastStamp);
    }

    public ImmutableSortedDictionary<string, Plugin> Scan(IReadOnlyList<string> paths, bool readsAll) => paths
        .Where(static path => path != PluginPath).Select(FindPackage).OfType<Plugin>()
        .Concat(_folders.Values.Where(Exists))
        .DistinctBy(static plugin => plugin.Name)
        .ToImmutableSortedDictionary(static plugin => plugin.Name, static plugin => plugin, StringComparer.Ordinal);

    // Otherwise the host scans rarely, which makes long outages cheap.
    public bool NeedsScans(IReadOnlySet<string> enabled) => world.RunsMisbehave;

    public bool Exists(Plugin plugin) =>
        _folders.ContainsKey(plugin.Folder) ? !Missing.Contains(plugin.Name) : FindPackage(plugin.Folder) is not null;

    public Plugin ReadAgain(Plugin plugin) => _folders.GetValueOrDefault(plugin.Folder) ?? PluginCatalog.ReadAgain(plugin);

    public string EnsureDataFolder(string path) => path;

    public void ProbeWrite(string folder)
    {
        if (WriteError != 0)
        {
            // Real errors name a temporary file, so their text differs each time.
            var cause = WriteError == Full ? "No space left on device" : "Read-only file system";
            throw new IOException($"{cause} : '/simulated/{++_lastStamp}'", WriteError);
        }
    }

    public string FolderOf(string sha256, string module) => Cache.FolderOf(sha256, module);

    public bool Has(string sha256, string module) => FindPackage(FolderOf(sha256, module)) is not null;

    public async Task EnsureAsync(string module, StoredPackage package, PackageStore store, CancellationToken cancellationToken)
    {
        if (!Has(package.Sha256, module))
        {
            await world.DelayUpToAsync(2);
            if (Unfetchable.Contains(world.Versions[package.Version].Version))
            {
                throw new CommandException(Errno.InputOutput, "the download has failed");
            }

            ProbeWrite(FolderOf(package.Sha256, module));
            await Cache.EnsureAsync(module, package, store, cancellationToken);
        }
    }

    public void Keep(IReadOnlySet<string> checksums)
    {
        Cache.Keep(checksums);
        _packages.Clear();
    }

    private Plugin? FindPackage(string folder)
    {
        if (!_packages.TryGetValue(folder, out var plugin) && Directory.Exists(folder))
        {
            _packages[folder] = plugin = PluginCatalog.Read(folder, PluginOrigin.Package);
        }

        return plugin;
    }
}
