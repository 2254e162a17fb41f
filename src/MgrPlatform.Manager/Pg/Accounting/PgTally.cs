using System.Runtime.InteropServices;
using MgrPlatform.Wire.Maps.Pg;

namespace MgrPlatform.Manager.Pg.Accounting;

/// <summary>PG counts by state, by the OSDs that hold them, and by the OSDs that block them.</summary>
internal sealed class PgTally
{
    private readonly Dictionary<PgState, int> _byState = [];
    private readonly Dictionary<int, OsdPgCount> _byOsd = [];
    private readonly SortedDictionary<int, int> _blockedBy = [];
    private SortedList<int, OsdPgCount>? _byOsdSnapshot; // Null after a change.

    public int Total { get; private set; }

    public int Active { get; private set; }

    public int Unknown { get; private set; }

    public SortedList<PgState, int> ByState() => new(_byState);

    /// <summary>Entries stay at zero, as in Ceph, until the OSD is gone from the map.</summary>
    public SortedList<int, OsdPgCount> ByOsd() => _byOsdSnapshot ??= new(_byOsd);

    public SortedList<int, int> BlockedBy() => new(_blockedBy);

    public void Forget(int osd)
    {
        if (_byOsd.TryGetValue(osd, out var count) && count == default)
        {
            _byOsd.Remove(osd);
            _byOsdSnapshot = null;
        }
    }

    /// <summary>
    /// Applies a change to a PG; <paramref name="before"/> is null for a new one, <paramref name="after"/> for a removed one.
    /// </summary>
    public void Change(PgInfo? before, PgInfo? after)
    {
        if (before is not null)
        {
            CountState(before.State, -1);
        }

        if (after is not null)
        {
            CountState(after.State, 1);
        }

        // Most reports leave a PG where it is.
        if (before is not null && after is not null && SamePlaces(before, after))
        {
            return;
        }

        if (before is not null)
        {
            CountPlaces(before, -1);
        }

        if (after is not null)
        {
            CountPlaces(after, 1);
        }
    }

    private void CountState(PgState state, int step)
    {
        Total += step;
        Active += (state & PgState.Active) != 0 ? step : 0;
        Unknown += state == PgState.Unknown ? step : 0;
        Count(_byState, state, step);
    }

    /// <summary>Adjusts a state's count, and removes the entry when it reaches zero.</summary>
    public static void Count(Dictionary<PgState, int> counts, PgState state, int step)
    {
        ref var count = ref CollectionsMarshal.GetValueRefOrAddDefault(counts, state, out _);
        count += step;
        if (count == 0)
        {
            counts.Remove(state);
        }
    }

    private static bool SamePlaces(PgInfo before, PgInfo after) =>
        before.UpPrimary == after.UpPrimary
        && Same(before.Acting, after.Acting)
        && Same(before.Up, after.Up)
        && Same(before.BlockedBy, after.BlockedBy);

    private static bool Same(IReadOnlyList<int> left, IReadOnlyList<int> right)
    {
        if (ReferenceEquals(left, right))
        {
            return true;
        }

        if (left.Count != right.Count)
        {
            return false;
        }

        for (var i = 0; i < left.Count; i++)
        {
            if (left[i] != right[i])
            {
                return false;
            }
        }

        return true;
    }

    private void CountPlaces(PgInfo stat, int step)
    {
        _byOsdSnapshot = null;
        foreach (var osd in stat.BlockedBy)
        {
            var blocked = _blockedBy.GetValueOrDefault(osd) + step;
            if (blocked == 0)
            {
                _blockedBy.Remove(osd);
            }
            else
            {
                _blockedBy[osd] = blocked;
            }
        }

        for (var i = 0; i < stat.Acting.Count; i++)
        {
            ref var count = ref CollectionsMarshal.GetValueRefOrAddDefault(_byOsd, stat.Acting[i], out _);
            count = count with { Acting = count.Acting + step };
        }

        for (var i = 0; i < stat.Up.Count && !ReferenceEquals(stat.Up, stat.Acting); i++)
        {
            var osd = stat.Up[i];
            if (!stat.Acting.Contains(osd) && !stat.Up.Take(i).Contains(osd))
            {
                var count = _byOsd.GetValueOrDefault(osd);
                _byOsd[osd] = count with { UpNotActing = count.UpNotActing + step };
            }
        }

        if (stat.UpPrimary >= 0)
        {
            var count = _byOsd.GetValueOrDefault(stat.UpPrimary);
            _byOsd[stat.UpPrimary] = count with { Primary = count.Primary + step };
        }
    }
}
