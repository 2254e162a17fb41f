using MgrPlatform.Manager.Pg;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Manager.Commands;

/// <summary>PGs that have been in a bad state for longer than a threshold.</summary>
internal static class StuckPgs
{
    private static readonly Dictionary<string, (Func<PgState, bool> Is, Func<PgStat, UTime> Since)> Kinds = new()
    {
        ["inactive"] = (static state => (state & PgState.Active) == 0, static stat => stat.LastActive),
        ["unclean"] = (static state => (state & PgState.Clean) == 0, static stat => stat.LastClean),
        ["undersized"] = (static state => (state & PgState.Undersized) != 0, static stat => stat.LastFullsized),
        ["degraded"] = (static state => (state & PgState.Degraded) != 0, static stat => stat.LastUndegraded),
        ["stale"] = (static state => (state & PgState.Stale) != 0, static stat => stat.LastUnstale),
    };

    public static bool IsKnown(string kind) => Kinds.ContainsKey(kind);

    public static IEnumerable<KeyValuePair<PgId, PgStat>> Of(
        PgMapSnapshot map, IReadOnlyCollection<string> kinds, UTime now, TimeSpan threshold)
    {
        var cutoff = UTime.FromNanoseconds(now.ToNanoseconds() - (threshold.Ticks * TimeSpan.NanosecondsPerTick));
        var wanted = kinds.Distinct().Select(static kind => Kinds[kind]).ToArray();
        var states = map.PgsByState.Keys.Where(state => Array.Exists(wanted, kind => kind.Is(state))).ToHashSet();
        return PgSearch.InState(map.Pools, states.Contains).WithStats(map).Where(pg => IsStuck(pg.Value));

        bool IsStuck(PgStat stat) => Array.Exists(wanted, kind => kind.Is(stat.State) && kind.Since(stat) < cutoff);
    }
}
