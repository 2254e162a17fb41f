using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Manager;

/// <summary>Some of a release's own modules for our manager, with that release's Python and libraries.</summary>
internal sealed class ReleaseModules
{
    /// <summary>A line for ceph.conf: Debian's default begins at the working folder.</summary>
    public const string ClassFolder = "osd_class_dir = /usr/lib/x86_64-linux-gnu/rados-classes";

    public ReleaseModules(RealCluster cluster, params string[] names)
    {
        var root = CephInstallation.Of(cluster.Plan.Release).Root;
        var installed = $"{root}/usr/share/ceph/mgr";
        Folder = Directory.CreateDirectory(Path.Combine(cluster.Folder, "our-modules")).FullName;
        foreach (var path in Directory.GetFiles(installed, "*.py").Concat(names.Select(name => $"{installed}/{name}")))
        {
            File.CreateSymbolicLink(Path.Combine(Folder, Path.GetFileName(path)), path);
        }

        Arguments = ["--plugin-path", Folder, "--python", root.Length > 0 ? WritePython(cluster, root) : "/usr/bin/python3"];
    }

    public string Folder { get; }

    /// <summary>For <c>mgr run</c>.</summary>
    public string[] Arguments { get; }

    private static string WritePython(RealCluster cluster, string root)
    {
        var path = Path.Combine(cluster.Folder, "python3");
        var script = Path.Combine(AppContext.BaseDirectory, "ceph", "other-release.sh");
        File.WriteAllText(path, $"#!/bin/bash\nexec /bin/bash '{script}' python '{root}' \"$0\" \"$@\"\n");
        File.SetUnixFileMode(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        return path;
    }
}
