namespace MgrPlatform.Monitor.Configuration;

/// <summary>
/// A disk. It is identified in the same way as by Ceph's daemons, so that the manager can tell when a monitor shares it with an
/// OSD.
/// </summary>
/// <param name="Name">The kernel's name: <c>sda</c>.</param>
/// <param name="Id">Vendor, model and serial number; empty when udev does not know them.</param>
/// <param name="Path">Its link in <c>/dev/disk/by-path</c>; empty when it has none.</param>
internal sealed record BlockDevice(string Name, string Id, string Path);
