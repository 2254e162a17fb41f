using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Placement.Copies;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;
using static MgrPlatform.Placement.Assessments.Wording;

namespace MgrPlatform.Placement.Assessments;

/// <summary>What is already wrong with the cluster, and what is not known about it.</summary>
internal sealed class PresentState
{
    // The flags up to those of Ceph 20.2. Crimson OSDs have their own recovery code.
    private const OsdMapFlags KnownMapFlags = (OsdMapFlags)(((uint)OsdMapFlags.NoAutoscale << 1) - 1);
    private const PoolFlags KnownPoolFlags = (PoolFlags)(((ulong)PoolFlags.EcOptimizations << 1) - 1) & ~PoolFlags.Crimson;

    private static readonly (OsdMapFlags Flag, string Name)[] RecoveryFlags =
        [(OsdMapFlags.NoRecover, "norecover"), (OsdMapFlags.NoBackfill, "nobackfill"), (OsdMapFlags.NoRebalance, "norebalance")];

    private readonly Baseline _baseline;
    private readonly Outlook _outlook;
    private int _unreported;
    private int _outdated;
    private int _unlocated;
    private int _recovering;
    private int _backfilling;
    private int _unfound;
    private int _damaged;

    public PresentState(Baseline baseline, Outlook outlook)
    {
        _baseline = baseline;
        _outlook = outlook;
        foreach (var pool in outlook.Pools.Keys)
        {
            CountPgs(pool);
        }
    }

    private OsdMap Map => _baseline.Map;

    /// <returns>Null if no flag stops recovery or backfill.</returns>
    public static string? NameRecoveryFlags(OsdMap map)
    {
        var names = RecoveryFlags.Where(entry => map.Client.Flags.HasFlag(entry.Flag)).Select(static entry => entry.Name).ToList();
        return names.Count > 0 ? Join(names) : null;
    }

    public static bool IsKeptDown(OsdMap map, int osd) =>
        map.Client.Flags.HasFlag(OsdMapFlags.NoUp) || map.FlagsOf(osd).HasFlag(OsdState.NoUp);

    /// <summary>One sentence for each problem.</summary>
    public IEnumerable<string> DescribeConditions()
    {
        if (_outlook.States.FindDown() is [_, ..] down)
        {
            yield return $"{(down.Length == 1 ? "1 OSD is" : $"{down.Length} OSDs are")} down: {NameOsds(down, Map)}.";
        }

        (int Pgs, string Text)[] counts =
        [
            (_outlook.Pools.Values.Sum(static pool => pool.Inactive), "I/O has stopped for"),
            (_unfound, "Objects are unfound in"),
            (_damaged, "A scrub has found damage in"),
            (_recovering, "Recovery has not finished for"),
            (_backfilling, "Backfill has not finished for"),
        ];
        foreach (var (pgs, text) in counts.Where(static count => count.Pgs > 0))
        {
            yield return $"{text} {Count(pgs, "PG")}.";
        }

        if (_recovering + _backfilling > 0 && NameRecoveryFlags(Map) is { } flags)
        {
            yield return $"Data movement is restricted by {flags}.";
        }

        if (Map.Daemons.Stretch.Degraded > 0)
        {
            yield return "The cluster is in degraded stretch mode.";
        }
    }

    /// <summary>Why no change can be called safe now.</summary>
    public IEnumerable<Reason> FindGaps()
    {
        if (FindMissingStatistics() is { } missing)
        {
            yield return missing;
        }

        if (Map.Daemons.RequireOsdRelease > Release.Tentacle)
        {
            yield return Reason.NotSimulated("The OSDs are newer than Ceph 20.2, so they may peer and recover differently.");
        }

        if ((Map.Client.Flags & ~KnownMapFlags) != 0 || Map.Client.Pools.Values.Any(static pool => (pool.Flags & ~KnownPoolFlags) != 0))
        {
            yield return Reason.NotSimulated("The OSD map or a pool has a flag whose effect is unknown.");
        }

        if (Map.Client.Flags.HasFlag(OsdMapFlags.NoDown))
        {
            yield return Reason.NotSimulated("While nodown is set, OSDs that have failed still count as up.");
        }
    }

    private Reason? FindMissingStatistics() => this switch
    {
        { _baseline.IsStale: true } => Reason.NoStatistics("The cluster's state is out of date."),
        { _unreported: > 0 } => Reason.NoStatistics($"There are no statistics for {Count(_unreported, "PG")}."),
        { _unlocated: > 0 } => Reason.NoStatistics($"It is unknown which OSDs have the objects of {Count(_unlocated, "recovering PG")}."),
        { _outdated: > 0 } => Reason.NoStatistics($"The statistics of {Count(_outdated, "PG")} are out of date.")
            with { Remedy = "Wait until the PGs have peered and reported." },
        _ => null,
    };

    private void CountPgs(long pool)
    {
        var reports = _baseline.Usage.ReportsOf(pool);
        var cursor = _outlook.Mapper.OpenPool(pool);
        for (var seed = 0u; seed < cursor.Count; seed++)
        {
            if (reports.FindInfo(seed) is not { } pg)
            {
                _unreported++;
                continue;
            }

            cursor.MoveTo(seed);
            var copies = _baseline.Usage.CopiesOf(pool, seed);
            var hasLocations = pg.ObjectLocations.Count > 0 || pg.AvailableNoMissing.Count > 0 || copies.IsEmpty;
            _outdated += IsOutdated(pg, copies.ReportedEpoch, cursor) ? 1 : 0;
            _unlocated += pg.State.NeedsRecovery() && !hasLocations ? 1 : 0;
            _recovering += pg.State.NeedsRecovery() ? 1 : 0;
            _backfilling += pg.State.HasAny(PgStateChecks.Backfill) ? 1 : 0;
            _damaged += pg.State.HasAny(PgStateChecks.Damaged) ? 1 : 0;
            _unfound += copies.HasUnfound ? 1 : 0;
        }
    }

    private bool IsOutdated(PgInfo pg, uint reportedEpoch, PgCursor cursor)
    {
        // Without a running OSD, the last report stays the newest.
        if (!cursor.Acting.ContainsAnyExcept(Shards.NoOsd))
        {
            return false;
        }

        // An OSD that has restarted since the report may have missed writes.
        foreach (var osd in cursor.Acting)
        {
            if (reportedEpoch > 0 && Map.IsUp(osd) && Map.Daemons.Infos[osd].UpFrom > reportedEpoch)
            {
                return true;
            }
        }

        return pg.State.HasAny(PgStateChecks.Unsettled) || !AreEqual(cursor.Up, pg.Up) || !AreEqual(cursor.Acting, pg.Acting);

        static bool AreEqual(ReadOnlySpan<int> mapped, IReadOnlyList<int> reported) =>
            mapped.SequenceEqual(reported as int[] ?? [.. reported]);
    }
}
