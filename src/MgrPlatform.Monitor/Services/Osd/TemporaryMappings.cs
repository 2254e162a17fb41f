using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>The <c>pg_temp</c> and <c>primary_temp</c> entries of the next epoch.</summary>
internal sealed class TemporaryMappings(PendingOsdMap pending, OsdMapClientPart current)
{
    /// <summary>A PG's <c>pg_temp</c>; empty if it has none.</summary>
    public int[] Of(PgId pg) => pending.NewPgTemp.GetValueOrDefault(pg) ?? current.PgTemp.GetValueOrDefault(pg) ?? [];

    public void Drop(PgId pg)
    {
        DropActing(pg);
        DropPrimary(pg);
    }

    public void DropPrimary(PgId pg)
    {
        if (PrimaryOf(pg) != -1)
        {
            pending.NewPrimaryTemp[pg] = -1;
        }
    }

    /// <summary>Removes the entries that no OSD would ask to remove, or that would block I/O.</summary>
    public void DropUnusable()
    {
        var hasUpChange = pending.NewUpClient.Count > 0 || pending.NewState.Keys.Any(pending.GoesDown);
        var pgs = hasUpChange ? [.. current.PgTemp.Keys] : pending.Upmaps.MayMove(current.PgTemp);
        pgs.UnionWith(pending.NewPgTemp.Keys);
        PgMapper? mapper = null;
        foreach (var ofPool in pgs.Where(pg => Of(pg).Length > 0).ToLookup(static pg => pg.Pool))
        {
            mapper ??= new PgMapper(pending.Placement.View());
            PgCursor? cursor = null;
            foreach (var pg in ofPool)
            {
                if (FindPoolOf(pg) is not { } pool || !IsUseful(pg, pool, cursor ??= mapper.OpenPool(pg.Pool)))
                {
                    DropActing(pg);
                }
            }
        }

        // Clients would wait for a temporary primary that is down.
        foreach (var pg in current.PrimaryTemp.Keys.Union(pending.NewPrimaryTemp.Keys).ToList())
        {
            if (FindPoolOf(pg) is null || !pending.IsUp(PrimaryOf(pg)))
            {
                DropPrimary(pg);
            }
        }
    }

    private bool IsUseful(PgId pg, PgPool pool, PgCursor cursor)
    {
        var osds = Of(pg);
        if (osds.Length > pool.Size || !osds.Any(pending.IsUp))
        {
            return false;
        }

        // With allow_ec_optimizations, an entry that equals the up set can still choose a shard that may be primary.
        cursor.MoveTo(pg.Seed);
        return !osds.SequenceEqual(pool.ToPgTemp([.. cursor.Up]))
            || (pool.NonPrimaryShards != 0 && cursor.ActingPrimary != cursor.UpPrimary);
    }

    private void DropActing(PgId pg)
    {
        if (current.PgTemp.ContainsKey(pg))
        {
            pending.NewPgTemp[pg] = [];
        }
        else
        {
            pending.NewPgTemp.Remove(pg);
        }
    }

    private int PrimaryOf(PgId pg) => pending.NewPrimaryTemp.GetValueOrDefault(pg, current.PrimaryTemp.GetValueOrDefault(pg, -1));

    private PgPool? FindPoolOf(PgId pg) => pending.FindPool(pg.Pool) is { } pool && pg.Seed < pool.PgCount ? pool : null;
}
