using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Mgr;

namespace MgrPlatform.Monitor.Services.Mgr;

/// <summary>Computes <c>MGR_DOWN</c>, which is raised when no manager is active and available.</summary>
internal static class MgrHealth
{
    private const string Code = "MGR_DOWN";

    /// <summary>
    /// Returns how long the committed check shows that no manager has been available, or null if it is not raised. A new leader
    /// continues from there, so that an election neither clears the check nor lowers its severity.
    /// </summary>
    public static TimeSpan? KnownInactivity(MgrMap map, IReadOnlyDictionary<string, HealthCheck> committed, MonitorOptions options)
    {
        if (!committed.TryGetValue(Code, out var check))
        {
            return null;
        }

        var untilRaised = map.ActiveGid == 0 ? TimeSpan.Zero : options.ManagerBeaconGrace;
        var untilSeverity = check.Severity == HealthSeverity.Error ? options.ManagerInactiveGrace : TimeSpan.Zero;
        return untilRaised > untilSeverity ? untilRaised : untilSeverity;
    }

    public static IEnumerable<KeyValuePair<string, HealthCheck>> Check(
        MgrMap map, bool hasOsds, TimeSpan inactiveFor, TimeSpan age, MonitorOptions options)
    {
        // A cluster that never had a manager needs none until it has OSDs and the mkfs grace has passed. A newly activated manager
        // gets the beacon grace period to become available.
        var hasEverBeenActive = !map.ActiveChange.IsZero;
        var isMissed = hasEverBeenActive || (hasOsds && age >= options.ManagerMkfsGrace);
        if (map.Available || !isMissed || (map.ActiveGid != 0 && inactiveFor < options.ManagerBeaconGrace))
        {
            yield break;
        }

        var severity = inactiveFor >= options.ManagerInactiveGrace ? HealthSeverity.Error : HealthSeverity.Warning;
        yield return new(Code, new HealthCheck(severity, "no active mgr", [], 0));
    }
}
