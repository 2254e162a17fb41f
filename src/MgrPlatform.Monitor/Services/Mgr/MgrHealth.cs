using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Mgr;

namespace MgrPlatform.Monitor.Services.Mgr;

/// <summary>Computes <c>MGR_DOWN</c>, which is raised when no manager is active and available.</summary>
internal static class MgrHealth
{
    public static IEnumerable<KeyValuePair<string, HealthCheck>> Check(
        MgrMap map, bool hasOsds, TimeSpan inactiveFor, TimeSpan age, MonitorOptions options)
    {
        // A cluster that never had a manager needs none until it has OSDs and the mkfs grace has passed. A newly activated manager
        // gets the beacon grace period to become available.
        var hasEverBeenActive = !map.ActiveChange.IsZero;
        var isMissed = hasEverBeenActive || (hasOsds && age >= options.ManagerMkfsGrace);
        if (map.Available || !isMissed || (map.ActiveGid != 0 && inactiveFor <= options.ManagerBeaconGrace))
        {
            yield break;
        }

        var severity = inactiveFor > options.ManagerInactiveGrace ? HealthSeverity.Error : HealthSeverity.Warning;
        yield return new("MGR_DOWN", new HealthCheck(severity, "no active mgr", [], 0));
    }
}
