using MgrPlatform.Plugins.Rebalance.Steps;

namespace MgrPlatform.Plugins.Rebalance.Tests.Jobs;

/// <summary>Jobs under random faults. <see cref="SimulatedJob"/> checks the safety rules after every step.</summary>
public sealed class JobSimulationTests
{
    public static TheoryData<int> FewSeeds => [.. Enumerable.Range(1, 6)];

    public static TheoryData<int> ManySeeds => [.. Enumerable.Range(100, 100)];

    [Theory]
    [MemberData(nameof(FewSeeds))]
    public void Every_step_is_safe_and_the_job_finishes(int seed)
    {
        var cluster = FakeCluster.Uniform(hosts: 9, racks: 3, seed)
            .AddPool("hosts", 128, new FakeRule())
            .AddPool("racks", 48, new FakeRule { PerRack = 1 })
            .AddPool("erasure", 32, new FakeRule(null, 6, 4) { PerRack = 2 })
            .Fill(0.88);
        int[] drain = seed % 2 == 0 ? [0, 4] : [];
        var job = new SimulatedJob(cluster, drain) { Limits = new StepLimits(1 + (seed % 3), 0.008) };
        var faults = new Faults(cluster, job, new Random(seed));
        job.Start();
        for (var step = 0; step < 80; step++)
        {
            faults.Advance();
            job.Step();
        }

        faults.Clear();
        var last = job.Finish();

        Assert.True(last.Outcome == Outcome.Done, last.Message);
        Assert.All(drain, osd => Assert.Equal(0, cluster.Used(osd)));
        var average = cluster.Osds.Where(static osd => osd.IsIn).Average(osd => cluster.Utilization(osd.Id));
        Assert.True(drain.Length > 0 || cluster.Fullest() < average + 0.06, $"fullest {cluster.Fullest()}, average {average}");
    }

    [Theory]
    [Trait("matrix", "full")]
    [MemberData(nameof(ManySeeds))]
    public void Every_step_is_safe_with_more_seeds(int seed) => Every_step_is_safe_and_the_job_finishes(seed);

    /// <summary>What Ceph, clients and operators do between two steps.</summary>
    private sealed class Faults(FakeCluster cluster, SimulatedJob job, Random random)
    {
        public void Advance()
        {
            job.Now += TimeSpan.FromMinutes(10);
            cluster.Pgs.ForEach(static pg => pg.State = null);
            cluster.Osds.ForEach(static osd => osd.Overhead /= 2); // Deletion takes several steps.
            var moving = cluster.Pgs.FindAll(static pg => SimulatedJob.TargetsOf(pg).Length > 0);
            moving.FindAll(pg => random.Next(3) > 0 && pg.Mapped.All(osd => cluster.Osds[osd].IsUp)).ForEach(CompleteBackfill);
            if (cluster.Osds.Find(static osd => osd.IsIn && !osd.IsUp) is { } down)
            {
                EndOutage(down);
            }
            else
            {
                Inject(Pick(moving.Count > 0 ? moving : cluster.Pgs));
            }
        }

        public void Clear()
        {
            cluster.Pgs.ForEach(static pg => pg.State = null);
            cluster.Osds.ForEach(static osd => (osd.IsUp, osd.Overhead) = (osd.IsIn, 0));
        }

        private T Pick<T>(IReadOnlyList<T> items) => items[random.Next(items.Count)];

        private void Inject(FakePg pg)
        {
            switch (random.Next(14))
            {
                case 0:
                    cluster.Osds[Pick(pg.Mapped)].IsUp = false;
                    break;
                case 1: // A new manager has no plan, and collects new statistics.
                    job.Memory = new JobMemory();
                    job.Unreported.Clear();
                    break;
                case 2:
                    pg.State = "unknown";
                    break;
                case 3:
                    RemapByCrush(Pick(cluster.Pgs), position: 0);
                    break;
                case 4 or 5: // Something else fills some OSDs for a while, which the plan does not know.
                    var filled = cluster.Osds.FindAll(osd => random.Next(3) == 0 && !job.Unreported.ContainsKey(osd.Id));
                    filled.ForEach(osd => osd.Overhead += Math.Max(0, (long)(0.86 * osd.Size) - cluster.Used(osd.Id)));
                    break;
                case 6 when cluster.Osds.Count < 30:
                    Array.ForEach([0, 1, 2], rack => cluster.AddHost(rack, "hdd", 4));
                    break;
                default:
                    break;
            }
        }

        private void CompleteBackfill(FakePg pg)
        {
            foreach (var target in pg.Mapped.Except(pg.Acting))
            {
                job.Unreported[target] = job.Unreported.GetValueOrDefault(target) + pg.Bytes;
            }

            foreach (var source in pg.Acting.Except(pg.Mapped))
            {
                cluster.Osds[source].Overhead += pg.Bytes;
            }

            pg.Acting = [.. pg.Mapped];
        }

        private void EndOutage(FakeOsd down)
        {
            if (random.Next(2) == 0 || cluster.Osds.Exists(static osd => !osd.IsIn))
            {
                down.IsUp = true;
                return;
            }

            down.IsIn = false;
            foreach (var pg in cluster.Pgs.Where(pg => pg.Mapped.Contains(down.Id) || pg.Crush.Contains(down.Id)))
            {
                RemapByCrush(pg, Array.IndexOf(pg.Crush, down.Id));
            }
        }

        /// <summary>The PG loses its upmaps, and CRUSH chooses again for the position unless that is -1.</summary>
        private void RemapByCrush(FakePg pg, int position)
        {
            if (position >= 0)
            {
                var others = pg.Crush.Where((_, at) => at != position).Select(osd => cluster.Osds[osd]).ToList();
                pg.Crush[position] = Pick(cluster.Osds.FindAll(osd => osd.IsIn && pg.Rule.AllowsTogether([.. others, osd]))).Id;
            }

            pg.Mapped = [.. pg.Crush];
        }
    }
}
