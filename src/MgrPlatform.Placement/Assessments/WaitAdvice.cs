using MgrPlatform.Placement.Copies;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;
using static MgrPlatform.Placement.Assessments.Wording;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Finds out whether a change would do no harm later, by judging it again on the recovered cluster.</summary>
internal sealed class WaitAdvice(ClusterUsage usage, Outlook before, Outlook after)
{
    /// <returns>Null if waiting does not help.</returns>
    public string? For(List<PgId> harmed)
    {
        if (!harmed.TrueForAll(pg => before.Pools.ContainsKey(pg.Pool)))
        {
            return null;
        }

        var flags = PresentState.NameRecoveryFlags(before.Map) is { } names ? $" That needs {names} to be unset." : "";
        var canRecover = harmed.TrueForAll(pg => usage.CopiesOf(pg.Pool, pg.Seed).IsAllFound);
        if (canRecover && IsHarmlessAfterRecovery(before.States, after.States))
        {
            return $"Wait until recovery and backfill have finished.{flags}";
        }

        // An OSD that is out matters only if some data is not found elsewhere.
        var down = before.States.FindDown().Where(osd => before.Map.IsIn(osd) || !canRecover).ToHashSet();
        return down.Count > 0 && IsHarmlessAfterRecovery(before.States with { Started = down }, after.States with { Started = down })
            ? $"First start {NameOsds(down, before.Map)}, and wait until recovery has finished.{flags}"
            : null;
    }

    // It checks every PG, because backfill can take one that is not harmed now to the OSDs that the change stops.
    private bool IsHarmlessAfterRecovery(OsdStates oldStates, OsdStates newStates)
    {
        foreach (var (id, pool) in after.Pools.Where(pool => before.Pools.ContainsKey(pool.Key)))
        {
            var oldPgs = before.Mapper.OpenPool(id);
            var newPgs = after.Mapper.OpenPool(id);
            for (var seed = 0u; seed < pool.Pgs.Length; seed++)
            {
                oldPgs.MoveTo(PgMapper.StableModulo(seed, oldPgs.Count));
                newPgs.MoveTo(PgMapper.StableModulo(seed, newPgs.Count));
                var recovered = Array.ConvertAll(oldPgs.Upmapped.ToArray(), osd => oldStates.IsUp(osd) ? osd : Shards.NoOsd);
                if (!PgCopies.On(recovered).Judge(pool.Rule, newStates, newPgs.Upmapped).ServesIo)
                {
                    return false;
                }
            }
        }

        return true;
    }
}
