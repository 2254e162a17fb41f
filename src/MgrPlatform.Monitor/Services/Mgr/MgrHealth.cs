using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Mgr;

namespace MgrPlatform.Monitor.Services.Mgr;

/// <summary>That there is no manager, or none that serves.</summary>
internal static class MgrHealth
{
    public static IEnumerable<KeyValuePair<string, HealthCheck>> Check(
        MgrMap map, bool hasOsds, TimeSpan inactiveFor, TimeSpan age, MonitorOptions options)
    {
        // A cluster that never had one needs none before it has OSDs, and is given time; one that has just taken over, as much as one that
        // says nothing.
        var everHadOne = !map.ActiveChange.IsZero;
        var isMissed = everHadOne || (hasOsds && age >= options.ManagerMkfsGrace);
        if (map.Available || !isMissed || (map.ActiveGid != 0 && inactiveFor <= options.ManagerBeaconGrace))
        {
            yield break;
        }

        var severity = inactiveFor > options.ManagerInactiveGrace ? HealthSeverity.Error : HealthSeverity.Warning;
        yield return new("MGR_DOWN", new HealthCheck(severity, "no active mgr", [], 0));
    }
}
