using MgrPlatform.Plugins.Rebalance.Jobs;
using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;

namespace MgrPlatform.Plugins.Rebalance.Tests.Jobs;

/// <summary>What the status and the console page report while data moves.</summary>
public sealed class ProgressTests
{
    private readonly FakeCluster _cluster = FakeCluster.Uniform(hosts: 5).AddPool("data", 128, new FakeRule("hdd")).Fill(0.6);

    [Fact]
    public void The_progress_of_a_drain_follows_the_bytes_through_a_flag_a_dead_osd_and_a_failover()
    {
        double total = _cluster.Used(0);
        var job = new SimulatedJob(_cluster, 0);
        Action[] faults = [() => job.Flags.Add("nobackfill"), () => _cluster.Osds[^1].IsUp = false, () => job.Memory = new JobMemory()];
        foreach (var fault in faults)
        {
            job.Step();
            job.Step();
            var before = job.State.Progress;
            _cluster.FinishBackfill();
            fault();

            job.Step();

            Assert.True(job.State.Progress > before);
            Assert.Equal(1 - (_cluster.Used(0) / total), job.State.Progress!.Value, tolerance: 1e-6);
            job.Flags.Clear();
            _cluster.Osds[^1].IsUp = true;
        }
    }

    [Fact]
    public void The_drain_of_a_dead_osd_counts_a_shard_only_when_it_has_been_recovered()
    {
        _cluster.Osds[0].IsUp = false;
        var job = new SimulatedJob(_cluster, 0);
        job.Start();

        Assert.Equal(0, job.Step().State.Progress);
        _cluster.FinishBackfill();
        Assert.True(job.Step().State.Progress > 0);
    }

    [Fact]
    public void A_drain_that_was_stored_without_its_total_continues_from_its_progress()
    {
        var stored = new JobState { BytesLeft = 600, Progress = 0.25 };

        Assert.Equal(0.5, stored.WithBytesOnDrainedOsds(600).WithBytesOnDrainedOsds(400).Progress);
    }

    [Fact]
    public void Balancing_counts_the_moves_that_finish_while_it_waits()
    {
        var job = new SimulatedJob(_cluster);
        double moved = job.Start().Remaps.Sum(static move => move.Bytes);
        var total = job.State.BytesLeft!.Value;
        _cluster.FinishBackfill();
        job.Flags.Add("nobackfill");

        Assert.Equal(moved / total, job.Step().State.Progress!.Value, tolerance: 1e-6);
    }

    [Fact]
    public void A_waiting_drain_names_the_osd_that_is_busy_or_down()
    {
        var job = new SimulatedJob(_cluster, 0);
        Assert.EndsWith("max_backfills is reached on osd.0", job.Start().Message, StringComparison.Ordinal);
        _cluster.FinishBackfill();
        _cluster.Osds[7].IsUp = false;

        Assert.Contains("because osd.7 is down", job.Step().Message, StringComparison.Ordinal);
        Assert.Contains("because osd.7 is down", job.Step().Message, StringComparison.Ordinal);
        job.Memory = new JobMemory();
        Assert.Contains("because osd.7 is down", job.Step().Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_page_has_the_totals_of_the_plan_during_backfill_and_with_the_fullest_osd_down()
    {
        var started = new SimulatedJob(_cluster, 0).Start().Remaps;
        _cluster.Osds[1..].MaxBy(osd => _cluster.Used(osd.Id))!.IsUp = false;
        var view = new ClusterView(_cluster.ToModel(), new PlanOptions(), default);
        var plan = BalancePlanner.Plan(view.Model, view.Options, TestContext.Current.CancellationToken);

        var page = UsagePreview.Of(view, state: null, queue: null, TestContext.Current.CancellationToken);

        Assert.Equal(PlanSummary.Of(view.Model, plan.Space, plan.Bytes), page.Summary);
        Assert.Equal((plan.Bytes, started.Sum(static move => move.Bytes)), (page.Summary.ToMove, page.Summary.Moving));
        Assert.Equal(plan.Space.Single().After!.Fullest, page.Summary.FullestAfterwards);
        Assert.Equal(page.Summary.FullestAfterwards!.Value, page.Osds.Max(static osd => osd.After)!.Value, precision: 3);
        Assert.Single(page.Osds, static osd => osd.After is null);
    }
}
