using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Primitives;

/// <summary>Identifies kinds of peer by their feature bits.</summary>
public static class PeerFeatures
{
    /// <summary>
    /// Whether the peer is the Linux kernel client. It never sets feature bit 0, which all of Ceph's userspace programs set.
    /// </summary>
    public static bool IsKernel(this Features features) => !features.HasFlag(Features.Uid);

    /// <summary>
    /// Whether the peer is the kernel client of Linux 4.13 to 5.10. It supports only one address per daemon and version 1 of the
    /// monmap, and skips newer fields in other maps.
    /// </summary>
    public static bool IsOldKernel(this Features features) =>
        (features & (Features.ServerLuminous | Features.ServerNautilus | Features.MonitorNames)) == Features.ServerLuminous;
}
