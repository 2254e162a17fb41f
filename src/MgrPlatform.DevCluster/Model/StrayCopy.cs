using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Model;

/// <summary>A copy that its PG no longer needs, and that the OSD has yet to delete.</summary>
/// <param name="Shard">See <see cref="PgCopy.Shard"/>.</param>
/// <param name="Left">The space that it still takes.</param>
internal readonly record struct StrayCopy(PgId Pg, sbyte Shard, Footprint Left);
