namespace MgrPlatform.Plugins.Rebalance.Planning;

/// <summary>Orders moves so that each relieves the OSD that is then the fullest. The first moves gain the most.</summary>
internal static class MoveOrder
{
    public static List<PgMove> MostUsefulFirst(Layout layout)
    {
        var levels = layout.Osds.ToDictionary(static osd => osd.Id, static osd => osd.IsKnown ? osd.InitialUtilization : 1);
        var pending = layout.Osds.ToDictionary(static osd => osd.Id, static _ => new List<PgMove>());
        foreach (var move in layout.Moves())
        {
            foreach (var transfer in move.Transfers)
            {
                pending[transfer.Source].Add(move);
            }
        }

        List<PgMove> ordered = [];
        var fullestFirst = new PriorityQueue<OsdLoad, double>(layout.Osds.Select(osd => (osd, -levels[osd.Id])));
        while (fullestFirst.TryDequeue(out var fullest, out var priority))
        {
            var isOutdated = priority != -levels[fullest.Id];
            if (isOutdated || pending[fullest.Id].MinBy(move => Rank(move, levels[fullest.Id])) is not { } next)
            {
                continue;
            }

            ordered.Add(next);
            foreach (var (source, target) in next.Transfers)
            {
                pending[source].Remove(next);
                Shift(source, -ShareOf(next, source));
                Shift(target, ShareOf(next, target));
            }
        }

        return ordered;

        double ShareOf(PgMove move, int osd) => layout[osd].IsKnown ? move.Pg.ShardBytes.GetValueOrDefault() / layout[osd].Size : 0;

        // A move comes late if it would make a new fullest OSD, relieves nothing, or also carries shards of less urgent OSDs.
        int Rank(PgMove move, double peak)
        {
            var raisesPeak = move.Transfers.Any(transfer => levels[transfer.Target] + ShareOf(move, transfer.Target) > peak);
            return raisesPeak || move.Bytes == 0 ? int.MaxValue : move.Transfers.Count;
        }

        void Shift(int osd, double share)
        {
            levels[osd] += share;
            fullestFirst.Enqueue(layout[osd], -levels[osd]);
        }
    }
}
