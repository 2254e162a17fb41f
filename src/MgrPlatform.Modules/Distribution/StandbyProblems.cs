using System.Text.Json;
using MgrPlatform.Modules.Packages;
using MgrPlatform.Modules.Settings;

namespace MgrPlatform.Modules.Distribution;

/// <summary>What the standbys have reported about a module's package so far.</summary>
internal static class StandbyProblems
{
    public static List<string> Find(HostEnvironment env, string module)
    {
        if (env.Options.IsSidecar || env.Backend.FindDocument("mgr_map") is not { } map)
        {
            return [];
        }

        // The map decides who is a standby, because the report of a manager that has left the cluster stays in the store.
        using var json = JsonDocument.Parse(map.Json);
        var records = new PackageRecords(env.Backend.Store);
        return
        [
            .. from standby in json.RootElement.GetProperty("standbys").EnumerateArray()
               let name = standby.GetProperty("name").GetString()!
               let problem = records.ReportOf(name)?.Problems.GetValueOrDefault(module)
               where problem is not null
               select $"the standby mgr.{name} reports a problem with the package, and may not run it after a failover: {problem}",
        ];
    }
}
