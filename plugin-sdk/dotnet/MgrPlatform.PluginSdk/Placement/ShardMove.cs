using System.Text.Json;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>A shard or replica that a change would move.</summary>
public sealed class ShardMove
{
    internal ShardMove(JsonElement row)
    {
        Pg = row[0].GetString()!;
        Source = row[1].GetId();
        Target = row[2].GetId();
        Bytes = row[3].GetSize();
    }

    /// <summary>The PG's ID.</summary>
    public string Pg { get; }

    /// <summary><see cref="PlacementModel.NoOsd"/> if the shard had no OSD.</summary>
    public int Source { get; }

    /// <summary><see cref="PlacementModel.NoOsd"/> if CRUSH finds no OSD for it.</summary>
    public int Target { get; }

    /// <summary>Null if its size is unknown.</summary>
    public long? Bytes { get; }
}
