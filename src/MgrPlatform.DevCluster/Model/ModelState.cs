using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.DevCluster.Model;

/// <summary>What a <see cref="ClusterModel"/> starts from. Immutable.</summary>
/// <param name="Map">The epoch that the statistics belong to.</param>
internal sealed record ModelState(OsdMap Map, PgMapImage Statistics)
{
    /// <summary>Null for a snapshot, where the copies are inferred from the statistics.</summary>
    public IReadOnlyDictionary<PgId, PgCopy[]>? Copies { get; init; }

    /// <summary>Only a state with <see cref="Copies"/> has them.</summary>
    public IReadOnlyDictionary<PgId, MissingObjects[]> Missing { get; init; } = new Dictionary<PgId, MissingObjects[]>();

    /// <summary>See <see cref="ClusterModel.BackfillSpeed"/>; null for the default.</summary>
    public double? BackfillSpeed { get; init; }

    /// <inheritdoc cref="ClusterModel.DeletionSpeed"/>
    public double? DeletionSpeed { get; init; }

    /// <summary>By OSD, in the order of their deletion. Only a state with <see cref="Copies"/> has them.</summary>
    public IReadOnlyDictionary<int, StrayCopy[]> Strays { get; init; } = new Dictionary<int, StrayCopy[]>();
}
