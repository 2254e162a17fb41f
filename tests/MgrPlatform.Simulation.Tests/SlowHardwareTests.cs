using MgrPlatform.Simulation.Bugs;

namespace MgrPlatform.Simulation.Tests;

public sealed class SlowHardwareTests
{
    private static readonly SimulationOptions Slow = new()
    {
        IsSlow = true, Duration = TimeSpan.FromMinutes(1), FaultInterval = TimeSpan.FromSeconds(5),
    };

    [Fact]
    [Trait("matrix", "full")]
    public void A_quorum_on_slow_disks_and_links_is_safe_and_stable_and_fails_over() => Assert.Empty(Violations(1, 25, Slow));

    [Fact]
    [Trait("matrix", "full")]
    public void A_quorum_on_slow_hardware_keeps_its_invariants_for_many_seeds() => Assert.Empty(Violations(26, 500, Slow));

    [Theory]
    [InlineData(9019)]
    [InlineData(9187)]
    public void A_new_monitor_completes_its_sync_over_a_slow_link(int seed) => Assert.Empty(Violations(seed, 1, Slow));

    [Fact]
    public void Slow_members_stay_in_the_quorum_when_another_slow_member_fails() => Assert.Empty(Violations(9103, 1, Slow));

    [Fact]
    public void A_lease_is_long_enough_when_both_the_disks_and_the_links_are_slow() => Assert.Empty(Violations(9199, 1, Slow));

    [Fact]
    [Trait("tier", "slow")]
    public void A_quorum_that_ignores_long_leases_is_caught_with_a_stale_read()
    {
        var violation = Violations(1, 200, Slow with { Bug = static () => new NoWaitForLongLease() }).FirstOrDefault();

        Assert.Contains("(g)", violation, StringComparison.Ordinal);
    }

    private static IEnumerable<string> Violations(int first, int seeds, SimulationOptions options) => Enumerable.Range(first, seeds)
        .Select(seed => Simulator.Run((ulong)seed, options))
        .Where(static report => report.Violation is not null)
        .Select(static report => $"seed {report.Seed}: {report.Violation}");
}
