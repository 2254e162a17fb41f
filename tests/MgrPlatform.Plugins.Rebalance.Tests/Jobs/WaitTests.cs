using MgrPlatform.Plugins.Rebalance.Steps;

namespace MgrPlatform.Plugins.Rebalance.Tests.Jobs;

/// <summary>Every wait of a job ends, and a move that does harm is taken back.</summary>
public sealed class WaitTests
{
    private static readonly TimeSpan StallTimeout = TimeSpan.FromMinutes(10);

    private readonly FakeCluster _cluster = FakeCluster.Uniform(hosts: 5).AddPool("data", 128, new FakeRule("hdd")).Fill(0.7);

    [Fact]
    public void A_forgotten_flag_blocks_the_job_until_it_is_unset()
    {
        var job = new SimulatedJob(_cluster, 0) { Flags = { "norebalance" } };

        AssertBlocksAfterTimeout(job, "'ceph osd unset norebalance' clears it");
        job.Flags.Clear();
        job.Start();
    }

    [Fact]
    public void Recovery_that_cannot_begin_blocks_balancing_and_names_the_dead_osd()
    {
        _cluster.Osds[3].IsUp = false;

        AssertBlocksAfterTimeout(new SimulatedJob(_cluster), "osd.3 is down, so start it or run 'ceph osd out 3'");
    }

    [Fact]
    public void Slow_backfill_is_progress_only_while_objects_are_copied()
    {
        var job = new SimulatedJob(_cluster, 0);
        var pg = _cluster.Pg(job.Start().Remaps[0].Pg);
        pg.ObjectsToCopy = 100;
        job.Step();
        for (var step = 0; step < 3; step++)
        {
            job.Now += StallTimeout;
            pg.ObjectsToCopy--;
            Assert.Equal(Outcome.Running, job.Step().Outcome);
        }

        AssertBlocksAfterTimeout(job, "waiting for backfill");
    }

    [Fact]
    public void A_closed_time_window_does_not_count_as_a_stall()
    {
        var job = new SimulatedJob(_cluster) { Limits = new StepLimits(2, 0.05, TimeWindow.Parse("22:00-23:00")) };
        job.Step();
        job.Now += TimeSpan.FromHours(20);

        Assert.Equal(Outcome.Running, job.Step().Outcome);
    }

    [Fact]
    public void A_job_on_ssds_does_not_wait_for_hdds()
    {
        for (var host = 0; host < 4; host++)
        {
            _cluster.AddHost(0, "ssd", 1, 1);
        }

        _cluster.AddPool("fast", 128, new FakeRule("ssd"), shardWeight: 10, spread: 0.5);
        _cluster.Osds[3].IsUp = false;
        _cluster.Pgs[0].HasReported = false;
        var job = new SimulatedJob(_cluster) { State = new JobState { DeviceClass = "ssd" } };

        Assert.Equal(Outcome.Done, job.Finish().Outcome);
        Assert.NotEmpty(job.Started);
    }

    [Fact]
    public void The_drain_of_a_dead_osd_starts_the_recovery_itself()
    {
        _cluster.Osds[3].IsUp = false;

        Assert.Equal(Outcome.Done, new SimulatedJob(_cluster, 3).Finish().Outcome);
        Assert.Equal(0, _cluster.Used(3));
    }

    [Fact]
    public void A_move_to_an_osd_at_its_pg_limit_is_taken_back_at_once_and_goes_elsewhere()
    {
        var job = new SimulatedJob(_cluster, 0);
        var move = job.Start().Remaps[0];
        var pg = _cluster.Pg(move.Pg);
        var target = SimulatedJob.TargetsOf(pg)[0];
        pg.State = "activating+remapped";
        _cluster.Osds[target].MaxPgs = 1;

        job.Step();

        Assert.Equal<int>(move.From, pg.Mapped);
        pg.State = null;
        Assert.Equal(Outcome.Done, job.Finish().Outcome);
        Assert.DoesNotContain(target, pg.Mapped);
    }

    [Theory]
    [InlineData("activating+remapped", false)]
    [InlineData("activating", true)]
    [InlineData("unknown", false)]
    public void A_move_that_stays_inactive_for_an_unknown_reason_is_taken_back_and_halts_the_job(string state, bool isActingAlready)
    {
        var job = new SimulatedJob(_cluster, 0);
        var move = job.Start().Remaps[0];
        var pg = _cluster.Pg(move.Pg);
        pg.State = state;
        pg.Acting = isActingAlready ? [.. pg.Mapped] : pg.Acting;
        Assert.DoesNotContain(job.Step().Remaps, static remap => remap.IsCancellation);

        job.Now += TimeSpan.FromMinutes(2);
        job.Step();

        Assert.Equal<int>(move.From, pg.Mapped);
        pg.State = null;
        job.Memory = new JobMemory();
        var last = job.Finish();
        Assert.Equal(Outcome.Blocked, last.Outcome);
        Assert.Contains($"PG {pg.Id} stayed {state}", last.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_upmap_that_keeps_disappearing_blocks_the_job()
    {
        var job = new SimulatedJob(_cluster, 0);
        var decision = job.Start();
        for (var step = 0; step < 10 && decision.Outcome == Outcome.Running; step++)
        {
            _cluster.Pgs.ForEach(static pg => pg.Mapped = [.. pg.Crush]);
            decision = job.Step();
        }

        Assert.Equal(Outcome.Blocked, decision.Outcome);
        Assert.Contains("keeps disappearing", decision.Message, StringComparison.Ordinal);
        Assert.Equal(2, job.Started.CountBy(static move => move.Pg).Max(static pg => pg.Value));
    }

    [Fact]
    public void A_cancellation_that_keeps_disappearing_blocks_the_job()
    {
        var drained = _cluster.AddHost(0, "hdd", 4)[0];
        var pg = _cluster.Pgs[0];
        var job = new SimulatedJob(_cluster) { Options = new Planning.PlanOptions { Excluded = new HashSet<int> { drained } } };
        pg.Crush[0] = drained;

        var decisions = Enumerable.Range(0, 3).Select(_ =>
        {
            pg.Mapped = [.. pg.Crush];
            return job.Step();
        });

        Assert.Equal([Outcome.Running, Outcome.Running, Outcome.Blocked], decisions.Select(static decision => decision.Outcome).ToList());
    }

    [Fact]
    public void A_drain_waits_for_deletion_that_makes_room_for_it()
    {
        var others = _cluster.Osds[1..];
        others.ForEach(static osd => osd.MaxPgs = 100);
        others.ForEach(static osd => osd.Undeleted.AddRange(new long[80]));
        var job = new SimulatedJob(_cluster, 0);
        Assert.Contains("is deleting 80 PGs", job.Step().Message, StringComparison.Ordinal);

        job.Now += StallTimeout;
        others[0].Undeleted.RemoveAt(0);
        Assert.Equal(Outcome.Running, job.Step().Outcome);
        Assert.Empty(job.Started);

        others.ForEach(static osd => osd.Undeleted.Clear());
        Assert.Equal(Outcome.Done, job.Finish().Outcome);
    }

    private static void AssertBlocksAfterTimeout(SimulatedJob job, string remedy)
    {
        Assert.Equal(Outcome.Running, job.Step().Outcome);
        job.Now += StallTimeout;

        var decision = job.Step();

        Assert.Equal(Outcome.Blocked, decision.Outcome);
        Assert.Contains(remedy, decision.Message, StringComparison.Ordinal);
    }
}
