namespace MgrPlatform.Placement.Copies;

/// <summary>What keeps a PG from serving I/O.</summary>
internal enum PgObstacle : byte
{
    None,

    /// <summary>Fewer than <c>min_size</c> OSDs can act for it.</summary>
    BelowMinSize,

    /// <summary>Its OSDs are in too few sites of a stretch cluster.</summary>
    MissingSite,

    /// <summary>Some objects, or its latest log, are only on OSDs that are not up.</summary>
    DataUnavailable,
}

/// <param name="Copies">The fewest copies, or different shards, that any of its objects has on OSDs that are up.</param>
/// <param name="Complete">The copies, or different shards, that are up and have all of its objects.</param>
/// <param name="LostWith">An OSD that is given up, and without which data may no longer exist.</param>
internal readonly record struct PgStatus(PgObstacle Obstacle, int Copies, int Complete, int? LostWith = null)
{
    public bool ServesIo => Obstacle == PgObstacle.None;
}
