using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>What the manager's last PG digest shows of a pool. It can be out of date.</summary>
/// <param name="Stats">The sums of the PGs that have reported.</param>
/// <param name="IsComplete">Whether all PGs have reported. Otherwise the sums are lower bounds.</param>
/// <param name="IsNew">Whether the pool was created too recently to expect statistics.</param>
internal sealed record PoolContents(ObjectStatSum Stats, bool IsComplete, bool IsNew)
{
    public const string MissingStatistics = "its PG statistics are incomplete; wait until a manager is active and no PG is unknown";

    private static readonly TimeSpan NewPoolAge = TimeSpan.FromMinutes(5);

    public bool HasObjects => Stats[ObjectStat.Objects] > 0;

    /// <summary>Whether the pool may hold objects that are not counted. Scripts use a pool as soon as they have created it.</summary>
    public bool MayHaveMore => !IsComplete && !IsNew;

    public static PoolContents Of(PgMapDigest? digest, long id, PgPool pool, UTime now)
    {
        var isNew = pool.Flags.HasFlag(PoolFlags.Creating) || now.ToTimeSpan() - pool.CreateTime.ToTimeSpan() < NewPoolAge;
        if (digest is null || !digest.Pools.TryGetValue((int)id, out var sum))
        {
            return new PoolContents(ObjectStatSum.Zero, IsComplete: false, isNew);
        }

        // The digest counts unknown PGs only for the whole cluster. They have no acting set, so a pool with full sets has none.
        var isComplete = digest.UnknownPgCount == 0 || sum.Acting >= (long)pool.PgCount * pool.Size;
        return new PoolContents(sum.Stats, isComplete, isNew);
    }
}
