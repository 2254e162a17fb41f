using System.Diagnostics;
using MgrPlatform.TestKit.Ceph;

namespace MgrPlatform.Interop.Tests.Monitors;

/// <summary>OSDs of later releases, which live in a chroot of their own under the same paths.</summary>
internal sealed partial class OurMonitors
{
    /// <summary>Creates an OSD of another release and starts it. The caller deletes this cluster's folder in that root.</summary>
    public async Task<Process> MakeOsdAsync(int id, CephRelease release)
    {
        var root = CephInstallation.Of(release).Root;
        await CopyIntoAsync(root);
        var uuid = Guid.NewGuid().ToString();
        Assert.Equal($"{id}\n", await AskAsync("osd", "new", uuid));
        var folder = Path.Combine(Folder, $"osd.{id}");
        Directory.CreateDirectory(root + folder);
        var keyring = Path.Combine(folder, "keyring");
        await AskAsync(
            "auth", "get-or-create", $"osd.{id}", "mon", "allow profile osd", "mgr", "allow profile osd", "osd", "allow *", "-o",
            root + keyring);
        string[] common = [root, "ceph-osd", "-i", $"{id}", "-c", Conf, "-k", keyring];
        var mkfs = await CephRun.RunAsync(new ProcessStartInfo("chroot", [.. common, "--mkfs", "--osd-uuid", uuid]), default, Token);
        Assert.True(mkfs.ExitCode == 0, $"{mkfs.Everything}\n{Log}");
        var process = _log.Start(new ProcessStartInfo("chroot", [.. common, "-f"]), $"osd.{id}");
        _others.Add(process);
        return process;
    }
}
