using MgrPlatform.Manager.State;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Placement;

/// <summary>Reckons with the OSD maps of a cluster.</summary>
internal sealed class ClusterPlacement(ClusterState state) : IPlacement
{
    public IReadOnlyList<GroupPlacement>? FindGroups(long pool, uint? seed, OsdMapDraft draft)
    {
        if (state.OsdMapOf(draft.Epoch) is not { } map || !map.Client.Pools.TryGetValue(pool, out var settings))
        {
            return null;
        }

        var mapper = new PgMapper(DraftedMap.Of(map, draft));
        var first = seed ?? 0;
        var groups = new GroupPlacement[seed is null ? settings.PgCount : 1];
        for (var i = 0; i < groups.Length; i++)
        {
            var found = mapper.Map(new PgId(pool, first + (uint)i));
            groups[i] = new GroupPlacement(found.Up, found.UpPrimary, found.Acting, found.ActingPrimary);
        }

        return groups;
    }

    public UpmapPlan Balance(
        IReadOnlyCollection<string> pools, int maxDeviation, int maxMoves, OsdMapDraft draft, CancellationToken cancellationToken)
    {
        if (state.OsdMap is not { Client.Crush: not null } map)
        {
            return new UpmapPlan(0, new Dictionary<string, IReadOnlyList<(int From, int To)>>());
        }

        long[] ids = [.. map.Client.PoolNames.Where(pool => pools.Contains(pool.Value)).Select(static pool => pool.Key)];
        return new UpmapPlanner(DraftedMap.Of(map, draft), ids).Plan(maxDeviation, maxMoves, cancellationToken);
    }
}
