using MgrPlatform.Simulation.Disk;

namespace MgrPlatform.Consensus.Tests;

public sealed class StrategyTests
{
    [Theory]
    [InlineData("a", "b", "c")]
    [InlineData("a", "c", "b")]
    public void The_member_that_reaches_both_sides_of_a_partition_becomes_a_stable_leader(string one, string other, string between)
    {
        var rig = Rig(prefersConnected: true);
        rig.Cuts.UnionWith([(one, other), (other, one)]);
        rig.Advance(TimeSpan.FromSeconds(10));
        var epoch = rig.Leader.Machine.Epoch;
        rig.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal((between, 3, epoch), (rig.Leader.Name, rig.Leader.Machine.Quorum.Count, rig.Leader.Machine.Epoch));
    }

    [Fact]
    public void A_disallowed_member_leads_only_when_no_other_is_left()
    {
        var rig = Rig(prefersConnected: false, "a", "b");
        Assert.Equal("c", rig.Leader.Name);

        rig.Kill(rig["c"]);
        rig.Advance(TimeSpan.FromSeconds(3));

        Assert.Equal("a", rig.Leader.Name);
    }

    [Fact]
    public void A_forced_sync_without_a_quorum_is_abandoned_and_clears_nothing()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "v")));
        rig.Advance(TimeSpan.FromSeconds(1));

        rig.Kill(rig["c"]);
        rig["b"].Step(new QuorumInput.SyncForced());
        rig.Advance(2 * rig.Options.SyncTimeout);

        Assert.Equal([0, 1], rig.Leader.Machine.Quorum);
        Assert.Empty(rig["b"].Log.OfType<QuorumEffect.Cleared>());
    }

    private static QuorumRig Rig(bool prefersConnected, params string[] disallowed)
    {
        var rig = QuorumRig.WithQuorum(3);
        foreach (var node in rig.Nodes)
        {
            node.Step(new QuorumInput.MapChanged(VirtualCodec.Map(1, rig.Map.Members, prefersConnected, disallowed)));
        }

        rig.Advance(TimeSpan.FromSeconds(3));
        return rig;
    }
}
