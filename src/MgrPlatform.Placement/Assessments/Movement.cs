using MgrPlatform.Placement.Copies;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Assessments;

/// <summary>
/// The copying that a change starts and cancels, given where the data is. A PG that splits or merges counts once for each of its parts.
/// </summary>
internal sealed class Movement
{
    private readonly Dictionary<int, long?> _received = [];
    private readonly HashSet<int> _backfillTargets = [];
    private readonly HashSet<int> _recoveryPeers = [];

    /// <param name="estimatesHold">Whether to compute <see cref="BytesIfHeld"/>, which takes longer than the rest.</param>
    /// <param name="finished">What has moved while the script waited. It is included in the totals.</param>
    public Movement(ClusterUsage usage, Outlook outlook, bool estimatesHold, Movement? finished)
    {
        if (finished is not null)
        {
            (ShardCount, Bytes, BytesIfHeld) = (finished.ShardCount, finished.Bytes, finished.Bytes);
            (PendingShards, CancelledShards, CancelledBytes) = (finished.PendingShards, finished.CancelledShards, finished.CancelledBytes);
            _received = new(finished._received);
            _backfillTargets.UnionWith(finished._backfillTargets);
            _recoveryPeers.UnionWith(finished._recoveryPeers);
        }

        // A new disk can get the ID and the PGs of the old one.
        int[] replaced = [.. outlook.States.GivenUp?.Where(outlook.Map.IsUp) ?? []];
        var after = outlook.Mapper;
        foreach (var (id, pool) in after.OsdMap.Client.Pools.Where(pool => usage.Map.Client.Pools.ContainsKey(pool.Key)))
        {
            var oldPgs = usage.Mapper.OpenPool(id);
            var newPgs = after.OpenPool(id);
            var sizes = usage.ShardSizes(id, Math.Max(oldPgs.Count, newPgs.Count));
            var rule = new Lazy<CompiledRule>(() => new CompiledRule(after.OsdMap, pool));
            var peering = new PeeringRule(after.OsdMap, pool);
            for (var part = 0u; part < sizes.Length; part++)
            {
                oldPgs.MoveTo(PgMapper.StableModulo(part, oldPgs.Count));
                newPgs.MoveTo(PgMapper.StableModulo(part, newPgs.Count));
                var copies = usage.CopiesOf(id, part);
                if (copies.IsClean && oldPgs.Upmapped.SequenceEqual(newPgs.Upmapped) && !newPgs.Upmapped.ContainsAny(replaced))
                {
                    continue;
                }

                var cancelled = FindTargets(copies, peering, oldPgs.Up, except: newPgs.Upmapped).Count;
                CancelledShards += cancelled;
                CancelledBytes += cancelled > 0 ? cancelled * sizes[part] : 0;
                PendingShards += FindTargets(copies, peering, oldPgs.Up, except: []).Count - cancelled;
                var targets = FindTargets(copies, peering, newPgs.Upmapped, except: oldPgs.Upmapped);
                var refilled = Array.FindAll(replaced, osd => newPgs.Upmapped.Contains(osd) && !targets.Contains(osd));
                targets.AddRange(refilled);
                if (!copies.HasWholeLog)
                {
                    _backfillTargets.UnionWith(FindTargets(copies, peering, newPgs.Upmapped, except: []));
                    _backfillTargets.UnionWith(refilled);
                }

                if (!copies.IsClean && sizes[part] != 0 && !oldPgs.Up.SequenceEqual(newPgs.Up))
                {
                    _recoveryPeers.UnionWith(FindOsdsThatJoinRecovery(copies, peering, oldPgs.Up, newPgs.Up));
                }

                if (targets.Count == 0)
                {
                    continue;
                }

                if (copies.HasWholeLog && sizes[part] != 0)
                {
                    _recoveryPeers.UnionWith(newPgs.Up.ToArray());
                }

                var canHold = estimatesHold && newPgs.Count >= oldPgs.Count && rule.Value.Unsupported is null;
                var held = canHold ? Hold(rule.Value, pool, [.. oldPgs.Upmapped], newPgs) : newPgs.Upmapped;
                foreach (var osd in targets)
                {
                    _received[osd] = BytesTo(osd) + sizes[part];
                }

                ShardCount += targets.Count;
                Bytes += targets.Count * sizes[part];
                BytesIfHeld += (FindTargets(copies, peering, held, except: oldPgs.Upmapped).Count + refilled.Length) * sizes[part];
            }
        }

        foreach (var deleted in usage.Map.Client.Pools.Keys.Except(after.OsdMap.Client.Pools.Keys))
        {
            var (shards, bytes) = CountPending(usage, deleted);
            CancelledShards += shards;
            CancelledBytes += bytes;
        }
    }

