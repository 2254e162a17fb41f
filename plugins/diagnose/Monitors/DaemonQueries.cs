using System.Text.Json;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose.Monitors;

/// <summary>Reads what monitors, managers and MDSs report about themselves.</summary>
internal static class DaemonQueries
{
    /// <summary>The detail lines of those checks that are raised and not muted.</summary>
    public static IEnumerable<string> DetailsOf(this Diagnosis diagnosis, params IEnumerable<string> codes) => codes
        .SelectMany(code => diagnosis.Health?.Checks.GetValueOrDefault(code) is { Muted: false } check ? check.Detail : [])
        .Select(static detail => detail.Message);

    /// <summary>The output of a command without arguments. It is undefined for a file, and if the command is refused.</summary>
    /// <exception cref="MissingDataException">There was no response in time.</exception>
    public static async Task<JsonElement> QueryDaemonAsync(this ClusterData cluster, CephTarget target, string prefix) =>
        await cluster.IsLiveAsync() ? await cluster.TryQueryAsync(target, new() { ["prefix"] = prefix }) : default;
}
