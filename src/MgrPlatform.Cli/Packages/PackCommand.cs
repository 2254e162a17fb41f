using System.CommandLine;
using MgrPlatform.Cli.Plugins;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Control.Lifecycle.Agents;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.Packages;

/// <summary><c>mgrp module pack</c>.</summary>
internal sealed class PackCommand
{
    private readonly Argument<string> _path = new("path") { Description = "The plugin directory" };

    private readonly Option<string> _folder = new("--out", "-o")
    {
        Description = "Directory to write the package to", HelpName = "dir", DefaultValueFactory = static _ => ".",
    };

    private readonly Option<string> _version = new("--version")
    {
        Description = "The version for a ceph-mgr module, which has no plugin.json", HelpName = "version",
    };

    private readonly Option<string[]> _allowed = new("--allow-key")
    {
        Description = "Pack this file although it contains a key; relative to the plugin directory, and may be repeated",
        HelpName = "file",
    };

    private readonly Option<bool> _noBuild = new("--no-build")
    {
        Description = "Do not run pip or the build script of package.json; pack site-packages and the built files as they are",
    };

    private readonly Option<bool> _noCheck = new("--no-check")
    {
        Description = "Do not load the package or check the names in its manifest, for example when it is for another platform",
    };

    private readonly StartOptions _start = new();

    public Command Create()
    {
        var command = new Command("pack", "Package a plugin and its dependencies for 'ceph module install'")
        {
            _path, _folder, _version, _allowed, _noBuild, _noCheck,
        };
        _start.AddTo(command);
        return PackageSubcommands.Subcommand(command, PackAsync);
    }

    /// <summary>Groups by two levels of the path, which is one library or one platform.</summary>
    private static string DescribeLargest(IReadOnlyDictionary<string, string> files)
    {
        var lines = files.GroupBy(static file => string.Join('/', file.Key.Split('/').Take(2)))
            .Select(static part => (Path: part.Key, Bytes: part.Sum(static file => new FileInfo(file.Value).Length)))
            .OrderByDescending(static part => part.Bytes)
            .Take(5)
            .Select(static part => $"{(part.Bytes + 1023) / 1024,9} KiB  {part.Path}");
        return $"The monitors store up to {PackageContents.MaxStoredBytes >> 20} MiB. List what the module does not need in "
            + $"{IgnoreFile.Name}. The largest parts, uncompressed:\n{string.Join('\n', lines)}";
    }

    private async Task<string> PackAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var plugin = SinglePlugin.Read(parsed.GetRequiredValue(_path));
        using var files = new PluginFiles(plugin)
        {
            Builds = !parsed.GetValue(_noBuild), Version = parsed.GetValue(_version), AllowedKeys = parsed.GetValue(_allowed) ?? [],
        };
        var isChecked = !parsed.GetValue(_noCheck);
        var given = _start.GivenIn(parsed);
        var inspected = LoadResult.Inspect(plugin);
        LoadReport.Require(plugin.Name, inspected);
        if (isChecked)
        {
            PackageLoadCheck.RefuseErrors(plugin, inspected); // Before the build, which may take minutes.
        }

        var found = await files.CollectAsync(_start.Run.PythonOf(parsed), cancellationToken);
        LoadReport.Print(plugin.Name, new LoadResult(Problem: null) { Notes = [.. files.Warnings] });
        files.RefuseSecrets();
        await files.RefusePrivateFilesAsync(cancellationToken);

        // An earlier package of this version is replaced only by one that loads.
        var package = PackageWriter.Write(files.Packed, found, files.Scratch);
        if (isChecked)
        {
            await PackageLoadCheck.RunAsync(package, _start.ClusterFor(parsed, plugin), given, cancellationToken);
        }

        var folder = parsed.GetRequiredValue(_folder);
        var destination = Path.Combine(folder, Path.GetFileName(package));
        Directory.CreateDirectory(folder);
        File.Move(package, destination + ".new", overwrite: true); // This may be a copy, and the directory may be served meanwhile.
        Posix.ReplaceFile(destination + ".new", destination);
        var summary = PackageSubcommands.Describe(destination, $"{found.Count} files", plugin.Manifest);
        return new FileInfo(destination).Length > PackageContents.MaxStoredBytes ? $"{summary}\n\n{DescribeLargest(found)}" : summary;
    }
}
