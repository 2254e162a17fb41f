using System.Diagnostics;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Benchmarks.Ceph;

/// <summary>The Ceph releases that the benchmarks compare with, and how to run their programs.</summary>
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

    /// <summary>
    /// A chroot's program sees that chroot's <c>/usr</c> and the host's other files, so it can use the benchmark's folders. Each wrapper
    /// replaces itself with the next program, so the process that is started is the one to measure.
    /// </summary>
    public static ProcessStartInfo Command(this CephInstallation ceph, string program, IEnumerable<string> arguments)
    {
        const string Script = "mount --bind \"$0/usr\" /usr && exec \"$@\"";
        return ceph.IsChroot
            ? new ProcessStartInfo("unshare", ["-m", "sh", "-c", Script, ceph.Root, program, .. arguments])
            : new ProcessStartInfo(program, arguments);
    }

    /// <inheritdoc cref="Tool.RunAsync"/>
    public static Task<string> RunAsync(this CephInstallation ceph, string program, IEnumerable<string> arguments)
    {
        var command = ceph.Command(program, arguments);
        return Tool.RunAsync(command.FileName, command.ArgumentList);
    }
}
