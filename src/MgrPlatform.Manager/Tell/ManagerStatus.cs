using MgrPlatform.Commands;
using MgrPlatform.Manager.Commands;
using MgrPlatform.Wire.Maps;

namespace MgrPlatform.Manager.Tell;

/// <summary>A snapshot of a manager's role and state.</summary>
/// <param name="State">Ceph's name for its role: <c>active</c>, <c>standby</c> or, in transition, <c>starting</c>.</param>
/// <param name="MapEpoch">The epoch of its latest manager map.</param>
/// <param name="Active">The active manager according to that map; empty if there is none.</param>
internal sealed record ManagerStatus(string Name, string State, uint MapEpoch, string Active, TimeSpan Uptime)
{
    /// <summary>Lags behind <see cref="MapEpoch"/> while a module that was just enabled does not take commands yet.</summary>
    public uint? ReadyEpoch { get; init; }

    /// <summary>The modules that are still coming up.</summary>
    public IReadOnlyList<string> Loading { get; init; } = [];

    public CommandResult Reply(CommandCall call) => new(0, call.JsonAnyway(json =>
    {
        json.WriteStartObject();
        json.WriteString("name", Name);
        json.WriteString("state", State);
        json.WriteNumber("mgrmap_epoch", MapEpoch);
        json.WriteString("active_name", Active);
        json.WriteNumber("uptime", (long)Uptime.TotalSeconds);
        json.WriteEndObject();
    }), "");

    /// <summary><c>mgr_status</c>: cephadm's bootstrap waits for an epoch with it.</summary>
    public CommandResult ReplyAsCeph(CommandCall call) => new(0, call.JsonAnyway(json =>
    {
        json.WriteStartObject();
        json.WriteNumber("mgrmap_epoch", ReadyEpoch ?? MapEpoch);
        json.WriteBoolean("initialized", State == "active");
        json.WriteStrings("pending_modules", Loading);
        json.WriteEndObject();
    }), "");
}
