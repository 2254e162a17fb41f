using System.Text.Json.Nodes;

namespace MgrPlatform.PluginSdk.Placement;

/// <summary>A change that a module wants to recommend.</summary>
public sealed class ProposedFix
{
    /// <summary>Ceph commands, as in a shell script.</summary>
    public string Script { get; init; } = "";

    /// <summary>Such as the ID of a check. Each kind has its own budget of simulations.</summary>
    public string Kind { get; init; } = "";

    /// <summary>Whether it is known to move data, if only indirectly.</summary>
    public bool MovesData { get; init; }

    /// <summary>Whether it is meant to unblock I/O. Less redundancy and unknown sizes then do not withhold it.</summary>
    public bool RestoresIo { get; init; }

    /// <summary>By PG ID, the OSD arguments of <c>osd pg-upmap-items</c>. They apply before the script, in one step.</summary>
    public IReadOnlyDictionary<string, IReadOnlyList<int>> Upmaps { get; init; } = new Dictionary<string, IReadOnlyList<int>>();

    /// <summary>Whether a job makes the moves gradually, and keeps the OSDs below their PG limit.</summary>
    public bool IsPaced { get; init; }

    /// <summary>Whether to simulate the recovery after each failure too, which takes longer.</summary>
    public bool Rebuilds { get; init; }

    internal JsonObject ToJson() => new()
    {
        ["script"] = Script,
        ["kind"] = Kind,
        ["moves_data"] = MovesData,
        ["restores_io"] = RestoresIo,
        ["upmaps"] = new JsonObject(Upmaps.Select(static pg => PlacementChange.Member(pg.Key, PlacementChange.Ids(pg.Value)))),
        ["is_paced"] = IsPaced,
        ["rebuilds"] = Rebuilds,
    };
}
