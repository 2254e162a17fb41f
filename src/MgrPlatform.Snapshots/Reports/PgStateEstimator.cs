using System.Globalization;
using System.Text.RegularExpressions;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Snapshots.Reports;

/// <summary>
/// A report counts the PGs in each state, and its health details name some of them. This gives the remaining states to the PGs that fit
/// them best, so that no inactive or damaged PG disappears.
/// </summary>
internal sealed partial class PgStateEstimator(OsdMap map, List<EstimatedPg> pgs)
{
    /// <summary>The states that follow from the OSD map.</summary>
    private const PgState Mapped = PgState.Active | PgState.Peered | PgState.Undersized | PgState.Remapped;

    private const PgState Damaged = PgState.Inconsistent | PgState.RecoveryUnfound | PgState.BackfillUnfound;

    private readonly Dictionary<PgId, EstimatedPg> _open = pgs.ToDictionary(static pg => pg.Id);
    private readonly Dictionary<PgState, long> _left = [];
    private readonly PgMapper _beforeFailures = PgEstimates.MapBeforeFailures(map);

    /// <returns>How many inactive or damaged PGs had to be guessed.</returns>
    public static int Assign(ReportValue report, OsdMap map, List<EstimatedPg> pgs) => new PgStateEstimator(map, pgs).Run(report);

    private static bool IsUnreadable(PgState state) => (state & (PgState.Active | PgState.Peered)) == 0 || state.HasFlag(PgState.Stale);

    /// <summary>Ignores the words of later releases.</summary>
    private static PgState Parse(string name) =>
        name.Split('+').Aggregate(PgState.Unknown, static (all, word) => PgStateNames.TryParse(word, out var state) ? all | state : all);

    [GeneratedRegex(@"\Apg (?<id>\S+) is (stuck .*current state )?(?<state>[a-z_+]+), (last )?acting \[(?<acting>[^\]]*)\]")]
    private static partial Regex HealthDetail();

    private int Run(ReportValue report)
    {
        foreach (var row in report["num_pg_by_state"].Required.Items)
        {
            var state = Parse(row["state"].Text());
            _left[state] = _left.GetValueOrDefault(state) + row["num"].Number<int>();
        }

        var reported = report["pool_stats"].Required.Items.Select(static pool => pool["poolid"].Number<long>()).ToHashSet();
        foreach (var pg in pgs.Where(pg => !reported.Contains(pg.Id.Pool)))
        {
            Set(pg, PgState.Unknown);
        }

        foreach (var detail in report["health"]["checks"].Members.SelectMany(static check => check["detail"].Items))
        {
            AssignNamed(HealthDetail().Match(detail["message"].Text("")));
        }

        var guessed = AssignByRisk(IsUnreadable);
        guessed += AssignMatching(Mapped, static state => (state & Damaged) != 0);
        guessed += AssignByRisk(static state => (state & Damaged) != 0);
        AssignMatching(~PgState.Unknown, static _ => true);
        AssignMatching(Mapped, static _ => true);
        return guessed;
    }

    private void AssignNamed(Match detail)
    {
        if (!detail.Success || !PgId.TryParse(detail.Groups["id"].ValueSpan, out var id) || !_open.TryGetValue(id, out var pg))
        {
            return;
        }

        Set(pg, Parse(detail.Groups["state"].Value));
        if (pg.State.HasFlag(PgState.Stale))
        {
            var osds = detail.Groups["acting"].Value.Split(',');
            SetLastActing(pg, osds.Select(static osd => int.TryParse(osd, CultureInfo.InvariantCulture, out var number) ? number : -1));
        }
    }

    /// <summary>Chooses the PGs that have the fewest copies left.</summary>
    private int AssignByRisk(Func<PgState, bool> isWanted)
    {
        // Lost data goes before states that pass, such as peering.
        var states = Unassigned(isWanted).OrderBy(static state => (state & (PgState.Peering | PgState.Activating)) != 0);
        var chosen = states.Zip(_open.Values.OrderBy(static pg => !IsUnreadable(pg.State)).ThenBy(SpareCopies)).ToList();
        foreach (var (state, pg) in chosen)
        {
            Set(pg, state);
            if (state.HasFlag(PgState.Stale))
            {
                SetLastActing(pg, _beforeFailures.MapRaw(pg.Id).Upmapped.Select(osd => map.IsUp(osd) ? -1 : osd));
            }
        }

        return chosen.Count;
    }

    /// <summary>Chooses PGs whose computed state agrees in the given bits.</summary>
    private int AssignMatching(PgState bits, Func<PgState, bool> isWanted)
    {
        var candidates = _open.Values.ToLookup(pg => pg.State & bits);
        var chosen = Unassigned(isWanted).GroupBy(state => state & bits).SelectMany(states => states.Zip(candidates[states.Key])).ToList();
        chosen.ForEach(pair => Set(pair.Second, pair.First));
        return chosen.Count;
    }

    private IEnumerable<PgState> Unassigned(Func<PgState, bool> isWanted) => _left.Where(count => isWanted(count.Key))
        .SelectMany(count => Enumerable.Repeat(count.Key, (int)Math.Clamp(count.Value, 0, pgs.Count))).Take(pgs.Count);

    private int SpareCopies(EstimatedPg pg) =>
        _beforeFailures.Map(pg.Id).Up.Count(map.IsUp) - PgEstimates.DataShardsOf(map, map.Client.Pools[pg.Id.Pool]);

    private void Set(EstimatedPg pg, PgState state)
    {
        pg.State = state;
        pg.Placement = state == PgState.Unknown ? PgPlacement.None : pg.Placement;
        _open.Remove(pg.Id);
        _left[state] = _left.GetValueOrDefault(state) - 1;
    }

    /// <summary>A stale PG shows the OSDs that last reported it, and not the empty ones that the map gives it now.</summary>
    private void SetLastActing(EstimatedPg pg, IEnumerable<int> osds)
    {
        var pool = map.Client.Pools[pg.Id.Pool];
        var kept = osds.Take(pool.Size).Where(osd => osd >= 0 || pool.Type == PoolType.Erasure);
        int[] acting = [.. kept.Select(static osd => osd < 0 ? CrushMapper.NoDevice : osd)];
        var primary = acting.FirstOrDefault(map.Exists, -1);
        pg.Placement = new PgPlacement(acting, primary, acting, primary);
    }
}
