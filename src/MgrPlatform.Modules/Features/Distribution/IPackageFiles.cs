using MgrPlatform.Modules.Runs.Packages;

namespace MgrPlatform.Modules.Features.Distribution;

/// <summary>What <see cref="PackageMirror"/> needs of the <see cref="PackageCache"/>. The life cycle's simulation replaces it.</summary>
internal interface IPackageFiles
{
    string FolderOf(string sha256, string module);

    /// <summary>A quick check that an unpacked package has not been deleted. It verifies no checksum.</summary>
    bool Has(string sha256, string module);

    Task EnsureAsync(string module, StoredPackage package, PackageStore store, CancellationToken cancellationToken);

    void Keep(IReadOnlySet<string> checksums);
}