    public int ShardCount { get; }

    public long? Bytes { get; } = 0;

    /// <summary>What still moves if upmaps pin every shard that the new map allows where it is.</summary>
    public long? BytesIfHeld { get; } = 0;

    /// <summary>The shards that had to be copied before the change, and still have to.</summary>
    public int PendingShards { get; }

    public int CancelledShards { get; }

    public long? CancelledBytes { get; } = 0;

    public bool Receives(int osd) => _received.ContainsKey(osd);

    /// <returns>Null if the size of a PG is unknown.</returns>
    public long? BytesTo(int osd) => _received.GetValueOrDefault(osd, 0);

    /// <summary>This includes backfill that was pending before the change.</summary>
    public bool IsBackfillTarget(int osd) => _backfillTargets.Contains(osd);

    /// <summary>Whether the OSD belongs to a PG that moves by recovery from its log, and not by backfill.</summary>
    public bool TakesPartInRecovery(int osd) => _recoveryPeers.Contains(osd);

    /// <summary>What Ceph still has to copy in a pool.</summary>
    private static (int Shards, long? Bytes) CountPending(ClusterUsage usage, long pool)
    {
        var pgs = usage.Mapper.OpenPool(pool);
        var sizes = usage.ShardSizes(pool, pgs.Count);
        var peering = new PeeringRule(usage.Map, usage.Map.Client.Pools[pool]);
        (int Shards, long? Bytes) total = (0, 0);
        for (var seed = 0u; seed < pgs.Count; seed++)
        {
            pgs.MoveTo(seed);
            if (usage.CopiesOf(pool, seed) is { IsClean: false } copies
                && FindTargets(copies, peering, pgs.Up, except: []).Count is > 0 and var shards)
            {
                total = (total.Shards + shards, total.Bytes + (shards * sizes[seed]));
            }
        }

        return total;
    }

    /// <summary>A full OSD that joins a PG stops its pending recovery, even if that OSD needs no data.</summary>
    private static IEnumerable<int> FindOsdsThatJoinRecovery(PgCopies copies, PeeringRule rule, ReadOnlySpan<int> old, ReadOnlySpan<int> up)
    {
        var isRecovering = FindTargets(copies, rule, up, except: []).Exists(osd => copies.HasWholeLog || copies.IsActing(osd));
        return isRecovering ? up.ToArray().Except(old.ToArray()).Where(osd => !copies.IsActing(osd)) : [];
    }

    /// <summary>The OSDs of a mapping that lack their shard, unless the other mapping gives them the same shard.</summary>
    private static List<int> FindTargets(PgCopies copies, PeeringRule rule, ReadOnlySpan<int> mapping, ReadOnlySpan<int> except)
    {
        List<int> targets = [];
        for (var position = 0; position < mapping.Length; position++)
        {
            if (IsNew(rule, except, mapping[position], position) && !copies.IsCompleteOn(mapping[position], position, rule))
            {
                targets.Add(mapping[position]);
            }
        }

        return targets;
    }

    private static bool IsNew(PeeringRule rule, ReadOnlySpan<int> before, int osd, int position) => osd != Shards.NoOsd
        && (rule.IsErasure ? position >= before.Length || before[position] != osd : !before.Contains(osd));

    /// <summary>The old OSDs, with -1 for each shard that the rule does not allow where it is.</summary>
    private static int[] Hold(CompiledRule rule, PgPool pool, int[] old, PgCursor next)
    {
        int[] mapped = [.. next.Upmapped];
        if (mapped.Contains(Shards.NoOsd) || mapped.Length < pool.Size)
        {
            return mapped; // The monitors drop the upmaps of such a PG.
        }

        var held = pool.Type == PoolType.Replicated ? Shards.Align(old, mapped) : old;
        var kept = Enumerable.Repeat(Shards.NoOsd, mapped.Length).ToArray();
        for (var position = 0; position < Math.Min(held.Length, kept.Length); position++)
        {
            kept[position] = held[position];
            if (held[position] != Shards.NoOsd && rule.FindFault(mapped, kept, position) is not null)
            {
                kept[position] = Shards.NoOsd;
            }
        }

        return Array.ConvertAll(kept, static osd => osd == Shards.NoOsd ? -1 : osd);
    }
}
