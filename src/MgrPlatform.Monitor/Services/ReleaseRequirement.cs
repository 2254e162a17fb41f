using MgrPlatform.Commands;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services;

/// <summary>Rejects a setting that the managers or MDS daemons of the cluster's release would silently ignore.</summary>
internal static class ReleaseRequirement
{
    public static void Check(Release reported, Release needed, string what) => Refuse.If(
        reported < needed,
        Errno.NotSupported,
        $"{what} needs Ceph {needed.ToName()} or later; upgrade the daemons, then run 'ceph osd require-osd-release {needed.ToName()}'");
}
