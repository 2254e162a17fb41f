using MgrPlatform.Wire.Encoding;

namespace MgrPlatform.Wire.Primitives;

/// <summary>What a peer's features tell of it.</summary>
public static class PeerFeatures
{
    /// <summary>Every program of Ceph's says the very first feature; Linux never did.</summary>
    public static bool IsKernel(this Features features) => !features.HasFlag(Features.Uid);

    /// <summary>
    /// Linux 4.13 to 5.10. It knows one address of a daemon and the very first form of the monmap; what came later in other maps it skips.
    /// </summary>
    public static bool IsOldKernel(this Features features) =>
        (features & (Features.ServerLuminous | Features.ServerNautilus | Features.MonitorNames)) == Features.ServerLuminous;
}
