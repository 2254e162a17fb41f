using MgrPlatform.Manager.Pg.Storage;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;
using MgrPlatform.Wire.Text;

namespace MgrPlatform.Manager.Pg.Health;

/// <summary>Checks based on PG states: data that is unavailable, degraded, damaged, or stuck for lack of space.</summary>
internal sealed class StateChecks(PgMapSnapshot map, CheckClock clock, PgHealthOptions options)
{
    private static readonly Dictionary<string, (HealthSeverity Severity, string Text)> Consequences = new()
    {
        ["PG_AVAILABILITY"] = (HealthSeverity.Warning, "Reduced data availability: "),
        ["PG_DEGRADED"] = (HealthSeverity.Warning, "Degraded data redundancy: "),
        ["PG_BACKFILL_FULL"] = (HealthSeverity.Warning, "Low space hindering backfill (add storage if this doesn't resolve itself): "),
        ["PG_DAMAGED"] = (HealthSeverity.Error, "Possible data damage: "),
        ["PG_RECOVERY_FULL"] = (HealthSeverity.Error, "Full OSDs blocking recovery: "),
    };

    // Sorted by state bit. A state with a time stamp counts only once the PG is stuck in it. For Active, its absence is the problem.
    private static readonly (PgState State, string Code, StampOf? Since)[] Responses =
    [
        (PgState.Active, "PG_AVAILABILITY", static (in pg) => pg.LastActive),
        (PgState.Down, "PG_AVAILABILITY", null),
        (PgState.RecoveryUnfound, "PG_DAMAGED", null),
        (PgState.BackfillUnfound, "PG_DAMAGED", null),
        (PgState.Degraded, "PG_DEGRADED", null),
        (PgState.Inconsistent, "PG_DAMAGED", null),
        (PgState.Peering, "PG_AVAILABILITY", static (in pg) => pg.LastActive > pg.LastPeered ? pg.LastActive : pg.LastPeered),
        (PgState.Incomplete, "PG_AVAILABILITY", null),
        (PgState.Stale, "PG_AVAILABILITY", static (in pg) => pg.LastUnstale),
        (PgState.BackfillTooFull, "PG_BACKFILL_FULL", null),
        (PgState.Undersized, "PG_DEGRADED", static (in pg) => pg.LastFullsized),
        (PgState.RecoveryTooFull, "PG_RECOVERY_FULL", null),
        (PgState.SnapTrimError, "PG_DAMAGED", null),
    ];

    private static readonly PgState Troubles =
        Responses
            .Where(static response => response.State != PgState.Active)
            .Aggregate(PgState.Unknown, static (all, next) => all | next.State);

    private readonly SortedDictionary<string, Causes> _detected = new(StringComparer.Ordinal);

    private delegate UTime StampOf(in PgCounters pg);

    public void AddTo(SortedDictionary<string, HealthCheck> checks)
    {
        // The counts alone show that a cluster is healthy, without iterating over its PGs.
        if (map.PgsByState.Keys.All(IsHealthy))
        {
            return;
        }

        foreach (var pool in map.Pools)
        {
            foreach (var seed in pool.Pgs.Search(HasUnhealthy, static pg => !IsHealthy(pg.State)))
            {
                Examine(new PgId(pool.Id, (uint)seed), pool.Pgs.Info(seed), pool.Pgs.Counters(seed));
            }
        }

        foreach (var (code, causes) in _detected)
        {
            var (severity, text) = Consequences[code];
            var sum = map.Sum.Stats;
            if (code == "PG_DEGRADED" && sum[ObjectStat.ObjectsDegraded] != 0 && sum[ObjectStat.ObjectCopies] > 0)
            {
                text += PgTraffic.ShareText("degraded", sum[ObjectStat.ObjectsDegraded], sum[ObjectStat.ObjectCopies]) + ", ";
            }

            text += string.Join(
                ", ", causes.States.Select(static pair => $"{pair.Value} {(pair.Value > 1 ? "pgs" : "pg")} {NameOf(pair.Key)}"));
            checks[code] = new HealthCheck(severity, text, [.. causes.Messages.Values], causes.States.Values.Sum());
        }
    }

    private static bool IsHealthy(PgState state) => (state & PgState.Active) != 0 && (state & Troubles) == 0;

    private static bool HasUnhealthy(PageSummary page) => !page.AreAllActive || !IsHealthy(page.States);

    private static string NameOf(PgState state) => state == PgState.Active ? "inactive" : state.ToName();

    private void Examine(PgId id, PgInfo stat, in PgCounters counters)
    {
        foreach (var (state, code, since) in Responses)
        {
            if ((stat.State & state) != 0 == (state == PgState.Active) || (since is not null && !IsStuck(stat, since(counters))))
            {
                continue;
            }

            if (!_detected.TryGetValue(code, out var causes))
            {
                _detected[code] = causes = new Causes();
            }

            causes.States[state] = causes.States.GetValueOrDefault(state) + 1;
            if (causes.Messages.Count <= options.MaxDetail)
            {
                // A PG with two problems is reported once, with the later one.
                causes.Messages[id] = Message(id, stat, counters, state, since) + Advice(id, stat);
            }
        }
    }

    private bool IsStuck(PgInfo stat, UTime since) => IsLongAgo(since) && (!since.IsZero || IsLongAgo(stat.LastChange));

    private bool IsLongAgo(UTime stamp) => clock.IsOlder(stamp, options.StuckThreshold.TotalSeconds);

    private string Message(PgId id, PgInfo stat, in PgCounters counters, PgState state, StampOf? since)
    {
        var acting = $"[{string.Join(',', stat.Acting)}]";
        if (since is null)
        {
            var unfound = counters.CountOf(ObjectStat.ObjectsUnfound);
            return $"pg {id} is {stat.State.ToName()}, acting {acting}{(unfound != 0 ? $", {unfound} unfound" : "")}";
        }

        var time = since(counters);
        var howLong = time.IsZero ? "since forever" : $"for {Ages.Short(clock.NanosecondsSince(time))}";
        return $"pg {id} is stuck {NameOf(state)} {howLong}, current state {stat.State.ToName()}, last acting {acting}";
    }

    private string Advice(PgId id, PgInfo stat) =>
        (stat.State & PgState.Incomplete) != 0 && map.OsdMap.Client.Pools.TryGetValue(id.Pool, out var pool) && pool.MinSize > 1
            ? $" (reducing pool {map.OsdMap.Client.PoolNames.GetValueOrDefault(id.Pool)} min_size from {pool.MinSize} may help; "
                + "search ceph.com/docs for 'incomplete')"
            : "";

    private sealed class Causes
    {
        public SortedDictionary<PgState, int> States { get; } = [];

        public SortedDictionary<PgId, string> Messages { get; } = [];
    }
}
