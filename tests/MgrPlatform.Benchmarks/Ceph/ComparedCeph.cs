using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Benchmarks.Ceph;

/// <summary>The Ceph releases that the benchmarks compare with.</summary>
internal static class ComparedCeph
{
    public const string ModuleDirectory = "/usr/share/ceph/mgr";

    public static CephInstallation Pacific { get; } = CephInstallation.Of(CephRelease.Pacific);

    public static IReadOnlyList<CephInstallation> All { get; } = [Pacific, CephInstallation.Of(CephRelease.Tentacle)];

    /// <summary>Such as <c>20.2</c>.</summary>
    public static string Version(this CephInstallation ceph) => $"{(int)ceph.Release}.2";

    /// <summary>The names of the files and folders in its <see cref="ModuleDirectory"/>.</summary>
    public static IEnumerable<string> ModuleFiles(this CephInstallation ceph) =>
        Directory.GetFileSystemEntries(ceph.Root + ModuleDirectory).Select(static path => Path.GetFileName(path));
}
