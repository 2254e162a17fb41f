using MgrPlatform.Wire.Maps.Crush;

namespace MgrPlatform.Wire.Maps.Osd;

/// <summary>Everything in an OSD map that CRUSH reads to place the PGs of one pool.</summary>
/// <param name="Weights">The OSDs' reweights.</param>
internal sealed record PoolCrushInput(CompiledCrushMap Crush, IReadOnlyList<uint> Weights, long PoolId, int Rule, int Size, bool HashesPool)
{
    public CrushRuleRunner CreateRunner(bool remembersDraws = false) => new(Crush, Rule, Size, Weights, PoolId, remembersDraws);

    /// <summary>Returns the input value for CRUSH (Ceph's <c>pps</c>), given a PG's seed modulo <c>pgp_num</c>.</summary>
    public uint InputOf(uint placementSeed) => HashesPool ? CrushHash.Of(placementSeed, (uint)PoolId) : placementSeed + (uint)PoolId;

    public bool EqualsExceptForWeights(PoolCrushInput other) =>
        (PoolId, Rule, Size, HashesPool) == (other.PoolId, other.Rule, other.Size, other.HashesPool)
        && CompiledCrushMap.PlaceAlike(Crush.Map, other.Crush.Map);
}
