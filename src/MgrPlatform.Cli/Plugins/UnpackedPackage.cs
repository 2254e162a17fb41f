using MgrPlatform.Commands;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Cli.Plugins;

/// <summary>The files of a package in a temporary directory, which exists until this is disposed.</summary>
internal sealed class UnpackedPackage : IDisposable
{
    private readonly DirectoryInfo _scratch = TemporaryDirectory.Create("mgrp-trial-");

    public UnpackedPackage(string package, CancellationToken cancellationToken)
    {
        try
        {
            using var reader = PackageReader.Open(package);
            var folder = Path.Combine(_scratch.FullName, reader.Contents.Name);
            Contents = reader.Contents;
            PackedManifest.UnpackAsDirectory(reader, folder, cancellationToken); // The temporary cluster loads it from its plugin path.
            Plugin = PluginCatalog.Read(folder);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public Plugin Plugin { get; }

    public PackageContents Contents { get; }

    /// <returns>Null if the path is not a file with the extension of a package.</returns>
    /// <exception cref="CommandLineException">The package is missing, damaged or unreadable.</exception>
    public static UnpackedPackage? IfPackage(string path, CancellationToken cancellationToken)
    {
        if (Path.GetExtension(path) == ".mgrp" && !Path.Exists(path))
        {
            throw new CommandLineException($"the package {path} does not exist");
        }

        try
        {
            return Path.GetExtension(path) == ".mgrp" && File.Exists(path) ? new UnpackedPackage(path, cancellationToken) : null;
        }
        catch (Exception error) when (error is CommandException or IOException or UnauthorizedAccessException)
        {
            throw new CommandLineException($"cannot read the package {path}: {error.Message}", ExitCode.Failure);
        }
    }

    public void Dispose() => _scratch.Delete(recursive: true);
}
