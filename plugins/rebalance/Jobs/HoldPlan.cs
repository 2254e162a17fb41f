using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>What <c>rebalance hold</c> can pin, and what still moves afterwards.</summary>
/// <param name="Holds">The PGs that block I/O come first.</param>
/// <param name="Unheld">The PGs that still move, wholly or in part, with the reason; in the same order.</param>
internal sealed record HoldPlan(IReadOnlyList<Remap> Holds, IReadOnlyDictionary<string, string> Unheld, int ShardsLeft, long? BytesLeft)
{
    /// <param name="jobMoves">The last move of each PG that a job has moved.</param>
    public static async Task<HoldPlan> CreateAsync(
        PlacementModel model, List<PlacementPg> pgs, IReadOnlyDictionary<string, Remap> jobMoves, CancellationToken cancellationToken)
    {
        // Each whole set is tried first, because it can be legal although no single shard can return by itself.
        var whole = pgs.OrderBy(static pg => pg.IsActive()).Select(pg => HoldWhole(pg, jobMoves)).OfType<Remap>().ToList();
        var unheld = (await Upmaps.CheckAsync(model, whole, cancellationToken)).Refused.ToDictionary();
        var byId = pgs.ToDictionary(static pg => pg.Id);
        var holds = whole.ConvertAll(hold => unheld.ContainsKey(hold.Pg) ? HoldPlanner.HoldShards(byId[hold.Pg]) : hold);
        var after = holds.ToDictionary(static hold => hold.Pg, static hold => hold.To);
        foreach (var pg in pgs.Where(pg => !after.ContainsKey(pg.Id) && (pg.IsMoving || pg.IsPeering())))
        {
            unheld[pg.Id] = $"it is {pg.State}";
        }

        foreach (var pg in pgs.Where(pg => pg.IsPeering() && unheld.ContainsKey(pg.Id)))
        {
            unheld[pg.Id] = $"it is {pg.State} and blocks I/O; {Waits.RemedyFor(model, pg)}";
        }

        holds.RemoveAll(static hold => hold.To.SequenceEqual(hold.From));
        var left = unheld.Keys.Select(id => byId[id])
            .Select(pg => (Pg: pg, Shards: pg.Transfers(pg.Acting, after.GetValueOrDefault(pg.Id, pg.Mapped)).Length))
            .ToList();
        var bytes = left.TrueForAll(static entry => entry.Pg.ShardBytes is not null)
            ? left.Sum(static entry => entry.Pg.ShardBytes * entry.Shards)
            : null;
        var urgentFirst = new OrderedDictionary<string, string>(unheld.OrderBy(pg => byId[pg.Key].IsActive()));
        return new HoldPlan(holds, urgentFirst, left.Sum(static entry => entry.Shards), bytes);
    }

    public static PlacementOsd? FindCrowdedOsd(PlacementModel model, PlacementPg pg) =>
        pg.Up.Select(model.Osds.GetValueOrDefault).OfType<PlacementOsd>().FirstOrDefault(PgLimit.IsReached);

    /// <summary>The PGs of which no shard moves afterwards.</summary>
    public int CountWhole() => Holds.Count(hold => !Unheld.ContainsKey(hold.Pg));

    private static Remap? HoldWhole(PlacementPg pg, IReadOnlyDictionary<string, Remap> jobMoves)
    {
        var hasAllShards = pg.Acting.Length == pg.Mapped.Length && !pg.Acting.Contains(PlacementModel.NoOsd);
        if (HoldPlanner.CanHold(pg) || (pg.IsPeering() && hasAllShards && !pg.IsMappedTo(pg.Acting)))
        {
            return Remap.Cancel(pg, pg.Acting);
        }

        // A small PG takes its new OSDs into the acting set at once, so only the journal shows where its data is.
        return pg.IsPeering() && jobMoves.GetValueOrDefault(pg.Id) is { IsCancellation: false } move && pg.IsMappedTo(move.To)
            ? Remap.Cancel(pg, move.From)
            : null;
    }
}
