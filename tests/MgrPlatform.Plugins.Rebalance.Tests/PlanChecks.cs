using MgrPlatform.Plugins.Rebalance.Planning;

namespace MgrPlatform.Plugins.Rebalance.Tests;

/// <summary>Carries plans out on a <see cref="FakeCluster"/>, and checks what every plan promises.</summary>
internal static class PlanChecks
{
    public static Plan PlanBalance(this FakeCluster cluster, PlanOptions? options = null) =>
        BalancePlanner.Plan(cluster.ToModel(), options ?? new PlanOptions(), TestContext.Current.CancellationToken);

    public static Plan Balance(this FakeCluster cluster, PlanOptions? options = null)
    {
        var plan = cluster.PlanBalance(options);
        cluster.CarryOut(plan.Moves, plan.Osds);
        return plan;
    }

    /// <summary>Also checks that the plan comes within 1% of the best, and that a second plan is empty.</summary>
    public static Plan BalanceFully(this FakeCluster cluster)
    {
        var plan = cluster.Balance();
        Assert.NotEmpty(plan.Moves);
        Assert.All(plan.Space, static space => Assert.InRange(space.After!.Fullest / space.Best!.Fullest, 1, 1.01));
        Assert.Empty(cluster.PlanBalance().Moves);
        return plan;
    }

    /// <summary>Each PG has one move, and no source frees space before the end, so the checks hold for every subset and order.</summary>
    public static void CarryOut(this FakeCluster cluster, IReadOnlyList<PgMove> moves, IReadOnlyList<OsdUsage> predicted)
    {
        Assert.Distinct(moves.Select(static move => move.Pg.Id));
        foreach (var move in moves)
        {
            var changes = move.Pg.Mapped.Zip(move.Mapped, static (from, to) => new Transfer(from, to));
            Assert.Equal(changes.Where(static change => change.Source != change.Target).ToHashSet(), move.Transfers.ToHashSet());
            cluster.Apply(move);
        }

        cluster.AssertLegal();
        foreach (var osd in Targets(moves).Select(id => cluster.Osds[id]))
        {
            var incoming = cluster.Pgs.Sum(pg => pg.Mapped.Contains(osd.Id) && !pg.Acting.Contains(osd.Id) ? pg.Bytes : 0);
            Assert.True(osd.IsUsable);
            Assert.InRange(cluster.Used(osd.Id) + incoming, 0, 0.9 * osd.Size);
        }

        cluster.FinishBackfill();
        Assert.All(predicted, osd => Assert.Equal(cluster.Osds[osd.Id].HasReported ? cluster.Used(osd.Id) : null, osd.After));
    }

    public static HashSet<int> Targets(IEnumerable<PgMove> moves) =>
        [.. moves.SelectMany(static move => move.Transfers).Select(static transfer => transfer.Target)];

    public static void AssertLimit(this Plan plan, string text) =>
        Assert.True(plan.Limits.Any(limit => limit.Contains(text, StringComparison.Ordinal)), string.Join('\n', plan.Limits));
}
