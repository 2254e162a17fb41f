using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.Cli.Plugins;
using MgrPlatform.Modules.Catalog;
using MgrPlatform.Modules.Packages;

namespace MgrPlatform.Cli.Packages;

/// <summary>What of a plugin goes into its package: its code and what that needs to run, brought by its language's own tool.</summary>
internal sealed class PluginFiles(Plugin plugin) : IDisposable
{
    private const string PythonLibraries = "site-packages";
    private const string NodeLibraries = "node_modules";
    private const int Deepest = 32;

    private static readonly TimeSpan ToolPatience = TimeSpan.FromMinutes(30);

    private readonly DirectoryInfo _built = Directory.CreateTempSubdirectory("mgrp-pack-");
    private readonly Dictionary<string, string> _files = new(StringComparer.Ordinal);

    /// <returns>By its path in the package, where each file is until this is disposed.</returns>
    /// <exception cref="CommandLineException">Something is missing; the message says how to get it.</exception>
    public async Task<IReadOnlyDictionary<string, string>> CollectAsync(string python, CancellationToken cancellationToken)
    {
        if (plugin.Manifest is null)
        {
            throw Failure(plugin.Problem ?? $"a package needs a {PluginManifest.FileName} with name, version, language and capabilities");
        }

        if (plugin.Language == PluginLanguage.DotNet && Directory.GetFiles(plugin.Folder, "*.csproj") is [var first, ..])
        {
            var project = File.Exists(In($"{plugin.Name}.csproj")) ? In($"{plugin.Name}.csproj") : first;
            await RunAsync("dotnet", ["publish", project, "--nologo", "-v", "q", "-o", _built.FullName], cancellationToken);
            Add(_built, "", static (_, _) => false);
            _files[PluginManifest.FileName] = In(PluginManifest.FileName);
            return _files;
        }

        Add(new DirectoryInfo(plugin.Folder), "", IsLocal);
        var libraries = new DirectoryInfo(In(PythonLibraries));
        if (plugin.Language == PluginLanguage.Python && File.Exists(In("requirements.txt")))
        {
            libraries = _built;
            await RunAsync(
                python,
                ["-m", "pip", "install", "--disable-pip-version-check", "--no-compile", "-t", _built.FullName, "-r", "requirements.txt"],
                cancellationToken);
        }

        // The scripts in bin name this machine's interpreter.
        Add(libraries, PythonLibraries, static (path, entry) => path == $"{PythonLibraries}/bin" || entry.Name == "__pycache__");
        AddNodeLibraries();
        return _files;
    }

    /// <summary>Checks the collected files.</summary>
    /// <param name="allowed">Paths in the package that the author has declared harmless.</param>
    /// <exception cref="CommandLineException">A file contains a key.</exception>
    public void RefuseSecrets(IEnumerable<string> allowed)
    {
        List<string> found = [];
        foreach (var path in _files.Keys.Except(allowed).Order(StringComparer.Ordinal))
        {
            if ((IsLibrary(path) ? SecretScanner.FindInLibrary(_files[path]) : SecretScanner.Find(_files[path])) is { } secret)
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

    public void Dispose() => _built.Delete(recursive: true);

    private static CommandLineException Failure(string message) => new(message, ExitCode.Failure);

    /// <summary>Of the author's machine only: <c>.git</c>, <c>.env</c>, caches, virtual environments, earlier packages.</summary>
    private static bool IsLocal(string path, FileSystemInfo entry) =>
        path is PythonLibraries or NodeLibraries || entry.Name is ['.', ..] or [.., '~'] or "__pycache__"
        || entry.Extension == PackageContents.Extension || File.Exists(Path.Combine(entry.FullName, "pyvenv.cfg"));

    private bool IsLibrary(string path) =>
        path.Split('/') is [PythonLibraries or NodeLibraries, _, ..] || (Path.GetExtension(path) == ".dll" && path != $"{plugin.Name}.dll");

    private void AddNodeLibraries()
    {
        // The runner has the SDK.
        var optional = Members($"{NodeLibraries}/.package-lock.json", "packages")
            .Where(static package => package.Value is JsonObject facts && facts.ContainsKey("dev"))
            .Select(static package => package.Key).Append($"{NodeLibraries}/mgrp").ToHashSet();
        if (Members("package.json", "dependencies").Select(static needed => needed.Key)
            .FirstOrDefault(name => name != "mgrp" && !Directory.Exists(In($"{NodeLibraries}/{name}"))) is { } missing)
        {
            throw Failure($"package.json needs {missing}, which is not in {NodeLibraries}; run 'npm install' in {plugin.Folder}");
        }

        Add(new DirectoryInfo(In(NodeLibraries)), NodeLibraries, (path, entry) =>
            optional.Contains(path) || entry.Name is ".bin" or ".cache" or ".git" or ".env" or ".npmrc" or ".package-lock.json");
    }

    private JsonObject Members(string file, string name)
    {
        try
        {
            return (File.Exists(In(file)) ? JsonNode.Parse(File.ReadAllText(In(file))) as JsonObject : null)?[name] as JsonObject ?? [];
        }
        catch (Exception error) when (error is JsonException or ArgumentException)
        {
            throw Failure($"cannot read {In(file)}: {error.Message}");
        }
    }

    /// <summary>A package has no links: what one leads to is packed in its place.</summary>
    private void Add(DirectoryInfo folder, string below, Func<string, FileSystemInfo, bool> isLeftOut)
    {
        foreach (var entry in folder.Exists ? folder.GetFileSystemInfos() : [])
        {
            var path = Path.Combine(below, entry.Name);
            if (isLeftOut(path, entry))
            {
                continue;
            }

            if (_files.Count >= PackageContents.MostFiles || path.AsSpan().Count('/') >= Deepest)
            {
                throw Failure($"cannot add {path}: a package is limited to {PackageContents.MostFiles} files and {Deepest} folder levels");
            }

            var target = entry.ResolveLinkTarget(returnFinalTarget: true) ?? entry;
            if (!target.Exists)
            {
                throw Failure($"{entry.FullName} is a symbolic link to {entry.LinkTarget}, which does not exist; fix or remove the link");
            }

            if (target is DirectoryInfo inner)
            {
                Add(inner, path, isLeftOut);
            }
            else
            {
                _files[path] = target.FullName;
            }
        }
    }

    private string In(string file) => Path.Combine(plugin.Folder, file);

    /// <summary>What it prints is the progress.</summary>
    private async Task RunAsync(string program, string[] arguments, CancellationToken cancellationToken)
    {
        var info = new ProcessStartInfo(program.Contains('/', StringComparison.Ordinal) ? Path.GetFullPath(program) : program, arguments)
        {
            WorkingDirectory = plugin.Folder,
            Environment = { ["MGRP_SDK"] = SdkDirectory.Of("dotnet"), ["MSBUILDDISABLENODEREUSE"] = "1" },
        };
        await Console.Error.WriteLineAsync($"{program} {string.Join(' ', arguments)}");
        try
        {
            using var process = Process.Start(info)!;
            await process.WaitForExitAsync(cancellationToken).WaitAsync(ToolPatience, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!process.HasExited || process.ExitCode != 0)
            {
                process.Kill(entireProcessTree: true);
                cancellationToken.ThrowIfCancellationRequested();
                throw Failure($"{program} failed or timed out (see its output above); no package was written");
            }
        }
        catch (Win32Exception)
        {
            throw Failure($"cannot run {program}, which is needed to pack {plugin.Name}; install it or add it to PATH");
        }
    }
}
