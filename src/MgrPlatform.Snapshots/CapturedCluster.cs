using System.Text.Json.Nodes;
using MgrPlatform.Wire.Maps.Mgr;
using MgrPlatform.Wire.Maps.Mon;

namespace MgrPlatform.Snapshots;

/// <summary>A snapshot that is being taken, with the state that the file holds only as documents.</summary>
/// <param name="Health">The output of <c>health detail</c>; null if it could not be read.</param>
public sealed record CapturedCluster(ClusterSnapshot Snapshot, MgrMap MgrMap, JsonObject? Health)
{
    /// <summary>The value of <see cref="ClusterSnapshot.Modules"/>.</summary>
    public static string[] EnabledModules(MgrMap managers, MonMap monitors)
    {
        var alwaysOn = managers.AlwaysOnModules.Where(release => release.Key <= (uint)monitors.MinMonRelease)
            .OrderBy(static release => release.Key).Select(static release => release.Value).LastOrDefault([]);
        return [.. managers.Modules.Union(alwaysOn).Except(managers.ForceDisabledModules).Order(StringComparer.Ordinal)];
    }

    public CapturedCluster WithOmission(string sentence) =>
        this with { Snapshot = Snapshot with { Omissions = [.. Snapshot.Omissions, sentence] } };
}
