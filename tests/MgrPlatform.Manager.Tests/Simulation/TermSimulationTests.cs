using MgrPlatform.Monitor.Tests.Harness;
using Xunit.Sdk;

namespace MgrPlatform.Manager.Tests.Simulation;

public sealed class TermSimulationTests
{
    private const int Rounds = 10;

    [Fact]
    [Trait("tier", "slow")]
    public void No_write_is_lost_no_ended_term_has_an_effect_and_the_command_table_converges() => RunSeeds(6);

    [Fact]
    [Trait("matrix", "full")]
    public void The_invariants_of_terms_hold_for_many_seeds() => RunSeeds(200);

    [Fact]
    [Trait("tier", "slow")]
    public void A_seed_always_gives_the_same_history() =>
        Assert.Equal(new TermSimulation(3).Run(Rounds).Trace, new TermSimulation(3).Run(Rounds).Trace);

    [Fact]
    public void The_simulation_detects_monitors_that_do_not_fence()
    {
        var failure = Assert.Throws<FailException>(static () => new TermSimulation(1) { OmitsTerms = true }.Run(10 * Rounds));

        Assert.Contains("an ended term wrote", failure.Message, StringComparison.Ordinal);
    }

    private static void RunSeeds(int count)
    {
        var refusals = 0;
        foreach (var seed in Enumerable.Range(TestSeed.Choose(), count))
        {
            refusals += new TermSimulation(seed).Run(Rounds).Refusals;
        }

        Assert.True(refusals > 0, "no ended term tried to write");
    }
}
