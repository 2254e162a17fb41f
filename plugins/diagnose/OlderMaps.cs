using System.Text.Json;
using System.Text.Json.Nodes;
using MgrPlatform.PluginSdk;

namespace MgrPlatform.Plugins.Diagnose;

/// <summary>Reads a limited number of older OSD maps, because each costs the monitors about 1 KB of JSON per OSD.</summary>
internal sealed class OlderMaps(ClusterData cluster, int osdCount)
{
    private readonly int _budget = Math.Clamp(8000 / Math.Max(1, osdCount), 2, 12);
    private readonly HashSet<long> _epochs = [];

    /// <summary>Null for a file, for an epoch that has been trimmed, and when the budget is used up.</summary>
    public async Task<JsonElement?> FindAsync(long epoch)
    {
        if (epoch < 1 || (_epochs.Count >= _budget && !_epochs.Contains(epoch)) || !await cluster.IsLiveAsync())
        {
            return null;
        }

        _epochs.Add(epoch);
        var command = new JsonObject { ["prefix"] = "osd dump", ["epoch"] = epoch };
        var map = await cluster.OnceAsync($"OSD map {epoch}", () => cluster.TryQueryAsync(CephTarget.Mon, command));
        return map.ValueKind == JsonValueKind.Undefined ? null : map;
    }
}
