using System.Diagnostics;

namespace MgrPlatform.TestKit.Ceph;

/// <summary>Adds daemons to a running cluster. Each has its own key, and is one of the <see cref="Children"/>.</summary>
public sealed partial class RealCluster
{
    private const string ModuleDirectory = "/usr/share/ceph/mgr";
    private static readonly string[] ManagerCaps = ["mon", "allow profile mgr", "osd", "allow *", "mds", "allow *"];
    private static readonly string[] OsdCaps = ["mon", "allow profile osd", "mgr", "allow profile osd", "osd", "allow *"];
    private static readonly string[] MdsCaps = ["mon", "profile mds", "osd", "allow *", "mds", "allow", "mgr", "profile mds"];

    private readonly HashSet<string> _copies = [];

    /// <summary>Creates the folder and the key of an mgrp manager. The caller chooses the executable and the plugins.</summary>
    public async Task<MgrpManagerSetup> PrepareMgrpManagerAsync(string name)
    {
        var setup = new MgrpManagerSetup(name, Conf, Path.Combine(Folder, $"ours.{name}"));
        await CreateKeyAsync($"mgr.{name}", ManagerCaps, setup.Folder);
        return setup;
    }

    /// <param name="modulePath">A result of <see cref="LinkModules"/>; by default, it has all of Ceph's modules.</param>
    public async Task<Process> StartCephManagerAsync(string name, string modulePath = ModuleDirectory)
    {
        await CreateKeyAsync($"mgr.{name}", ManagerCaps, Path.Combine(Folder, $"mgr.{name}"));
        return Children.Start($"mgr.{name}", DaemonCommand("mgr", name, "-f", "--mgr-module-path", modulePath));
    }

    /// <summary>Fills a subfolder with links to some of Ceph's modules, and to the files that they share.</summary>
    /// <returns>Its path, as the cluster's own programs know it.</returns>
    public string LinkModules(string subfolder, IEnumerable<string> modules)
    {
        var folder = Directory.CreateDirectory(Path.Combine(Folder, subfolder)).FullName;
        var shared = Directory.GetFiles(_installation.Root + ModuleDirectory, "*.py").Select(static path => Path.GetFileName(path));
        foreach (var name in shared.Union(modules))
        {
            File.CreateSymbolicLink(Path.Combine(folder, name), Path.Combine(ModuleDirectory, name));
        }

        return PathInside(subfolder);
    }

    public async Task<Process> StartMdsAsync(string name)
    {
        await CreateKeyAsync($"mds.{name}", MdsCaps, Path.Combine(Folder, $"mds.{name}"));
        return Children.Start($"mds.{name}", DaemonCommand("mds", name, "-f"));
    }

    /// <summary>Creates an OSD and starts it. By default it keeps its data in memory, and loses them when it is killed.</summary>
    /// <param name="id">The next free ID.</param>
    /// <param name="release">Another release than the cluster's, which must then be the host's.</param>
    public async Task<Process> MakeOsdAsync(int id, CephRelease? release = null)
    {
        var uuid = $"{Guid.NewGuid()}";
        var given = await AskAsync($"osd new {uuid}", CancellationToken.None);
        if (given != $"{id}\n")
        {
            throw new InvalidOperationException($"'osd new' returned '{given}' instead of {id}");
        }

        var root = release is { } other && other != Plan.Release ? CephInstallation.Of(other).Root : null;
        await CreateKeyAsync($"osd.{id}", OsdCaps, Path.Combine(root is null ? Folder : CopyInto(root), $"osd.{id}"));
        var mkfs = await CephRun.RunAsync(Command("--mkfs", "--osd-uuid", uuid), default, CancellationToken.None);
        mkfs.RequireSuccess($"{Log}\nmkfs of osd.{id}");
        return Children.Start($"osd.{id}", Command("-f"));

        ProcessStartInfo Command(params string[] arguments)
        {
            var command = DaemonCommand("osd", $"{id}", arguments);
            return root is null ? command : new ProcessStartInfo("chroot", [root, command.FileName, .. command.ArgumentList]);
        }
    }

    /// <summary>Restarts an OSD of the cluster's release that <see cref="MakeOsdAsync"/> created.</summary>
    public Process StartOsd(int id) => Children.Start($"osd.{id}", DaemonCommand("osd", $"{id}", "-f"));

    /// <summary>Copies the configuration and the keyring to the same path in a chroot, until the cluster is disposed.</summary>
    /// <returns>The folder of the copies.</returns>
    public string CopyInto(string root)
    {
        var copy = Directory.CreateDirectory(root + Folder).FullName;
        _copies.Add(copy);
        File.Copy(Conf, Path.Combine(copy, "ceph.conf"), overwrite: true);
        File.Copy(Keyring, Path.Combine(copy, "keyring"), overwrite: true);
        return copy;
    }

    private ProcessStartInfo DaemonCommand(string type, string id, params string[] arguments) =>
        Inside($"ceph-{type}", ["-i", id, "-c", PathInside("ceph.conf"), "-k", PathInside($"{type}.{id}/keyring"), .. arguments]);

    private async Task CreateKeyAsync(string entity, string[] caps, string folder)
    {
        await using var client = await ConnectAsync();
        var keyring = await client.RunAsync(new { prefix = "auth get-or-create", entity, caps });
        Directory.CreateDirectory(folder);
        await File.WriteAllTextAsync(Path.Combine(folder, "keyring"), keyring);
    }
}
