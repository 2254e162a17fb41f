using MgrPlatform.Consensus;

namespace MgrPlatform.Simulation.Tests;

public sealed class SeedTests(ITestOutputHelper output)
{
    private const int Seeds = 200;

    [Fact]
    [Trait("matrix", "full")]
    public void Two_hundred_seeds_keep_every_invariant_and_reach_every_failpoint()
    {
        var options = new SimulationOptions { Duration = TimeSpan.FromMinutes(2), FaultInterval = TimeSpan.FromSeconds(5) };
        var first = Environment.GetEnvironmentVariable("MGRP_SEED") is { } word
            ? ulong.Parse(word, System.Globalization.CultureInfo.InvariantCulture)
            : 1;
        List<string> broken = [];
        HashSet<Failpoint> failpoints = [];
        var faults = 0;
        for (var seed = first; seed < first + Seeds; seed++)
        {
            var report = Simulator.Run(seed, options);
            failpoints.UnionWith(report.Failpoints);
            faults += report.Faults;
            if (report.Violation is { } violation)
            {
                broken.Add($"seed {seed}: {violation}");
            }
            else if (report.Faults < options.MinFaults)
            {
                broken.Add($"seed {seed}: only {report.Faults} faults");
            }
        }

        output.WriteLine($"{Seeds} seeds from {first}, {faults} faults");
        Assert.Empty(broken);
        Assert.Empty(Enum.GetValues<Failpoint>().Except([Failpoint.None]).Except(failpoints));
    }

    [Fact]
    public void The_invariants_hold_with_varied_election_strategies()
    {
        var options = new SimulationOptions { Duration = TimeSpan.FromMinutes(2), VariesStrategy = true };

        Assert.All(Enumerable.Range(1, 30), seed => Assert.Null(Simulator.Run((ulong)seed, options).Violation));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(41)]
    [InlineData(88)]
    public void A_seed_always_produces_the_same_run(ulong seed)
    {
        var options = new SimulationOptions { Duration = TimeSpan.FromMinutes(1) };
        var once = Simulator.Run(seed, options);
        var again = Simulator.Run(seed, options);

        Assert.Equal((once.Hash, once.Events, once.Commits), (again.Hash, again.Events, again.Commits));
        Assert.NotEqual(once.Hash, Simulator.Run(seed + 1, options).Hash);
    }

    /// <summary>
    /// Each of these showed a bug once, under the first mix of faults: of the machine, or of the simulated service, disk or operator.
    /// </summary>
    [Theory]
    [InlineData(19, "a leader prepared a write before it knew what was committed before it")]
    [InlineData(20, "a step went on after its write had failed")]
    [InlineData(33, "of two members the one that was removed left before the other knew")]
    [InlineData(53, "a sync for each write, one after the other, on a slow disk")]
    [InlineData(88, "a begin that came twice was accepted for the value after it")]
    [InlineData(132, "a lost store was replaced by one that knew only itself")]
    [InlineData(1594, "a lying disk that was also full lost what it had synced, and its store was not replaced")]
    [InlineData(2806, "the same, seconds after the cluster began")]
    public void Seeds_that_once_failed_now_pass(ulong seed, string why)
    {
        var report = Simulator.Run(seed, new SimulationOptions { AreFaultsAimed = false });

        Assert.True(report.Violation is null, $"{why}: {report.Violation}");
    }
}
