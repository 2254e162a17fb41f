using MgrPlatform.Commands;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Features.Distribution;
using MgrPlatform.Modules.Runs.Declarations;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.Sidecar;

/// <summary>A module in which <c>mgrp run</c> looks for a command.</summary>
/// <param name="package">The file that is unpacked to the folder when it is needed, or null.</param>
internal sealed class ModuleCandidate(string folder, string? package, bool isGiven)
{
    /// <summary>These are servers. A single command must not open a port or post alerts.</summary>
    private static readonly string[] Servers = ["rest", "prometheus", "webhook"];

    // An author's module is not cached, because its declarations may depend on files outside its directory.
    private readonly SavedDeclarations? _cache = !isGiven && UserCache.Folder is { } cache ? new SavedDeclarations(cache) : null;
    private ModuleDeclarations? _declarations;

    public string Name { get; private init; } = Path.GetFileName(folder);

    public string Folder => folder;

    /// <summary>It was named with <c>--module</c>.</summary>
    public bool IsGiven => isGiven;

    /// <summary>Null until this process or an earlier one has loaded the module.</summary>
    public ModuleDeclarations? Declarations => _declarations ??= _cache?.Find(Name, Version);

    public CommandTable Commands => CommandTable.Empty.With(Name, Declarations?.Commands ?? []).Table;

    /// <summary>It must have been unpacked. A module without a manifest may write any key.</summary>
    public bool MayWriteStore => !PluginCatalog.Read(folder, PluginOrigin.WorkingCopy).Capabilities.Store.IsEmpty;

    private string Version => field ??= package is null
        ? $"{Product.VersionLine} {PluginCatalog.Read(folder).Stamp:x16}"
        : $"{Product.VersionLine} {package} {File.GetLastWriteTimeUtc(package).Ticks}";

    /// <summary>The bundled modules, and those of the bundled index.</summary>
    /// <param name="scratch">Where packages are unpacked.</param>
    public static IEnumerable<ModuleCandidate> Shipped(string scratch) =>
        Bundled().Concat(Indexed(scratch)).Where(static module => !Servers.Contains(module.Name)).DistinctBy(static module => module.Name);

    public static ModuleCandidate Given(string path, string scratch)
    {
        if (PluginCatalog.HasPluginFiles(path))
        {
            var plugin = PluginCatalog.Read(path, PluginOrigin.WorkingCopy); // The host is stricter if it has a cluster.
            LoadReport.Require(plugin.Name, LoadResult.Inspect(plugin));
            return new ModuleCandidate(plugin.Folder, package: null, isGiven: true) { Name = plugin.Name };
        }

        using var reader = File.Exists(path)
            ? PackageReader.Open(path)
            : throw new CommandLineException($"--module {path} is neither a package nor a directory with a {PluginManifest.FileName}");
        return new ModuleCandidate(Path.Combine(scratch, reader.Contents.Name), path, isGiven: true);
    }

    public void Remember(ModuleDeclarations declarations)
    {
        _declarations = declarations;
        _cache?.Save(Name, Version, declarations);
    }

    public void Unpack(CancellationToken cancellationToken)
    {
        if (package is not null && !Directory.Exists(folder))
        {
            using var reader = PackageReader.Open(package);
            PackedManifest.UnpackAsDirectory(reader, folder, cancellationToken);
        }
    }

    /// <summary>Whether the first words spell the module's name, as <c>pool growth</c> does for <c>pool_growth</c>.</summary>
    public bool IsNamedBy(IReadOnlyList<string> words) =>
        Enumerable.Range(1, Math.Min(words.Count, Name.Length)).Any(count => Letters(string.Concat(words.Take(count))) == Letters(Name))
        || (Name == "fsstatus" && words is ["osd", "status", ..]);

    private static string Letters(string name) => string.Concat(name.Split('-', '_'));

    private static IEnumerable<ModuleCandidate> Bundled() =>
        (Directory.Exists(PluginCatalog.BundledPath) ? Directory.GetDirectories(PluginCatalog.BundledPath) : [])
            .Order(StringComparer.Ordinal)
            .Select(static path => new ModuleCandidate(path, package: null, isGiven: false));

    private static IEnumerable<ModuleCandidate> Indexed(string scratch)
    {
        var file = new PackageOptions().BundledIndex;
        if (!File.Exists(file))
        {
            return [];
        }

        var index = PackageIndex.Parse(File.ReadAllBytes(file));
        var directory = Path.GetDirectoryName(file)!;
        return index.Modules.Select(entry => index.Find(entry.Name, version: null)!).Select(newest =>
            new ModuleCandidate(Path.Combine(scratch, newest.Name), Path.Combine(directory, newest.File), isGiven: false));
    }
}
