using MgrPlatform.Plugins.Rebalance.Planning;
using MgrPlatform.Plugins.Rebalance.Steps;

namespace MgrPlatform.Plugins.Rebalance.Tests.Jobs;

public sealed class NextStepTests
{
    private readonly FakeCluster _cluster = FakeCluster.Uniform(hosts: 5).AddPool("data", 128, new FakeRule()).Fill(0.7);

    [Fact]
    public void An_undisturbed_job_makes_exactly_the_moves_of_the_plan()
    {
        var plan = BalancePlanner.Plan(_cluster.ToModel(), new PlanOptions(), TestContext.Current.CancellationToken);
        var job = new SimulatedJob(_cluster);

        Assert.Equal(Outcome.Done, job.Finish().Outcome);
        Assert.Equal(plan.Moves.Select(static move => move.Pg.Id).Order(), job.Started.Select(static move => move.Pg).Order());
    }

    [Fact]
    public void A_drain_moves_each_byte_once_across_a_failover_and_balancing_does_not_refill_the_osd()
    {
        var (job, bytes) = (new SimulatedJob(_cluster, 0), _cluster.Used(0));
        job.Start();
        job.Memory = new JobMemory();

        Assert.Equal(Outcome.Done, job.Finish().Outcome);
        Assert.Equal(bytes, job.Started.Sum(static move => move.Bytes));
        Assert.Equal(Outcome.Done, new SimulatedJob(_cluster) { Options = job.Options }.Finish().Outcome);
        Assert.Equal(0, _cluster.Used(0));
    }

    [Theory]
    [InlineData(null, true)]
    [InlineData("other", false)]
    public void A_continuous_job_moves_the_pgs_of_its_pools_off_a_drained_osd(string? pool, bool becomesEmpty)
    {
        _cluster.AddPool("other", 8, new FakeRule()).Fill(0.5);
        var job = new SimulatedJob(_cluster, 0) { State = new JobState { Continuous = true, Pool = pool }, KeptEmpty = { 0 } };

        Assert.Equal(Outcome.Done, job.Finish().Outcome);
        Assert.Equal(becomesEmpty, _cluster.Used(0) == 0);
    }

    [Theory]
    [InlineData("unknown")]
    [InlineData("activating")]
    [InlineData("stale+active+clean")]
    [InlineData("active+recovery_wait")]
    [InlineData("active+undersized+degraded")]
    public void No_move_starts_on_the_osds_of_a_pg_that_lags_or_recovers(string state)
    {
        var job = Planned(new SimulatedJob(_cluster, _cluster.Pgs[0].Mapped[0]));
        _cluster.Pgs[0].State = state;

        AssertWaits(job, state);
    }

    [Fact]
    public void Missing_statistics_give_no_progress_and_do_not_finish_a_drain()
    {
        var job = new SimulatedJob(_cluster, _cluster.AddHost(0, "hdd", 4));
        _cluster.Pgs[0].HasReported = false;

        AssertWaits(job, "statistics");
        Assert.Null(job.State.Progress);
    }

    [Fact]
    public void A_job_waits_for_flags_and_its_time_window()
    {
        var job = new SimulatedJob(_cluster) { Limits = new StepLimits(2, 0.05, TimeWindow.Parse("22:00-6:00")), Flags = { "nobackfill" } };
        AssertWaits(job, "ceph osd unset nobackfill");
        job.Flags.Clear();
        job.Now += TimeSpan.FromHours(6);
        AssertWaits(job, "22:00-06:00 UTC");
        job.Now += TimeSpan.FromHours(16);
        job.Start();
    }

    [Theory]
    [InlineData(3, 1, 3, "max_backfills")]
    [InlineData(3, 0, 1, "max_misplaced")]
    public void A_repeated_step_starts_nothing_and_names_the_limit(int backfills, double misplaced, int moves, string limit)
    {
        var job = new SimulatedJob(_cluster, 0) { Limits = new StepLimits(backfills, misplaced) };

        Assert.Equal(moves, job.Start().Remaps.Count);
        AssertWaits(job, $"{limit} is reached");
    }

    [Fact]
    public void A_plan_survives_its_own_moves_but_no_other_change_of_the_map()
    {
        var job = new SimulatedJob(_cluster, 0);
        var queue = job.Start().Memory.Queue;
        Assert.Same(queue, job.Step().Memory.Queue);
        var added = _cluster.AddHost(0, "hdd", 4)[0];

        Assert.Contains(job.Step().Memory.Queue!.Moves, move => move.To.Contains(added));
    }

    [Fact]
    public void Balancing_waits_for_the_deletion_on_an_osd_that_does_not_report_its_data_but_not_forever()
    {
        var job = new SimulatedJob(_cluster);
        _cluster.Osds[3].Undeleted.Add(1);
        _cluster.Osds[3].ReportsData = false;

        AssertWaits(job, "osd.3 to delete");
        job.Now += TimeSpan.FromMinutes(30);
        job.Start();
    }

