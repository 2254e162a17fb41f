using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>What a <see cref="PlacementChange"/> would do. PGs are named by their IDs.</summary>
public sealed class WhatIfResult
{
    internal WhatIfResult(JsonElement json)
    {
        Moves = json.GetProperty("moves").GetList(static row => new ShardMove(row));
        MovedBytes = json.GetProperty("moved_bytes").GetSize();
        Projected = json.GetProperty("projected").EnumerateObject().ToDictionary(OsdOf, static osd => osd.Value.GetSize());
        Free = json.GetProperty("free").GetMap(static bytes => bytes.GetSize());
        Mapped = json.GetProperty("mapped").GetMap<IReadOnlyList<int>>(static osds => osds.GetIds());
        DroppedUpmaps = json.GetProperty("dropped_upmaps").GetTexts();
        Refused = json.GetProperty("refused").GetTexts();
        Inactive = json.GetProperty("inactive").GetList(static pg => pg.GetString()!);
        Commands = json.GetProperty("commands").GetList(static command => JsonObject.Create(command.Clone())!);
    }

    /// <summary>The differences from the model's mapping.</summary>
    public IReadOnlyList<ShardMove> Moves { get; }

    /// <summary>The sum of the moves that have a target; null if a size is unknown.</summary>
    public long? MovedBytes { get; }

    /// <summary>The used bytes of every OSD after all backfill.</summary>
    public IReadOnlyDictionary<int, long?> Projected { get; }

    /// <summary>By pool name, <see cref="PlacementPool.Free"/> afterwards.</summary>
    public IReadOnlyDictionary<string, long?> Free { get; }

    /// <summary>The new OSDs of the PGs that change.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<int>> Mapped { get; }

    /// <summary>The PGs whose upmaps the monitors would remove, with the reason.</summary>
    public IReadOnlyDictionary<string, string> DroppedUpmaps { get; }

    /// <summary>The entries of <see cref="PlacementChange.Mapped"/> that were left out, with the reason.</summary>
    public IReadOnlyDictionary<string, string> Refused { get; }

    /// <summary>The monitor commands for <see cref="PlacementChange.Mapped"/>, in its order. Each can be sent once.</summary>
    public IReadOnlyList<JsonObject> Commands { get; }

    /// <summary>The PGs that could not serve I/O with the given acting sets.</summary>
    public IReadOnlyList<string> Inactive { get; }

    private static int OsdOf(JsonProperty entry) => int.Parse(entry.Name, CultureInfo.InvariantCulture);
}
