using System.Collections.Concurrent;
using MgrPlatform.Commands;
using MgrPlatform.Linux;
using MgrPlatform.Modules.Data.Basics;
using MgrPlatform.Modules.Data.Catalog;
using MgrPlatform.Modules.Data.Settings;
using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>
/// A manager's local packages: <c>packages/SHA256/</c> in its state folder holds the package and its plugin folder. Nothing is synced to
/// disk, because all of it can be fetched again. A folder's checksums are verified before its first use in a term.
/// </summary>
internal sealed class PackageCache(ModuleHostOptions options) : IPackageFiles
{
    private const string ArchiveName = "package" + PackageContents.Extension;
    private const int FilesPerCheck = 32;

    private readonly Lock _placing = new();
    private readonly ConcurrentDictionary<string, ConcurrentQueue<string>> _codeFiles = new(StringComparer.Ordinal);

    public string ArchiveOf(string sha256) => Path.Combine(options.PackageDirectory, sha256, ArchiveName);

    public string FolderOf(string sha256, string module) => Path.Combine(options.PackageDirectory, sha256, module);

    public Plugin PluginOf(string module, string sha256) => PluginCatalog.Read(FolderOf(sha256, module), PluginOrigin.Package);

    /// <remarks>Each call checks a few of the code files in turn, because a package can have thousands.</remarks>
    public bool Has(string sha256, string module)
    {
        var folder = FolderOf(sha256, module);
        var files = _codeFiles.GetValueOrDefault(sha256) ?? [];
        for (var left = Math.Min(files.Count, FilesPerCheck); left > 0 && files.TryDequeue(out var file); left--)
        {
            files.Enqueue(file);
            if (!File.Exists(Path.Combine(folder, file)))
            {
                return false;
            }
        }

        return File.Exists(ArchiveOf(sha256)) && File.Exists(Path.Combine(folder, PluginManifest.FileName));
    }

    /// <summary>Makes sure that a package of the cluster is here.</summary>
    /// <exception cref="CommandException">The package cannot be fetched, or cannot run here.</exception>
    public async Task EnsureAsync(string module, StoredPackage package, PackageStore store, CancellationToken cancellationToken)
    {
        Task DownloadAsync(Stream file) => store.DownloadAsync(package, file, cancellationToken);
        var contents = FindIntact(package.Sha256)
            ?? (await AddAsync(DownloadAsync, package.Sha256, static (_, _) => { }, cancellationToken)).Contents;
        Check(FolderOf(package.Sha256, module), contents); // The host's Python may be another one than last time.
        NoteCodeFiles(package.Sha256, contents);
    }

    /// <param name="expected">Its checksum, where that is known.</param>
    /// <param name="admit">Gets the package and its checksum, and may refuse it before anything is unpacked.</param>
    /// <exception cref="CommandException">The package is refused, and its files have been removed.</exception>
    public async Task<(PackageContents Contents, string Sha256)> AddAsync(
        Func<Stream, Task> write, string? expected, Action<PackageReader, string> admit, CancellationToken cancellationToken)
    {
        var staging = PrivateFolder.Ensure(Path.Combine(PrivateFolder.Ensure(options.PackageDirectory), Path.GetRandomFileName()));
        try
        {
            var archive = Path.Combine(staging, ArchiveName);
            await using (var file = File.Create(archive))
            {
                await write(file);
            }

            var sha256 = Checksum.OfFile(archive);
            if (expected is not null && !expected.Equals(sha256, StringComparison.OrdinalIgnoreCase))
            {
                throw new CommandException(
                    Errno.Invalid, $"the package's checksum is {sha256}, but {ModuleText.Printable(expected)} was expected");
            }

            using var package = PackageReader.Open(archive);
            admit(package, sha256);
            var folder = Path.Combine(staging, package.Contents.Name);
            package.Unpack(folder, cancellationToken);
            Check(folder, package.Contents);
            lock (_placing)
            {
                if (FindIntact(sha256) is null)
                {
                    Delete(Path.Combine(options.PackageDirectory, sha256));
                    Directory.Move(staging, Path.Combine(options.PackageDirectory, sha256));
                }
            }

            NoteCodeFiles(sha256, package.Contents);
            return (package.Contents, sha256);
        }
        finally
        {
            Delete(staging);
        }
    }

    /// <summary>Removes all other packages, and what a killed manager had half unpacked. Must not run during an add.</summary>
    public void Keep(IReadOnlySet<string> checksums)
    {
        foreach (var folder in Directory.Exists(options.PackageDirectory) ? Directory.GetDirectories(options.PackageDirectory) : [])
        {
            if (!checksums.Contains(Path.GetFileName(folder)))
            {
                _codeFiles.TryRemove(Path.GetFileName(folder), out _);
                Delete(folder);
            }
        }
    }

    private static void Delete(string folder)
    {
        if (Directory.Exists(folder))
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>A module that deletes one of its own data files must not be unpacked and reloaded for that, again and again.</summary>
    private void NoteCodeFiles(string sha256, PackageContents contents) => _codeFiles[sha256] =
        new(contents.Files.Select(static file => file.Path).Where(static path => FolderFiles.IsCodeName(Path.GetFileName(path))));

    private void Check(string folder, PackageContents contents)
    {
        var plugin = PluginCatalog.Read(folder, PluginOrigin.Package);
        var problem = plugin.Problem?.Replace(folder + "/", "", StringComparison.Ordinal)
            ?? (plugin.Version != contents.Version ? $"its {PluginManifest.FileName} is missing or has a different version" : null)
            ?? PlatformCheck.FindProblem(plugin, contents, options);
        if (problem is not null)
        {
            throw new CommandException(
                Errno.Invalid, $"{contents.Name} {contents.Version} cannot run on this manager: {ControlCharacters.Replace(problem)}");
        }
    }

    private PackageContents? FindIntact(string sha256)
    {
        try
        {
            using var package = PackageReader.Open(ArchiveOf(sha256));
            var folder = FolderOf(sha256, package.Contents.Name);
            return Has(ArchiveOf(sha256), sha256) && package.Contents.Files.All(file => Has(Path.Combine(folder, file.Path), file.Sha256))
                ? package.Contents
                : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CommandException)
        {
            return null;
        }

        static bool Has(string path, string checksum) => Posix.TryStat(path) is { IsFile: true } && Checksum.OfFile(path) == checksum;
    }
}
