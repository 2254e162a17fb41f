using System.Text.Json.Nodes;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mon;

namespace MgrPlatform.Placement;

/// <summary>What is known about the monitors, managers and MDSs. Daemons are named as in <c>mon.a</c>. Not thread-safe.</summary>
public sealed class ClusterDaemons
{
    public MonMap? MonMap { get; init; }

    public FsMap? FsMap { get; init; }

    /// <summary>The document <c>mgr_map</c>, which is all that a snapshot has. It is large, so it is read only on demand.</summary>
    public Func<JsonNode?> ReadMgrMap { get; init; } = static () => null;

    /// <summary>The JSON of <c>mon_status</c>; empty if it is unknown.</summary>
    public string MonStatus { get; init; } = "";

    /// <summary>The JSON of <c>health detail</c>; empty if it is unknown.</summary>
    public string Health { get; init; } = "";

    public Func<string, IReadOnlyDictionary<string, string>?> MetadataOf { get; init; } = static _ => null;

    internal IEnumerable<string> Names => [.. Monitors, .. Managers, .. Mdss.Select(NameOf)];

    internal IEnumerable<string> Monitors => (MonMap?.Ranks ?? []).Select(static id => $"mon.{id}");

    internal bool KnowsManagers => MgrMap is not null;

    internal IEnumerable<string> Managers => (MgrMap?["standbys"]?.AsArray() ?? []).Select(static standby => $"{standby?["name"]}")
        .Prepend($"{MgrMap?["active_name"]}")
        .Where(static id => id.Length > 0)
        .Select(static id => $"mgr.{id}");

    internal IEnumerable<MdsInfo> Mdss =>
        FsMap?.Filesystems.SelectMany(static system => system.MdsMap.Daemons.Values).Concat(FsMap.Standbys.Values) ?? [];

    /// <summary>By code; null if they are unknown.</summary>
    internal JsonObject? HealthChecks => field ??= Health.Length > 0 ? JsonNode.Parse(Health)?["checks"] as JsonObject : null;

    private JsonNode? MgrMap => field ??= ReadMgrMap();

    internal static string NameOf(MdsInfo mds) => $"mds.{mds.Name}";

    internal string? HostOf(string name) => MetadataOf(name)?.GetValueOrDefault("hostname") is { Length: > 0 } host ? host : null;

    internal IEnumerable<string> BucketsOf(string name) =>
        (name.Split('.', 2) is ["mon", var id] ? MonMap?.Monitors.GetValueOrDefault(id)?.CrushLocation.Values : null) ?? [];

    /// <returns>Null if it is unknown.</returns>
    internal IEnumerable<string>? FindQuorum()
    {
        if (MonStatus.Length > 0 && JsonNode.Parse(MonStatus)?["quorum"] is JsonArray { Count: > 0 } ranks)
        {
            return Monitors.Where((_, rank) => ranks.Any(member => (int?)member == rank));
        }

        return MonMap is not null && HealthChecks?.ContainsKey("MON_DOWN") == false ? Monitors : null;
    }
}