    [Fact]
    public void Moves_to_a_target_that_dies_are_cancelled_and_go_elsewhere()
    {
        var target = _cluster.AddHost(0, "hdd", 40)[0];
        var job = new SimulatedJob(_cluster, 0);
        Assert.Contains(job.Start().Remaps, move => move.To.Contains(target));
        _cluster.Osds[target].IsUp = false;

        Assert.StartsWith("cancelled", job.Step().Message, StringComparison.Ordinal);
        Assert.Equal(Outcome.Done, job.Finish().Outcome);
        Assert.Equal(0, _cluster.Used(target));
    }

    [Fact]
    public void Backfill_to_a_full_osd_is_cancelled()
    {
        var pg = BackfillToFullOsd("active+remapped+backfill_toofull");

        new SimulatedJob(_cluster).Step();

        Assert.Equal(pg.Acting, pg.Mapped);
    }

    [Fact]
    public void Recovery_that_lacks_space_gets_another_target_before_any_healthy_pg_moves()
    {
        var pg = BackfillToFullOsd("active+undersized+degraded+remapped+backfill_toofull");

        var redirect = Assert.Single(new SimulatedJob(_cluster).Step().Remaps);

        Assert.Equal(pg.Id, redirect.Pg);
        Assert.DoesNotContain(0, pg.Mapped);
    }

    [Fact]
    public void Recovery_that_has_no_other_target_gets_space_from_balancing()
    {
        var pg = BackfillToFullOsd("active+undersized+degraded+remapped+backfill_toofull");
        pg.Pinned = "its whole mapping is set";

        var moves = new SimulatedJob(_cluster).Start().Remaps;

        Assert.Contains(moves, static move => move.From.Contains(0) && !move.To.Contains(0));
        Assert.Contains(0, pg.Mapped);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Space_is_not_free_while_a_shard_is_leaving_or_has_arrived_unreported(bool hasArrived)
    {
        var (other, next) = (_cluster.Pgs[0], _cluster.Pgs.First(pg => !pg.Mapped.Intersect(_cluster.Pgs[0].Mapped).Any()));
        var osd = _cluster.Osds[other.Mapped[0]];
        osd.Overhead = (long)(0.9 * osd.Size) - _cluster.Used(osd.Id) - (next.Bytes / 2);
        Dictionary<int, OsdPeak> previous = [];
        if (hasArrived)
        {
            previous = Load().GetPeaks();
            osd.Overhead -= other.Bytes;
        }
        else
        {
            other.Mapped[0] = _cluster.AddHost(0, "hdd", 4)[0];
        }

        Assert.False(Load().HasSpace(osd.Id, next.Bytes));
        Assert.True(Load().HasSpace(osd.Id, next.Bytes / 3));

        BackfillLoad Load()
        {
            var view = new ClusterView(_cluster.ToModel(), new PlanOptions(), default);
            return new BackfillLoad(view, JobScope.WholeCluster(view.Model), new StepLimits(2, 1), new JobMemory { Peaks = previous });
        }
    }

    [Fact]
    public void A_drain_is_blocked_while_the_other_osds_are_full_and_then_continues()
    {
        var job = Planned(new SimulatedJob(_cluster, 0));
        _cluster.Osds.ForEach(osd => osd.Overhead = (long)(0.895 * osd.Size) - _cluster.Used(osd.Id));

        var blocked = job.Finish();
        Assert.Equal(Outcome.Blocked, blocked.Outcome);
        Assert.Contains("backfillfull", blocked.Message, StringComparison.Ordinal);

        _cluster.Osds.ForEach(static osd => osd.Overhead = 0);
        job.Step();
        Assert.Equal(Outcome.Done, job.Finish().Outcome);
    }

    [Fact]
    public void An_inconsistent_pg_stays_and_blocks_the_end_of_a_drain()
    {
        var pg = _cluster.Pgs[0];
        pg.State = "active+clean+inconsistent";

        var last = new SimulatedJob(_cluster, pg.Mapped[0]).Finish();

        var message = $"no move can start, because PG 1.0 is {pg.State}; see 'ceph health detail' and 'ceph pg 1.0 query'";
        Assert.Equal((Outcome.Blocked, message), (last.Outcome, last.Message));
        Assert.Equal(pg.Bytes, _cluster.Used(pg.Crush[0]));
    }

    private static SimulatedJob Planned(SimulatedJob job)
    {
        Assert.NotNull(job.Step().Memory.Queue);
        return job;
    }

    private static void AssertWaits(SimulatedJob job, string reason)
    {
        var decision = job.Step();
        Assert.Equal((Outcome.Running, 0), (decision.Outcome, decision.Remaps.Count));
        Assert.Contains(reason, decision.Message, StringComparison.Ordinal);
    }

    private FakePg BackfillToFullOsd(string state)
    {
        var pg = _cluster.Pgs.First(pg => pg.Mapped.All(osd => _cluster.Osds[osd].Host != 0));
        (pg.Mapped[0], pg.State) = (0, state);
        _cluster.Osds[0].Overhead = (long)(0.91 * _cluster.Osds[0].Size) - _cluster.Used(0);
        return pg;
    }
}
