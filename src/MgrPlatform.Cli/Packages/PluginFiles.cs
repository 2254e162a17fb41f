using System.Text.Json.Nodes;
using MgrPlatform.Cli.PackageFiles;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;
using MgrPlatform.Modules.Runs.Runtimes.DotNet;

namespace MgrPlatform.Cli.Packages;

/// <summary>Collects the files of a plugin's package: its code, and the dependencies that its language's own tools install.</summary>
internal sealed class PluginFiles(Plugin plugin) : IDisposable
{
    private readonly DirectoryInfo _scratch = TemporaryDirectory.Create("mgrp-pack-");
    private readonly FileSet _files = new();

    /// <summary>Whether pip and the build script of package.json are run.</summary>
    public bool Builds { get; init; } = true;

    /// <summary>The version of a module that has no manifest.</summary>
    public string? Version { get; init; }

    /// <summary>The plugin with the manifest that goes into the package, which may have been generated.</summary>
    public Plugin Packed { get => field ?? plugin; private set; }

    /// <summary>Paths in the package that the author has declared harmless.</summary>
    public IReadOnlyList<string> AllowedKeys { get; init; } = [];

    /// <summary>What the author should know about the files that were collected.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>A directory that exists until this is disposed.</summary>
    public string Scratch => _scratch.FullName;

    /// <returns>A map from each path in the package to the file on disk. It is valid until this object is disposed.</returns>
    /// <exception cref="CommandLineException">Something is missing; the message says how to get it.</exception>
    public async Task<IReadOnlyDictionary<string, string>> CollectAsync(string python, CancellationToken cancellationToken)
    {
        var manifest = FindManifest();
        var ignored = ReadIgnoreFile();
        var project = plugin.Language == PluginLanguage.DotNet ? ProjectBuild.FindProject(plugin) : null;
        if (project is not null)
        {
            await PublishAsync(project, ignored, cancellationToken);
        }
        else
        {
            await RunBuildScriptAsync(cancellationToken);
            var defaults = new DefaultExclusions(ignored);
            _files.Add(plugin.Folder, "", (path, entry) => path is PythonLibraries.Folder or NodePackage.Modules
                || ignored.Excludes(path, entry.IsDirectory) || defaults.Excludes(path, entry));
            await AddPythonLibrariesAsync(python, ignored, cancellationToken);
            new NodeLibraries(plugin.Folder, _files, ignored, defaults).Add();
            Warnings.AddRange(defaults.Warnings());
        }

        _files.Sources[PluginManifest.FileName] = AddRecords(manifest);
        return _files.Sources;
    }

    /// <summary>Scans the collected files for Ceph keys and private keys.</summary>
    /// <exception cref="CommandLineException">A file contains a key.</exception>
    public void RefuseSecrets()
    {
        List<string> found = [];
        foreach (var path in _files.Sources.Keys.Except(AllowedKeys).Order(StringComparer.Ordinal))
        {
            var source = _files.Sources[path];
            if ((IsLibrary(path) ? SecretScanner.FindInLibrary(source) : SecretScanner.Find(source)) is { } secret)
            {
                found.Add($"  {path} contains {secret}");
            }
        }

        if (found.Count > 0)
        {
            throw Failure(
                $"cannot pack {plugin.Name}, because anyone who gets the package could read these keys:\n{string.Join('\n', found)}\n"
                    + $"Move them out of {plugin.Folder}. If a file holds only a sample key, pass --allow-key FILE.");
        }
    }

    /// <inheritdoc cref="PrivateFiles.RefuseAsync" path="/exception"/>
    public Task RefusePrivateFilesAsync(CancellationToken cancellationToken) => new PrivateFiles(plugin, ReadIgnoreFile())
        .RefuseAsync(_files.Sources.ExceptBy(AllowedKeys, static file => file.Key).ToDictionary(), cancellationToken);

    public void Dispose() => _scratch.Delete(recursive: true);

    private static CommandLineException Failure(string message) => new(message, ExitCode.Failure);

    private bool IsLibrary(string path) =>
        path.Split('/') is [PythonLibraries.Folder or NodePackage.Modules, _, ..]
        || (Path.GetExtension(path) == ".dll" && path != $"{plugin.Name}.dll");

