namespace MgrPlatform.Monitor.Configuration;

/// <summary>A disk, named as Ceph's daemons name it, so that the manager recognizes one that a monitor shares with an OSD.</summary>
/// <param name="Name">The kernel's name: <c>sda</c>.</param>
/// <param name="Id">Vendor, model and serial number; empty when udev does not know them.</param>
/// <param name="Path">Its link in <c>/dev/disk/by-path</c>; empty when it has none.</param>
internal sealed record BlockDevice(string Name, string Id, string Path);
