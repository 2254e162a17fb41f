using System.Text.Json;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.PackageFiles;

/// <summary>
/// Builds a package's <c>node_modules</c> from the dependency graph, as Node.js resolves it. A copy of the directory would not do:
/// pnpm and workspaces depend on symbolic links, and only npm records which packages are for development.
/// </summary>
internal sealed class NodeLibraries(string pluginFolder, FileSet files, IgnoreFile ignored, DefaultExclusions defaults)
{
    private const string Modules = NodePackage.Modules;

    private static readonly string[] RuntimeSections =
        ["dependencies", "optionalDependencies", "peerDependencies", "bundleDependencies", "bundledDependencies"];

    private readonly NodePackage _plugin = new(Posix.RealPath(pluginFolder) ?? pluginFolder);
    private readonly Dictionary<string, Library[]> _dependencies = new(StringComparer.Ordinal);

    /// <summary>Maps each library's path in the package to its real directory.</summary>
    private readonly Dictionary<string, string> _placed = new(StringComparer.Ordinal);
    private readonly Queue<string> _unlinked = new();

    private string ModulesFolder => Path.Combine(_plugin.Folder, Modules);

    /// <summary>A workspace, or a <c>file:</c> or <c>link:</c> dependency.</summary>
    public static bool IsAuthors(string folder) => !folder.Contains($"/{Modules}/", StringComparison.Ordinal);

    /// <exception cref="CommandLineException">A dependency is not installed, or a limit is exceeded.</exception>
    public void Add()
    {
        RefuseMissing();
        Visit(files.Add);
        files.Add(ModulesFolder, Modules, (path, entry) => entry.IsDirectory || entry.Name is ['.', ..] or NodePackage.Sdk
            || ignored.ExcludesFromLibrary(path, isDirectory: false));
    }

    /// <summary>Calls the visitor for each library of the package, with the arguments of <see cref="FileSet.Add"/>.</summary>
    /// <exception cref="CommandLineException">A limit is exceeded.</exception>
    public void Visit(Action<string, string, Func<string, FolderEntry, bool>> visitor)
    {
        Library[] declared = [.. Resolve(_plugin, _plugin.Names("dependencies", "optionalDependencies"))];
        Library[] installed = [.. Resolve(_plugin, InstalledNames())];

        // A library that no package.json lists was added by hand, so it is kept.
        var development = Reachable(Resolve(_plugin, _plugin.Names("devDependencies").Concat(DevelopmentNamesOfNpm())));
        var needed = Reachable(declared.Concat(installed.Where(library => !development.Contains(library.Folder))));

        // A top-level library stays at the top level, because code often imports such a library without declaring it.
        foreach (var library in declared.Concat(installed.Where(library => needed.Contains(library.Folder))).Distinct())
        {
            Place($"{Modules}/{library.Name}", library.Folder);
        }

        while (_unlinked.TryDequeue(out var path))
        {
            var isAuthors = IsAuthors(_placed[path]);
            visitor(_placed[path], path, (inner, entry) =>
                inner == $"{path}/{Modules}"
                || entry.Name is ".bin" or ".cache" or ".git" or ".env" or ".npmrc"
                || ignored.ExcludesAsForeign(inner, entry.IsDirectory)
                || ignored.ExcludesFromLibrary(inner, entry.IsDirectory)
                || (isAuthors && defaults.Excludes(inner, entry)));
            PlaceDependencies(path);
        }
    }

    private static IEnumerable<Library> Resolve(NodePackage package, IEnumerable<string> names) =>
        from name in names
        let folder = package.Resolve(name)
        where folder is not null
        select new Library(name, folder);

    private void RefuseMissing()
    {
        var required = _plugin.Names("dependencies").Except(_plugin.Names("optionalDependencies"));
        if (required.FirstOrDefault(name => _plugin.Resolve(name) is null) is not { } missing)
        {
            return;
        }

        var advice = File.Exists(Path.Combine(_plugin.Folder, ".pnp.cjs")) || File.Exists(Path.Combine(_plugin.Folder, ".pnp.js"))
            ? "Plug'n'Play is not supported, so run 'yarn config set nodeLinker node-modules' and 'yarn install'"
            : $"run '{_plugin.Installer} install'";
        throw new CommandLineException(
            $"package.json needs {missing}, which is not in {Modules}; {advice} in {pluginFolder}", ExitCode.Failure);
    }

    private IEnumerable<string> InstalledNames()
    {
        var folders = Directory.Exists(ModulesFolder) ? Directory.GetDirectories(ModulesFolder) : [];
        return folders
            .SelectMany(static folder => Path.GetFileName(folder) is ['@', ..] ? Directory.GetDirectories(folder) : [folder])
            .Where(static folder => Path.GetFileName(folder) is not ['.', ..])
            .Select(folder => Path.GetRelativePath(ModulesFolder, folder))
            .Where(static name => name != NodePackage.Sdk)
            .Order(StringComparer.Ordinal);
    }

    private IEnumerable<string> DevelopmentNamesOfNpm()
    {
        var packages = NodePackage.Member(NodePackage.ReadJson(Path.Combine(ModulesFolder, ".package-lock.json")), "packages");
        return packages.ValueKind != JsonValueKind.Object ? [] : packages.EnumerateObject()
            .Where(static package => NodePackage.Member(package.Value, "dev").ValueKind == JsonValueKind.True)
            .Where(static package => package.Name.StartsWith($"{Modules}/", StringComparison.Ordinal))
            .Select(static package => package.Name[(Modules.Length + 1)..]);
    }

    private Library[] DependenciesOf(string folder)
    {
        if (!_dependencies.TryGetValue(folder, out var found))
        {
            var package = new NodePackage(folder);
            _dependencies[folder] = found = [.. Resolve(package, package.Names(RuntimeSections))];
        }

        return found;
    }

    private HashSet<string> Reachable(IEnumerable<Library> roots)
    {
        HashSet<string> reached = new(StringComparer.Ordinal);
        Queue<Library> waiting = new(roots);
        while (waiting.TryDequeue(out var library))
        {
            foreach (var dependency in reached.Add(library.Folder) ? DependenciesOf(library.Folder) : [])
            {
                waiting.Enqueue(dependency);
            }
        }

        return reached;
    }

    /// <summary>
    /// Places each dependency at the top level or, if another version would shadow it, inside the library that needs it.
    /// </summary>
    private void PlaceDependencies(string path)
    {
        foreach (var (name, folder) in DependenciesOf(_placed[path]))
        {
            var visible = FindVisible(path, name);
            if (visible != folder)
            {
                Place(visible is null ? $"{Modules}/{name}" : $"{path}/{Modules}/{name}", folder);
            }
        }
    }

    /// <summary>
    /// Returns the real directory that an import from this package path resolves to, given the libraries placed so far.
    /// </summary>
    private string? FindVisible(string path, string name)
    {
        for (var parent = path; parent is not null; parent = Path.GetDirectoryName(parent))
        {
            if (_placed.TryGetValue(Path.Combine(parent, Modules, name), out var folder))
            {
                return folder;
            }
        }

        return null;
    }

    private void Place(string path, string folder)
    {
        files.CheckLimits(path);
        _placed[path] = folder;
        if (!ignored.ExcludesFromLibrary(path, isDirectory: true))
        {
            _unlinked.Enqueue(path);
        }
    }

    private sealed record Library(string Name, string Folder);
}
