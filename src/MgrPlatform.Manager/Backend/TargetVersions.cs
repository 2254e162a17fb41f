using System.Globalization;
using System.Text.Json;
using MgrPlatform.Client.Daemons;
using MgrPlatform.Commands;
using MgrPlatform.Manager.State;

namespace MgrPlatform.Manager.Backend;

/// <summary>
/// Derives from the maps a value that changes whenever a target may have other commands. A daemon's <c>ceph_version</c> would not do,
/// because its metadata arrives some time after an upgrade, and a sidecar would need a command to get it. Thread-safe.
/// </summary>
internal sealed class TargetVersions(ClusterState state)
{
    private volatile Election _election = new("", "");

    /// <returns>Null for a daemon that is not running, according to the maps.</returns>
    public string? Find(CommandTarget target) => target.Type switch
    {
        // A monitor lists the commands of the leader and of the active manager. An mgrp monitor's also depend on the OSDs' release.
        _ when !target.IsDaemon => $"{ElectionEpoch()} {state.MgrMap?.ActiveGid} {state.OsdMap?.Daemons.RequireOsdRelease}",
        "mon" => ElectionEpoch(),
        "osd" when int.TryParse(target.Id, NumberStyles.None, CultureInfo.InvariantCulture, out var osd)
            && state.OsdMap is { } map && map.Exists(osd) && map.IsUp(osd) => $"{map.Daemons.Infos.ElementAtOrDefault(osd).UpFrom}",
        "mds" when state.FsMap is { } map && DaemonClient.FindMds(map, target.Id) is { } mds => $"{mds.Gid}",
        _ => null,
    };

    private static string ReadEpoch(string status)
    {
        try
        {
            var parsed = JsonElement.Parse(status);
            return parsed.ValueKind == JsonValueKind.Object && parsed.TryGetProperty("election_epoch", out var epoch) ? $"{epoch}" : "";
        }
        catch (JsonException)
        {
            return "";
        }
    }

    /// <summary>Every restart of a monitor causes an election.</summary>
    private string ElectionEpoch()
    {
        var (status, known) = (state.MonStatus, _election);
        if (status != known.Status)
        {
            _election = known = new Election(status, ReadEpoch(status));
        }

        return known.Epoch;
    }

    private sealed record Election(string Status, string Epoch);
}
