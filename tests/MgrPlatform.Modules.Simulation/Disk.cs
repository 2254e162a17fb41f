using System.Collections.Immutable;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Distribution;
using MgrPlatform.Modules.Packages;

namespace MgrPlatform.Modules.Simulation;

/// <summary>A manager's plugin directories, package cache and state directory.</summary>
internal sealed class Disk(World world) : ILocalFiles, IPackageFiles
{
    public const string PluginPath = "/simulated/plugins";
    public const int Full = 28;
    public const int ReadOnly = 30;

    private const string PackagePath = "/simulated/packages";

    private readonly SortedDictionary<string, Plugin> _folders = new(StringComparer.Ordinal);
    private ulong _lastStamp;

    /// <summary>The errno of every write, or 0.</summary>
    public int WriteError { get; set; }

    /// <summary>The modules whose directory was moved away. It returns with the same stamp.</summary>
    public HashSet<string> Missing { get; } = [];

    public IReadOnlyList<Plugin> Hidden => [];

    public void Save(Code code) => Put($"{PluginPath}/{code.Name}", code);

    public ImmutableSortedDictionary<string, Plugin> Scan(IReadOnlyList<string> paths, bool readsAll) => _folders.Values
        .Where(plugin => Exists(plugin) && (!IsPackage(plugin.Folder) || paths.Contains(plugin.Folder)))
        .ToImmutableSortedDictionary(static plugin => plugin.Name, static plugin => plugin, StringComparer.Ordinal);

    // Otherwise the host scans rarely, which makes long outages cheap.
    public bool NeedsScans(IReadOnlySet<string> enabled) => world.RunsMisbehave;

    public bool Exists(Plugin plugin) => _folders.ContainsKey(plugin.Folder) && !Missing.Contains(plugin.Name);

    public Plugin ReadAgain(Plugin plugin) => _folders[plugin.Folder];

    public string EnsureDataFolder(string path)
    {
        ProbeWrite(path);
        return path;
    }

    public void ProbeWrite(string folder)
    {
        if (WriteError != 0)
        {
            // Real errors name a temporary file, so their text differs each time.
            var cause = WriteError == Full ? "No space left on device" : "Read-only file system";
            throw new IOException($"{cause} : '/simulated/{++_lastStamp}'", WriteError);
        }
    }

    public string FolderOf(string sha256, string module) => $"{PackagePath}/{sha256}/{module}";

    public bool Has(string sha256, string module) => _folders.ContainsKey(FolderOf(sha256, module));

    public async Task EnsureAsync(string module, StoredPackage package, PackageStore store, CancellationToken cancellationToken)
    {
        if (!Has(package.Sha256, module))
        {
            await world.DelayUpToAsync(2);
            await world.Monitors.Outage.WhenUp.WaitAsync(cancellationToken);
            ProbeWrite(PackagePath);
            Put(FolderOf(package.Sha256, module), world.Versions[package.Version]);
        }
    }

    public void Keep(IReadOnlySet<string> checksums)
    {
        foreach (var folder in _folders.Keys.Where(folder => IsPackage(folder) && !checksums.Contains(folder.Split('/')[^2])).ToList())
        {
            _folders.Remove(folder);
        }
    }

    private static bool IsPackage(string folder) => folder.StartsWith(PackagePath, StringComparison.Ordinal);

    private void Put(string folder, Code code) => _folders[folder] = code.ToPlugin(folder, ++_lastStamp);
}
