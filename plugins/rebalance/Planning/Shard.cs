using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>A replica or erasure-coded chunk that the plan may move.</summary>
internal sealed class Shard(PlacementPg pg, int position, int part, OsdLoad osd)
{
    public PlacementPg Pg { get; } = pg;

    public int Position { get; } = position;

    /// <summary>The index of its <see cref="PoolPart"/>.</summary>
    public int Part { get; } = part;

    public long Bytes { get; } = pg.ShardBytes.GetValueOrDefault();

    /// <summary>The OSD that has it before the plan.</summary>
    public int Origin { get; } = osd.Id;

    /// <summary>The OSD on which it needs no upmap.</summary>
    public int Home { get; } = position < pg.Crush.Length && pg.Crush[position] != PlacementModel.NoOsd ? pg.Crush[position] : osd.Id;

    /// <summary>The OSD that has it in the plan so far.</summary>
    public OsdLoad Osd { get; set; } = osd;

    public bool IsMoved => Osd.Id != Origin;

    /// <summary>The bytes that a move adds to the plan. Redirecting a planned move is free, and canceling it saves its bytes.</summary>
    public long CostOfMove(OsdLoad target) => (target.Id == Origin ? 0 : Bytes) - (IsMoved ? Bytes : 0);
}
