using MgrPlatform.Plugins.Rebalance.Steps;
using MgrPlatform.PluginSdk.Placement;

namespace MgrPlatform.Plugins.Rebalance.Jobs;

/// <summary>Reverses a journal. A PG that another client has remapped since then stays as it is.</summary>
internal static class UndoPlanner
{
    /// <param name="drained">OSDs that must not get data back.</param>
    public static async Task<UndoPlan> PlanAsync(
        PlacementModel model, Journal journal, IReadOnlySet<int> drained, CancellationToken cancellationToken)
    {
        var history = journal.Read().ToLookup(static entry => entry.Remap.Pg, static entry => entry.Remap);
        List<Remap> moves = [];
        List<string> refused = [];
        foreach (var pg in model.Pgs.Where(pg => history.Contains(pg.Id)))
        {
            var original = pg.Mapped;
            foreach (var remap in history[pg.Id].Reverse().Where(remap => remap.To.Length == pg.Mapped.Length))
            {
                original = pg.Transfers(remap.To, original).Length == 0 ? remap.From : original;
            }

            var targets = pg.Transfers(pg.Mapped, original).Select(static transfer => transfer.Target).ToList();
            if (targets.Select(FindObstacle).FirstOrDefault(static reason => reason is not null) is { } obstacle)
            {
                refused.Add($"{pg.Id}: {obstacle}");
            }
            else if (targets.Count > 0)
            {
                var bytes = pg.ShardBytes.GetValueOrDefault() * pg.Transfers(pg.Acting, original).Length;
                moves.Add(new Remap(pg.Id, pg.Mapped, original, bytes));
            }
        }

        var illegal = (await Upmaps.CheckAsync(model, moves, cancellationToken)).Refused;
        moves.RemoveAll(move => illegal.ContainsKey(move.Pg));
        return new UndoPlan(moves, [.. refused, .. illegal.Select(static pg => $"{pg.Key}: {pg.Value}")]);

        string? FindObstacle(int target) => model.Osds.GetValueOrDefault(target) switch
        {
            null => $"osd.{target} no longer exists",
            { IsUp: false } => $"osd.{target} is down",
            _ => drained.Contains(target) ? $"osd.{target} is drained" : null,
        };
    }
}
