using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Mgr;

/// <summary>The always-on manager modules of each Ceph release, by release number.</summary>
internal static class AlwaysOnModules
{
    private static readonly string[] SinceNautilus =
        ["balancer", "crash", "devicehealth", "orchestrator", "progress", "rbd_support", "status", "volumes"];
    private static readonly string[] SinceOctopus =
        ["balancer", "crash", "devicehealth", "orchestrator", "pg_autoscaler", "progress", "rbd_support", "status", "telemetry", "volumes"];

    public static readonly IReadOnlyDictionary<uint, string[]> ByRelease = new SortedDictionary<uint, string[]>
    {
        [14] = SinceNautilus,
        [15] = SinceOctopus,
        [16] = SinceOctopus,
        [17] = SinceOctopus,
        [18] = SinceOctopus,
        [19] = SinceOctopus,
        [20] = SinceOctopus,
        [21] = SinceOctopus,
    };

    /// <summary>The list that the <c>mgr module</c> commands use.</summary>
    public static IReadOnlyList<string> Current => SinceOctopus;

    /// <summary>
    /// Whether a map from ceph-mon or an earlier mgrp should now get the lists of later releases. Every ceph-mgr restarts when the
    /// lists change, so the update waits until no manager is active, or until a manager of a later release has started.
    /// </summary>
    public static bool NeedUpdate(MgrMap map, Func<string, IReadOnlyDictionary<string, string>> metadata)
    {
        var newest = map.AlwaysOnModules.Keys.DefaultIfEmpty().Max();
        if (newest >= ByRelease.Keys.Max())
        {
            return false;
        }

        var managers = map.Standbys.Values.Select(static standby => standby.Name).Append(map.ActiveName);
        return (map.ActiveGid == 0 && newest < (uint)ReleaseTraits.Newest)
            || managers.Any(name => (uint?)OsdReleases.Of(metadata(name)) > newest);
    }
}
