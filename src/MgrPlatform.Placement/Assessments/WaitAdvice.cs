using MgrPlatform.Placement.Copies;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;
using static MgrPlatform.Placement.Assessments.Wording;

namespace MgrPlatform.Placement.Assessments;

/// <summary>Finds out whether a change would do no harm later, by judging it again on the recovered cluster.</summary>
internal sealed class WaitAdvice(ClusterUsage usage, Outlook before, Outlook after)
{
    /// <summary>Returns what to wait for so that the change no longer harms these PGs, or null if waiting does not help.</summary>
    public string? For(List<PgId> harmed)
    {
        // A pool that the change itself creates has nothing to recover.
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

        // Recovery alone is not enough, so try again with the down OSDs started. An OSD that is also out is needed only if it may
        // hold data that is found nowhere else.
        var toStart = before.States.FindDown().Where(osd => before.Map.IsIn(osd) || !canRecover).ToHashSet();
        if (toStart.Count == 0)
        {
            return null;
        }

        var helps = IsHarmlessAfterRecovery(before.States with { Started = toStart }, after.States with { Started = toStart });
        return helps ? $"First start {NameOsds(toStart, before.Map)}, and wait until recovery has finished.{flags}" : null;
    }

    /// <summary>
    /// Whether every PG still serves I/O if the change is made after recovery. This checks all PGs and not only the harmed ones, because
    /// backfill can move any PG to the OSDs that the change stops.
    /// </summary>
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

                // After recovery, the PG has a complete copy on each OSD that it is mapped to and that is up.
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
