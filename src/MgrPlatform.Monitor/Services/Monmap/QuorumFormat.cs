using MgrPlatform.Commands;
using MgrPlatform.Consensus.Members;
using MgrPlatform.Monitor.Commands;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Messages.Mon;

namespace MgrPlatform.Monitor.Services.Monmap;

/// <summary>
/// The store format that the quorum writes. It stays at that of the oldest monitor until all are upgraded.
/// See docs/internals/decisions/0011.
/// </summary>
internal static class QuorumFormat
{
    public const MonFeatures Supported = MonFeatures.AllOfPacific | MonFeatures.CephxAes256k | MonFeatures.MgrpFormat2;

    public static long Of(MonMap map) => map.PersistentFeatures.HasFlag(MonFeatures.MgrpFormat2) ? 2 : 1;

    /// <summary>
    /// Raises the format if all monitors support it. A new leader calls this. A monitor that is down counts as not upgraded.
    /// </summary>
    public static void Raise(MonmapService monmap, IReadOnlyDictionary<int, MemberTraits> members)
    {
        var monitor = monmap.Context;
        var map = monmap.Pending;
        if (Of(map) == 1 && members.Values.Count(static one => ((MonFeatures)one.MonFeatures).HasFlag(Supported)) == map.Ranks.Count)
        {
            monmap.Change(map with { PersistentFeatures = map.PersistentFeatures | MonFeatures.MgrpFormat2 });
            monitor.Log(
                LogLevel.Information,
                "all monitors are upgraded: their stores now use format 2, and monitors of mgrp 0.1.0 can no longer join");
        }
    }

    public static void Require(MonitorContext monitor, string what) => Refuse.If(
        Of(monitor.Service<MonmapService>().Map) == 1,
        Errno.PermissionDenied,
        $"{what} is not available until all monitors are upgraded and in the quorum; see 'ceph versions' and 'ceph mon stat'");
}
