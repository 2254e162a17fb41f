using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Placement.Assessments;

/// <summary>Finds where the data of lost OSDs goes when they are marked out. It runs CRUSH only for the PGs that use them.</summary>
internal sealed class RecoverySimulator
{
    private readonly Outlook _outlook;
    private readonly ClusterUsage _usage;
    private readonly List<PgId>[] _pgsOn;
    private readonly Dictionary<long, PgCursor> _present = [];

    // One array serves all losses, because a copy for each would take time in proportion to the cluster.
    private readonly uint[] _weights;

    public RecoverySimulator(Outlook outlook, ClusterUsage usage)
    {
        _outlook = outlook;
        _usage = usage;
        _weights = [.. Map.Client.OsdWeights];
        _pgsOn = [.. _weights.Select(static _ => new List<PgId>())];
        foreach (var id in Map.Client.Pools.Keys)
        {
            var cursor = _present[id] = outlook.Mapper.OpenPool(id);
            for (var seed = 0u; seed < cursor.Count; seed++)
            {
                cursor.MoveTo(seed);
                Index(new PgId(id, seed), cursor.Upmapped, except: []);

                // An upmap ends when CRUSH no longer chooses the OSD that it replaces.
                Index(new PgId(id, seed), cursor.Crush, except: cursor.Upmapped);
            }
        }
    }

    private OsdMap Map => _outlook.Map;

    /// <param name="pools">The pools of which data moves.</param>
    /// <returns>Null if no data of known size goes to an OSD of known usage.</returns>
    public (int Osd, double Level)? FindFullestTarget(int[] lost, out HashSet<long> pools)
    {
        Array.ForEach(lost, osd => _weights[osd] = 0);
        var mapper = new PgMapper(Map with { Client = Map.Client with { OsdWeights = _weights } });
        Dictionary<int, long> changes = [];
        pools = [];
        foreach (var pgs in lost.SelectMany(osd => _pgsOn[osd]).Distinct().GroupBy(static pg => pg.Pool))
        {
            pools.Add(pgs.Key);
            Remap(mapper.OpenPool(pgs.Key), pgs, changes);
        }

        Array.ForEach(lost, osd => _weights[osd] = Map.WeightOf(osd));
        (int Osd, double Level)? fullest = null;
        foreach (var (osd, bytes) in changes)
        {
            var level = (double?)(_outlook.UsedBy(osd) + bytes) / _usage.Find(osd)?.Size;
            if (bytes > 0 && level > (fullest?.Level ?? 0))
            {
                fullest = (osd, level.Value);
            }
        }

        return fullest;
    }

    private static void Add(Dictionary<int, long> changes, ReadOnlySpan<int> osds, ReadOnlySpan<int> except, long bytes)
    {
        foreach (var osd in osds)
        {
            if (osd != Shards.NoOsd && !except.Contains(osd))
            {
                changes[osd] = changes.GetValueOrDefault(osd) + bytes;
            }
        }
    }

    private void Index(PgId pg, ReadOnlySpan<int> osds, ReadOnlySpan<int> except)
    {
        foreach (var osd in osds)
        {
            if (osd != Shards.NoOsd && !except.Contains(osd))
            {
                _pgsOn[osd].Add(pg);
            }
        }
    }

    private void Remap(PgCursor after, IGrouping<long, PgId> pgs, Dictionary<int, long> changes)
    {
        var pool = Map.Client.Pools[pgs.Key];
        var before = _present[pgs.Key];
        var sizes = _usage.ShardSizes(pgs.Key, pool.PgCount);
        foreach (var pg in pgs)
        {
            if (sizes[pg.Seed] is not (> 0 and var bytes))
            {
                continue;
            }

            before.MoveTo(pg.Seed);
            after.MoveTo(pg.Seed);

            // The monitors drop upmaps that break the rule with CRUSH's new choice.
            var isDropped = !after.Upmapped.SequenceEqual(after.Crush) && ReachOf(pool)?.FindFault(after.Upmapped, pool.Size) is not null;
            var osds = isDropped ? after.Crush : after.Upmapped;
            Add(changes, osds, except: before.Upmapped, bytes);
            Add(changes, before.Upmapped, except: osds, -bytes);
        }
    }

    private CrushReach? ReachOf(PgPool pool) =>
        Map.Client.Crush is { } crush && new CrushMapper(crush).FindRule(pool.CrushRule, pool.Type, pool.Size) is >= 0 and var rule
            ? CrushReach.Of(crush, rule)
            : null;
}
