using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Services.Osd;

/// <summary>
/// Tracks the history of the PGs that are being created, epoch by epoch. The result depends only on committed maps, so every
/// monitor computes it independently. It is stored only so that a restarted monitor need not replay all epochs since a PG's
/// creation.
/// </summary>
/// <param name="find">Returns the full map of an epoch, or null if it has been trimmed.</param>
/// <param name="changes">Returns the incremental of an epoch, or null if it has been trimmed.</param>
internal sealed class CreationHistories(Func<uint, OsdMap?> find, Func<uint, OsdMapIncremental?> changes)
{
    private static readonly Dictionary<PgId, CreatingPg> NoPgs = [];

    private OsdMap? _map;

    /// <summary>The PGs' states as of the last map that was passed to <see cref="Follow"/>.</summary>
    public IReadOnlyDictionary<PgId, CreatingPg> Pgs { get; private set; } = NoPgs;

    /// <summary>Advances the histories to a new map. PGs that have no creation order in it are dropped.</summary>
    public void Follow(PgMapper mapper, OsdMap map, PgCreations ordered)
    {
        if (ordered.Pgs.Count == 0)
        {
            _map = map;
            Pgs = NoPgs;
            return;
        }

        var from = _map is not null && _map.Epoch <= map.Epoch ? _map : Begin(map, ordered);
        var known = new Dictionary<PgId, CreatingPg>(ordered.Pgs.Count);
        foreach (var (pg, order) in ordered.Pgs)
        {
            if (Pgs.TryGetValue(pg, out var former) && former.Order == order)
            {
                known[pg] = former;
            }
        }

        Add(known, ordered, from, from.Epoch == map.Epoch ? mapper : null);
        while (from.Epoch < map.Epoch)
        {
            from = Step(known, ordered, from, map, mapper);
        }

        _map = map;
        Pgs = known;
    }

    // Returns the map from which to replay after a start: that of the stored histories or, without any, that of the oldest order.
    private OsdMap Begin(OsdMap map, PgCreations ordered)
    {
        Pgs = ordered.Histories;
        var epoch = ordered.HistoryEpoch > 0 ? ordered.HistoryEpoch : ordered.Pgs.Values.Min(static order => order.Epoch);
        return epoch < map.Epoch ? find(epoch) ?? map : map;
    }

    private OsdMap Step(
        Dictionary<PgId, CreatingPg> known, PgCreations ordered, OsdMap last, OsdMap newest, PgMapper newestMapper)
    {
        var epoch = last.Epoch + 1;
        if (changes(epoch) is not { } change)
        {
            // Maps are not trimmed while PGs are being created, so this should not happen. Treat all remaining epochs as one
            // change.
            Move(known, last, newest, newestMapper);
            Add(known, ordered, newest, newestMapper);
            return newest;
        }

        var next = epoch == newest.Epoch ? newest : OsdMapUpdate.Apply(last, change);
        var mapper = epoch == newest.Epoch ? newestMapper : null;
        if (MayMove(change))
        {
            Move(known, last, next, mapper ??= new PgMapper(next));
        }

        Add(known, ordered, next, mapper);
        return next;
    }

    private static void Move(Dictionary<PgId, CreatingPg> known, OsdMap last, OsdMap next, PgMapper mapper)
    {
        foreach (var (pg, state) in known.ToList())
        {
            known[pg] = state.Follow(pg, last, next, mapper.Map(pg));
        }
    }

    private static void Add(Dictionary<PgId, CreatingPg> known, PgCreations ordered, OsdMap map, PgMapper? mapper)
    {
        foreach (var (pg, order) in ordered.Pgs)
        {
            if (order.Epoch <= map.Epoch && !known.ContainsKey(pg))
            {
                known[pg] = CreatingPg.Begin(order, (mapper ??= new PgMapper(map)).Map(pg));
            }
        }
    }

    // Most epochs only update up_thru or record created PGs, and cannot change a mapping.
    private static bool MayMove(OsdMapIncremental change)
    {
        var client = change.Client;
        return client.FullMap.Length > 0 || client.Crush is not null || client.NewMaxOsd >= 0 || client.NewFlags >= 0
            || client.NewPools.Count > 0 || client.NewUpClient.Count > 0 || client.NewState.Count > 0 || client.NewWeight.Count > 0
            || client.NewPgTemp.Count > 0 || client.NewPrimaryTemp.Count > 0 || client.NewPrimaryAffinity.Count > 0
            || client.NewPgUpmap.Count > 0 || client.OldPgUpmap.Count > 0
            || client.NewPgUpmapItems.Count > 0 || client.OldPgUpmapItems.Count > 0;
    }
}
