using MgrPlatform.Simulation.Bugs;
using MgrPlatform.Simulation.LastingFaults;

namespace MgrPlatform.Simulation.Tests;

public sealed class ProgressTests
{
    private static readonly SimulationOptions Options = new();
    private static readonly StallProfile TakingTurns =
        new(Size: 3, Victim: 0, StallScope.EveryDisk, StallPrelude.None, TimeSpan.FromSeconds(2), Burst: 1, Gap: TimeSpan.FromSeconds(2));

    [Fact]
    public void Three_monitors_commit_while_the_two_lowest_ranks_cannot_reach_each_other()
    {
        var scenario = new Scenario(new ClusterLayout(3, PrefersConnected: false, []), [(0, 1), (1, 0)]);

        Assert.Null(ProgressCheck.Run(scenario, 1, Options));
    }

    [Fact]
    public void One_of_two_separated_sites_keeps_a_quorum_with_a_monitor_that_may_not_lead()
    {
        var layout = new ClusterLayout(5, PrefersConnected: true, ["e"]);
        var scenario = new Scenario(layout, [(0, 2), (2, 0), (0, 3), (3, 0), (1, 2), (2, 1), (1, 3), (3, 1)]);

        Assert.Null(ProgressCheck.Run(scenario, 1, Options));
    }

    // The stride is odd, so that every link is cut in some of the patterns.
    [Fact]
    public void A_sample_of_the_cut_patterns_makes_progress() => Assert.Empty(CheckCuts(stride: 149));

    [Fact]
    [Trait("matrix", "full")]
    public void Every_cut_pattern_makes_progress() => Assert.Empty(CheckCuts(stride: 1));

    // In the last three, a candidate's majority depends on the unstable monitor.
    [Fact]
    public void An_unstable_link_or_monitor_is_kept_out() => Assert.Empty(CheckUnstable([.. Enumerable.Range(1, 12), 47, 84, 192]));

    [Fact]
    [Trait("matrix", "full")]
    public void An_unstable_link_or_monitor_is_kept_out_for_many_seeds() => Assert.Empty(CheckUnstable(Enumerable.Range(1, 1000)));

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void Two_monitors_commit_while_each_sync_of_the_third_takes_eight_seconds(int rank)
    {
        var disk = new BadDisk(rank, DiskPattern.Always, TimeSpan.FromSeconds(8));
        var scenario = new Scenario(new ClusterLayout(3, PrefersConnected: false, []), []) { BadDisks = [disk] };

        Assert.Null(BadDiskCheck.Run(scenario, 1, Options));
    }

    // 132 needs a disk that is only sometimes slow. 186 has a wait for an old lease, which is no slow sync. In 194, the quorum needs
    // the bad disk although a majority with good disks exists. In 15, a peon does not hear the monitor that its leader waits for.
    [Fact]
    public void A_minority_with_bad_disks_does_not_stop_the_others() => Assert.Empty(CheckBadDisks([6, 7, 11, 15, 26, 132, 186, 194]));

    [Fact]
    [Trait("matrix", "full")]
    public void Bad_disks_of_a_minority_stop_no_quorum_for_many_seeds() => Assert.Empty(CheckBadDisks(Enumerable.Range(1, 200)));

    [Fact]
    public void Tolerable_stalls_cost_no_redundancy() => Assert.Empty(CheckStalls([53, 61, 63, 64, 67, 93, 99]));

    [Fact]
    [Trait("matrix", "full")]
    public void Tolerable_stalls_cost_no_redundancy_for_many_seeds() => Assert.Empty(CheckStalls(Enumerable.Range(1, 300)));

    [Fact]
    public void Every_member_serves_reads_while_the_disks_take_turns_to_stall() => Assert.Null(StallCheck.Run(TakingTurns, 1, Options));

    [Fact]
    public void A_leader_that_gives_reads_no_turn_is_caught()
    {
        var violation = StallCheck.Run(TakingTurns, 1, Options with { Bug = static () => new NoReadTurn() });

        Assert.Contains("(r)", violation, StringComparison.Ordinal);
    }

    private static IEnumerable<string> CheckStalls(IEnumerable<int> seeds) =>
        seeds.Select(static seed => StallCheck.Run(StallProfile.Draw((ulong)seed), (ulong)seed, Options)).OfType<string>();

    private static IEnumerable<string> CheckBadDisks(IEnumerable<int> seeds) =>
        seeds.Select(static seed => BadDiskCheck.Run(Scenario.DrawBadDisks((ulong)seed), (ulong)seed, Options)).OfType<string>();

    private static IEnumerable<string> CheckCuts(int stride) => Scenario.EnumerateCuts()
        .Select((scenario, seed) => seed % stride == 0 ? ProgressCheck.Run(scenario, (ulong)seed, Options) : null)
        .OfType<string>();

    private static IEnumerable<string> CheckUnstable(IEnumerable<int> seeds) =>
        seeds.Select(static seed => ProgressCheck.Run(Scenario.DrawUnstable((ulong)seed), (ulong)seed, Options)).OfType<string>();
}
