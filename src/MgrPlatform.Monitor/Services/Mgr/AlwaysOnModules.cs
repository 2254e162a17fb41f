using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Mgr;

/// <summary>
/// The modules that managers of a release always run, by the number of the release, and those that a new cluster enables.
/// </summary>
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

    /// <summary>For the release that this cluster's commands are those of.</summary>
    public static IReadOnlyList<string> Current => SinceOctopus;

    /// <summary>
    /// Whether a map from ceph-mon or an earlier mgrp should get the later releases now. Every ceph-mgr restarts when the list changes, so
    /// that waits until no manager is active, or one of a later release has started.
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