    /// <returns>The path of the plugin's manifest, or of one that is generated for a ceph-mgr module.</returns>
    private string FindManifest()
    {
        if (plugin.Manifest is not null)
        {
            return Version is null || Version == plugin.Version
                ? In(PluginManifest.FileName)
                : throw Failure($"--version is only for a module without a {PluginManifest.FileName}; change the version in that file");
        }

        var json = new JsonObject
        {
            ["name"] = plugin.Name,
            ["version"] = Version ?? throw Failure(
                $"{plugin.Name} has no {PluginManifest.FileName}; to pack it as a ceph-mgr module, give it a version: --version 1.0.0"),
            ["language"] = "python",
            [CephCompatibility.Field] = CephCompatibility.Value,
            ["standby"] = plugin.ServesStandby ? "serve" : "cold",
        };
        var file = Path.Combine(Scratch, PluginManifest.FileName);
        File.WriteAllText(file, json.ToJsonString() + "\n");
        var (manifest, problems) = ManifestReader.ReadFile(file);
        Packed = plugin with { Manifest = manifest ?? throw Failure($"cannot pack {plugin.Folder}: {string.Join("; ", problems)}") };
        return file;
    }

    /// <returns>The path of the manifest that goes into the package.</returns>
    private string AddRecords(string manifest)
    {
        var assembly = plugin.Manifest is { Language: PluginLanguage.DotNet } dotNet ? dotNet.Assembly : null;
        var sdk = assembly is not null && _files.Sources.TryGetValue(InPackage(assembly), out var file) ? NeededSdk.Of(file) : null;
        var packed = Path.Combine(Scratch, "packed.json");
        PackedManifest.Write(Packed, manifest, sdk, packed);

        // The default sandbox may conflict with a capability.
        return ManifestReader.ReadFile(packed, isPacked: true).Problems is [var problem, ..]
            ? throw Failure($"cannot pack {plugin.Name}: {PluginManifest.FileName}: {problem}")
            : packed;

        // An entry can be spelled like ./hello.dll.
        string InPackage(string path) => Path.GetRelativePath(plugin.Folder, In(path));
    }

    private IgnoreFile ReadIgnoreFile()
    {
        try
        {
            return IgnoreFile.Read(plugin.Folder);
        }
        catch (InvalidDataException error)
        {
            throw Failure(error.Message);
        }
    }

    private async Task PublishAsync(string project, IgnoreFile ignored, CancellationToken cancellationToken)
    {
        var build = new ProjectBuild(project, Path.Combine(Scratch, "build"));
        var command = build.Prepare("dotnet", SdkDirectory.Of("dotnet"));

        // The compiler writes paths into its output, so another checkout would give other bytes. PathMap escapes by doubling.
        var folder = plugin.Folder.Replace(",", ",,", StringComparison.Ordinal).Replace("=", "==", StringComparison.Ordinal);
        command.Environment.TryAdd("PathMap", $"{folder}=/{plugin.Name}");
        await BuildTools.RunMsBuildAsync(plugin, command, cancellationToken);
        if (build.FindExcludedCode(ignored) is { } mistake)
        {
            throw Failure(mistake);
        }

        _files.Add(build.Output, "", (path, entry) => ProjectBuild.LeavesOut(ignored, path, entry.IsDirectory));
        Warnings.AddRange(build.FindUnshippedFiles(ignored) is { } warning ? [warning] : []);
    }

    private async Task RunBuildScriptAsync(CancellationToken cancellationToken)
    {
        if (Builds && plugin.Language == PluginLanguage.JavaScript && new NodePackage(plugin.Folder) is { HasBuildScript: true } package)
        {
            var tool = BuildTools.IsInstalled(package.Installer) ? package.Installer : "npm";
            await BuildTools.RunAsync(plugin, tool, ["run", "build"], cancellationToken);
        }
    }

    private async Task AddPythonLibrariesAsync(string python, IgnoreFile ignored, CancellationToken cancellationToken)
    {
        var installed = Builds && plugin.Language == PluginLanguage.Python
            ? await new PythonLibraries(plugin, python, Scratch).InstallAsync(cancellationToken)
            : null;

        // Leave out bin, because its scripts contain the path of this machine's interpreter.
        _files.Add(installed ?? In(PythonLibraries.Folder), PythonLibraries.Folder, (path, entry) =>
            path == $"{PythonLibraries.Folder}/bin" || entry.Name == "__pycache__"
            || ignored.ExcludesFromLibrary(path, entry.IsDirectory));
        PythonLibraries.RefuseEditable(_files);
    }

    private string In(string file) => Path.Combine(plugin.Folder, file);
}
