using MgrPlatform.Consensus.Messages;

namespace MgrPlatform.Consensus.Tests;

public sealed class LeftOutTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_voter_whose_candidate_joined_another_leader_does_not_wait_for_the_election_timeout()
    {
        var rig = QuorumRig.WithQuorum(3, static options => options with { ElectionTimeout = 60 * Second });
        rig.Kill(rig["a"]);
        rig.Advance(3 * Second);
        var epoch = rig["b"].Machine.Epoch;

        // The vote of c counts for nobody, as when its candidate votes for another.
        rig.Alter = (from, message) => from.Name == "c" && message is ElectionMessage { Operation: ElectionOperation.Ack } ack
            && ack.Epoch <= epoch + 3 ? new PingMessage(rig.Now, PingKind.Stalled) : message;
        rig["a"].Start();
        rig.Settle();
        Assert.Equal(QuorumRole.Electing, rig["c"].Machine.Role);

        rig.Advance(3 * Second);

        Assert.Equal([0, 1, 2], rig.Leader.Machine.Quorum);
    }

    [Fact]
    public void A_monitor_with_a_failing_disk_is_left_out_until_its_syncs_are_fast_again()
    {
        var rig = QuorumRig.WithQuorum(3);

        ReportSync(rig, "a", 10.1 * Second);
        rig["a"].Step(new QuorumInput.Stored(0, 11 * Second));
        rig.Advance(9 * Second);

        Assert.Equal([1, 2], rig.Leader.Machine.Quorum);
        Assert.Equal([("a", 11 * Second)], rig.Leader.Machine.FailingDisks);

        rig.Advance(12 * Second);
        Assert.Equal([0, 1, 2], rig["a"].Machine.Quorum);
        Assert.Empty(rig["b"].Machine.FailingDisks);
    }

    [Fact]
    public void A_single_sync_within_the_allowance_causes_no_election()
    {
        var rig = QuorumRig.WithQuorum(3);
        var epoch = rig.Leader.Machine.Epoch;

        ReportSync(rig, "a", 9.9 * Second);
        rig["a"].Step(new QuorumInput.Stored(0, 9.9 * Second));
        rig.Advance(30 * Second);

        Assert.Equal(epoch, rig.Leader.Machine.Epoch);
    }

    [Fact]
    public void A_stall_of_shared_storage_causes_no_election()
    {
        var rig = QuorumRig.WithQuorum(3);
        var epoch = rig.Leader.Machine.Epoch;

        // Each monitor reads the pings of the others only after its own sync.
        rig.Nodes.ToList().ForEach(static node => node.Step(new QuorumInput.Stored(0, 10.5 * Second)));
        rig.Nodes.ToList().ForEach(node => ReportSync(rig, node.Name, 10.4 * Second));
        rig.Advance(Second);

        Assert.All(rig.Nodes, static node => Assert.Empty(node.Machine.FailingDisks));
        rig.Advance(30 * Second);
        Assert.Equal(epoch, rig.Leader.Machine.Epoch);
    }

    /// <summary>Delivers the ping that the driver of this monitor sends during a sync.</summary>
    private static void ReportSync(QuorumRig rig, string name, TimeSpan age)
    {
        foreach (var node in rig.Nodes.Where(node => node.Name != name))
        {
            node.Step(new QuorumInput.Received(rig[name].Address, new PingMessage(age, PingKind.Stalled)));
        }
    }
}
