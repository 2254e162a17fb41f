using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>
/// A folder of a release's own modules, for its ceph-mgr. Debian's of 18.2.7 runs no module from the folder that it is installed with:
/// each imports a library of password hashes that its Python loads in one interpreter only. Here an empty library of that name lies
/// beside them: no test hashes a password.
/// </summary>
internal sealed class TheirModules : IDisposable
{
    private const string Installed = "/usr/share/ceph/mgr";

    /// <param name="without">Modules that are left out.</param>
    public TheirModules(CephRelease release, params string[] without)
    {
        var root = CephInstallation.Of(release).Root;
        Inside = $"/{(root.Length > 0 ? "root" : "tmp")}/mgrp-modules-{Guid.NewGuid():N}";
        Folder = Directory.CreateDirectory(root + Inside).FullName;
        foreach (var name in Directory.GetFileSystemEntries(root + Installed).Select(Path.GetFileName).Except(without))
        {
            File.CreateSymbolicLink(Path.Combine(Folder, name!), $"{Installed}/{name}");
        }

        if (release == CephRelease.Reef)
        {
            File.WriteAllText(Path.Combine(Folder, "bcrypt.py"), "");
        }
    }

    public static TheirModules Only(CephRelease release, params string[] names) => new(
        release, [.. Directory.GetDirectories(CephInstallation.Of(release).Root + Installed).Select(Path.GetFileName).Except(names)!]);

    /// <summary>Seen from this machine.</summary>
    public string Folder { get; }

    /// <summary>Seen by the cluster.</summary>
    public string Inside { get; }

    public void Dispose() => Directory.Delete(Folder, recursive: true);
}
