using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;

namespace MgrPlatform.Plugins.Rebalance.Tests.Jobs;

/// <summary>Runs a job on a fake cluster, and checks the safety rules after each step without the module's own accounting.</summary>
internal sealed class SimulatedJob(FakeCluster cluster, params int[] drain)
{
    public StepLimits Limits { get; init; } = new(2, 0.05);

    public PlanOptions Options { get; init; } = new() { Excluded = drain.ToHashSet() };

    public JobState State { get; set; } = new() { Drain = drain.Length > 0 ? drain.ToHashSet() : null };

    public JobMemory Memory { get; set; } = new();

    public DateTimeOffset Now { get; set; } = DateTimeOffset.UnixEpoch;

    public HashSet<int> KeptEmpty { get; } = [];

    public List<string> Flags { get; } = [];

    /// <summary>By OSD, the bytes that have arrived but are missing from the statistics of the next step.</summary>
    public Dictionary<int, long> Unreported { get; } = [];

    public List<Remap> Started { get; } = [];

    public static int[] TargetsOf(FakePg pg) => Difference(pg, pg.Mapped, pg.Acting);

    public Decision Step()
    {
        var decision = NextStep.Decide(ReadView(), Limits, State, Memory, TestContext.Current.CancellationToken);
        Assert.InRange(decision.State.Progress ?? 0, State.Progress ?? 0, 1);
        (State, Memory) = (decision.State, decision.Memory with { Watch = decision.Memory.Watch.With(decision.Remaps, Now) });
        List<FakePg> started = [];
        foreach (var remap in decision.Remaps)
        {
            var pg = cluster.Pg(remap.Pg);
            var earlier = TargetsOf(pg);
            pg.Mapped = [.. remap.To];
            if (TargetsOf(pg).Except(earlier).Any() && !remap.IsCancellation)
            {
                Assert.True(earlier.Length == 0 || pg.State?.Contains("degraded", StringComparison.Ordinal) == true);
                started.Add(pg);
                Started.Add(remap);
            }
        }

        cluster.AssertLegal();
        if (started.Count > 0)
        {
            AssertSafe(started);
        }

        return decision;
    }

    /// <summary>Runs the step that plans and the one that starts the first moves.</summary>
    public Decision Start()
    {
        Assert.Empty(Step().Remaps);
        var decision = Step();
        Assert.NotEmpty(decision.Remaps);
        return decision;
    }

    public Decision Finish()
    {
        for (var step = 0; step < 500; step++)
        {
            cluster.FinishBackfill();
            if (Step() is { Outcome: not Outcome.Running } last)
            {
                return last;
            }
        }

        throw new InvalidOperationException($"the job does not end: {Step().Message}");
    }

    private static int[] Difference(FakePg pg, int[] osds, int[] others) =>
        [.. osds.Where((osd, position) => pg.Rule.DataShards > 1 ? others[position] != osd : !others.Contains(osd))];

    private ClusterView ReadView()
    {
        cluster.Osds.ForEach(osd => osd.Overhead -= Unreported.GetValueOrDefault(osd.Id));
        var model = cluster.ToModel();
        cluster.Osds.ForEach(osd => osd.Overhead += Unreported.GetValueOrDefault(osd.Id));
        Unreported.Clear();
        return new ClusterView(model, Options, Now) { Flags = Flags, KeptEmpty = KeptEmpty };
    }

    private void AssertSafe(List<FakePg> started)
    {
        var able = cluster.Pgs.FindAll(static pg => pg.State?.Contains("toofull", StringComparison.Ordinal) != true);
        var healthy = started.FindAll(pg => pg.State is null && pg.Acting.All(osd => cluster.Osds[osd].IsUp));
        var urgent = able.Where(pg => pg.State == "unknown" || pg.Acting.Any(osd => !cluster.Osds[osd].IsUp));
        Assert.Empty(healthy.SelectMany(static pg => pg.Acting.Union(pg.Mapped)).Intersect(urgent.SelectMany(static pg => pg.Acting)));

        var remapped = cluster.Pgs.FindAll(static pg => TargetsOf(pg).Length > 0);
        foreach (var osd in started.SelectMany(TargetsOf).Select(id => cluster.Osds[id]))
        {
            Assert.True(osd.IsUsable && !Options.Excluded.Contains(osd.Id), $"osd.{osd.Id} must not receive data");
            var incoming = remapped.Where(pg => TargetsOf(pg).Contains(osd.Id)).Sum(static pg => pg.Bytes);
            Assert.InRange((double)(cluster.Used(osd.Id) + incoming) / osd.Size, 0, Options.BackfillFullRatio);
        }

        var moving = remapped.Intersect(able).ToList();
        var backfills = moving.SelectMany(Involved).CountBy(static osd => osd).ToDictionary();
        Assert.All(healthy.SelectMany(Involved), osd => Assert.InRange(backfills[osd], 1, Limits.MaxBackfills));

        double misplaced = moving.Sum(static pg => pg.Bytes * TargetsOf(pg).Length);
        var total = cluster.Pgs.Sum(static pg => pg.Bytes * pg.Rule.Size);
        var isWithinLimit = moving.Count == 1 || misplaced <= Limits.MaxMisplaced * total;
        Assert.True(healthy.Count == 0 || isWithinLimit, $"{misplaced / total} of the data is misplaced");

        static IEnumerable<int> Involved(FakePg pg) => TargetsOf(pg).Union(Difference(pg, pg.Acting, pg.Mapped)).Union(pg.Acting[..1]);
    }
}
