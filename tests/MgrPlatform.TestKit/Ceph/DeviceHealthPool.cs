using System.Diagnostics;

namespace MgrPlatform.TestKit.Ceph;

/// <summary>The pool that ceph-mgr's module devicehealth makes for itself when it finds OSDs enough.</summary>
public static class DeviceHealthPool
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The module looks at each new map, and misses the one that shows the OSDs when it is loaded later than that: so it is given one
    /// more after a while.
    /// </summary>
    public static Task UntilMadeAsync(CephRelease release, Func<string, Task<string>> ask, CancellationToken cancellationToken)
    {
        var name = release == CephRelease.Pacific ? "device_health_metrics" : ".mgr";
        var sinceMap = Stopwatch.StartNew();
        return Eventually.SeeAsync(
            async () =>
            {
                if (sinceMap.Elapsed > WaitTimeout)
                {
                    await ask("osd set nodeep-scrub");
                    await ask("osd unset nodeep-scrub");
                    sinceMap.Restart();
                }

                return await ask("osd pool ls");
            },
            pools => pools.Split('\n').Contains(name),
            "the manager has made its pool",
            cancellationToken);
    }
}
