using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Monmap;

/// <summary>Computes <c>min_mon_release</c>, which cephadm checks before an upgrade. It never decreases.</summary>
internal static class MinimumRelease
{
    /// <param name="cluster">The cluster's <c>require_osd_release</c>.</param>
    /// <param name="members">The metadata of the quorum's members. A monitor outside the quorum may still run an older image.</param>
    public static Release Of(MonMap map, Release cluster, IReadOnlyCollection<IReadOnlyDictionary<string, string>> members)
    {
        var installed = members.Count > 0 && members.Count == map.Ranks.Count ? members.Min(MonitorVersion.ReleaseOf) : Release.Unknown;
        var known = Math.Min((int)installed, (int)ReleaseTraits.NewestKnown);
        return (Release)Math.Max((int)map.MinMonRelease, Math.Max((int)cluster, known));
    }
}
