using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Store;

namespace MgrPlatform.Consensus.Tests;

public sealed class ElectionTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(5)]
    public void The_lowest_rank_leads_in_an_even_epoch_that_all_have_on_disk(int members)
    {
        var rig = QuorumRig.WithQuorum(members);

        Assert.Equal("a", rig.Leader.Name);
        Assert.Equal(0U, rig.Leader.Machine.Epoch % 2);
        Assert.Equal(Enumerable.Range(0, members), rig.Leader.Machine.Quorum);
        Assert.All(rig.Nodes, node =>
        {
            Assert.Equal(rig.Leader.Machine.Epoch, node.Machine.Epoch);
            Assert.True(rig.Codec.TryDecodeNumber(node.Store.Get(StoreKeys.Monitor, StoreKeys.ElectionEpoch)!, out var stored));
            Assert.Equal(node.Machine.Epoch, (uint)stored);
        });
    }

    [Fact]
    public void The_peons_start_an_election_as_soon_as_connections_to_the_leader_are_reset()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Kill(rig["a"]);
        rig.Settle();

        Assert.Equal("b", rig.Leader.Name);
        Assert.Equal([1, 2], rig.Leader.Machine.Quorum);
    }

    [Fact]
    public void A_member_that_missed_the_proposal_joins_without_waiting_for_a_timeout()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Kill(rig["b"]);
        rig.Settle();
        var ignored = new JoinMessage(QuorumRig.Fsid, "a", rig["a"].Address);
        rig.Alter = (sender, message) => sender.Name == "a" && message is ElectionMessage ? ignored : message;
        rig["b"].Start();
        foreach (var node in rig.Nodes)
        {
            node.Step(new QuorumInput.Slowed(15));
        }

        rig.Settle();
        Assert.Equal(QuorumRole.Electing, rig["a"].Machine.Role);

        rig.Alter = static (_, message) => message;
        rig.Advance(rig.Options.PingInterval * 3);

        Assert.Equal([0, 1, 2], rig["b"].Machine.Quorum);
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void A_slow_voter_stops_waiting_for_a_better_candidate_that_only_pings(bool isProposalRepeated, bool isOneDead)
    {
        const int Slowness = 4;
        var rig = QuorumRig.WithQuorum(5);
        var voter = rig["c"];
        rig.Alter = (_, _) => new PingMessage(rig.Now);
        voter.Step(new QuorumInput.Slowed(Slowness));
        if (isOneDead)
        {
            rig.Kill(rig["e"]);
        }

        var proposal = new ElectionMessage { Operation = ElectionOperation.Propose, Fsid = QuorumRig.Fsid, Epoch = 101 };
        bool IsVote(ElectionMessage message) => message.Operation == ElectionOperation.Ack && message.Epoch == proposal.Epoch;
        voter.Step(new QuorumInput.Received(rig["b"].Address, proposal));
        rig.Settle();
        Assert.DoesNotContain(voter.Sent<ElectionMessage>(), IsVote);

        var deadline = rig.Now + (rig.Options.SettleTime / 2 * Slowness);
        while (rig.Now < deadline)
        {
            rig.Advance(rig.Options.PingInterval);
            if (isProposalRepeated)
            {
                voter.Step(new QuorumInput.Received(rig["b"].Address, proposal));
            }
        }

        Assert.Contains(voter.Sent<ElectionMessage>(), IsVote);
    }

    [Fact]
    public void A_silent_leader_is_detected_before_its_lease_expires()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Kill(rig["a"], isNoticed: false);
        rig.Advance(rig.Options.PingGrace + rig.Options.PingInterval + rig.Options.SettleTime);

        Assert.Equal("b", rig.Leader.Name);
    }

    [Fact]
    public void A_member_that_leaves_a_quorum_reports_the_reason()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig["b"].Forget();
        rig.Kill(rig["a"]);
        rig.Settle();
        Assert.Equal("mon.a has closed its connection", Reason(rig["b"]));

        rig["a"].Start();
        rig.Settle();
        rig["b"].Forget();
        rig.Kill(rig["a"], isNoticed: false);
        rig.Advance(rig.Options.PingGrace + rig.Options.PingInterval);
        Assert.Equal("mon.a timed out", Reason(rig["b"]));

        static string Reason(RigNode node) => node.Log.OfType<QuorumEffect.RoleChanged>().First().Reason;
    }

    [Fact]
    public void A_new_leader_with_a_member_missing_commits_only_after_the_old_lease_expires()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Kill(rig["a"]);
        rig.Settle();
        var leader = rig.Leader;
        leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "1")));

        rig.Advance(rig.Options.Lease);
        Assert.Equal(0UL, leader.Machine.LastCommitted);

        rig.Advance(rig.Options.Lease * 0.05);
        Assert.Equal(1UL, leader.Machine.LastCommitted);
    }

    [Fact]
    public void A_leader_that_is_stopped_steps_down_and_the_next_commits_at_once()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "0")));
        rig.Settle();
        rig["a"].Step(new QuorumInput.StopRequested());
        Assert.False(rig["a"].IsUp);
        rig.Settle();

        var leader = rig.Leader;
        Assert.Equal("b", leader.Name);
        leader.Step(new QuorumInput.Proposed(2, QuorumRig.Put("k", "1")));
        rig.Settle();
        Assert.Equal(2UL, leader.Machine.LastCommitted);
    }

    [Fact]
    public void A_step_down_that_arrives_during_the_election_still_skips_the_lease_wait()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "0")));
        rig.Settle();
        rig.Cuts.Add(("a", "b"));
        rig["a"].Forget();
        rig["b"].HoldsDisk = true;
        rig["a"].Step(new QuorumInput.StopRequested());
        var stepDown = rig["a"].Sent<ElectionMessage>().First();
        rig.Settle();
        Assert.Equal(QuorumRole.Electing, rig["b"].Machine.Role);

        rig["b"].Step(new QuorumInput.Received(rig["a"].Address, stepDown));
        rig["b"].HoldsDisk = false;
        rig.Settle();

        var leader = rig.Leader;
        Assert.Equal("b", leader.Name);
        leader.Step(new QuorumInput.Proposed(2, QuorumRig.Put("k", "1")));
        rig.Settle();
        Assert.Equal(2UL, leader.Machine.LastCommitted);
    }

    [Fact]
    public void A_returning_member_rejoins_and_the_lowest_rank_leads_again()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "0")));
        rig.Settle();
        rig.Kill(rig["a"]);
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(2));
        rig["a"].Start();
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal("a", rig.Leader.Name);
        Assert.Equal([0, 1, 2], rig.Leader.Machine.Quorum);
    }

    [Fact]
    public void A_member_votes_once_in_an_epoch()
    {
        var rig = new QuorumRig(5);
        foreach (var node in rig.Nodes)
        {
            node.Start();
        }

        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(2));
        var voter = rig["e"];
        var epoch = voter.Machine.Epoch + 1;
        rig.Cuts.UnionWith(rig.Nodes.Select(static node => (node.Name, "e")));
        rig.Cuts.UnionWith(rig.Nodes.Select(static node => ("e", node.Name)));
        voter.Forget();
        voter.Step(new QuorumInput.Received(rig["d"].Address, Propose(rig, epoch)));
        rig.Settle();
        Assert.Empty(voter.Sent<ElectionMessage>()); // Better ones can be heard: they may be about to ask.
        voter.Step(new QuorumInput.Received(rig["b"].Address, Propose(rig, epoch)));
        rig.Advance(rig.Options.SettleTime / 2);
        foreach (var late in (string[])["d", "c", "a"])
        {
            voter.Step(new QuorumInput.Received(rig[late].Address, Propose(rig, epoch)));
            rig.Settle();
        }

        var vote = Assert.Single(
            voter.Log.OfType<QuorumEffect.Send>(), static send => send.Message is ElectionMessage { Operation: ElectionOperation.Ack });
        Assert.Equal(rig["b"].Address, vote.Address);
    }

    /// <summary>
    /// Found by the simulator (seed 15): of two proposals that had come while it probed it voted for the better one, and after a while for
    /// the other.
    /// </summary>
    [Fact]
    public void A_member_votes_for_only_one_of_the_proposals_received_while_probing()
    {
        var rig = new QuorumRig(5);
        foreach (var node in rig.Nodes)
        {
            node.Start();
        }

        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(2));
        rig.Kill(rig["a"], isNoticed: false);
        var voter = rig["e"];
        var epoch = voter.Machine.Epoch + 1;
        rig.Cuts.UnionWith(rig.Nodes.Select(static node => ("e", node.Name)));
        rig.Cuts.UnionWith(rig.Nodes.Select(static node => (node.Name, "e")));
        voter.Step(new QuorumInput.ConnectionReset(rig["a"].Address));
        voter.Forget();
        foreach (var candidate in (string[])["b", "c"])
        {
            voter.Step(new QuorumInput.Received(rig[candidate].Address, Propose(rig, epoch)));
        }

        foreach (var other in (string[])["b", "c", "d"])
        {
            voter.Step(new QuorumInput.Received(rig[other].Address, new ProbeMessage
            {
                Operation = ProbeOperation.Reply,
                Fsid = QuorumRig.Fsid,
                Name = other,
                Map = rig.Map,
            }));
        }

        voter.TryFinishWrites();
        rig.Advance(rig.Options.SettleTime);

        var vote = Assert.Single(
            voter.Log.OfType<QuorumEffect.Send>(), static send => send.Message is ElectionMessage { Operation: ElectionOperation.Ack });
        Assert.Equal(rig["b"].Address, vote.Address);
    }

    /// <summary>
    /// Found by these tests: a member that had joined in a new cluster did not count as one that may vote, until it restarted.
    /// </summary>
    [Fact]
    public void A_new_quorum_forms_immediately_when_a_peon_is_killed()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "0")));
        rig.Settle();
        rig.Kill(rig["c"]);
        rig.Settle();

        Assert.Equal([0, 1], rig.Leader.Machine.Quorum);
    }

    /// <summary>
    /// Found by the simulator (seed 1125): who had a past waited for the others, whose votes did not count because of that past.
    /// </summary>
    [Fact]
    public void A_cluster_forms_a_quorum_after_a_power_loss_in_its_first_round()
    {
        var rig = new QuorumRig(3);
        rig["b"].HoldsDisk = false;
        foreach (var node in rig.Nodes)
        {
            node.Start();
        }

        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(2));
        rig["b"].HoldsDisk = true;
        rig["c"].HoldsDisk = true;
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "0")));
        rig.Settle();
        foreach (var node in rig.Nodes)
        {
            node.Crash(kept: 0);
            node.HoldsDisk = false;
        }

        foreach (var node in rig.Nodes)
        {
            node.Start();
        }

        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(3));
        Assert.Equal([0, 1, 2], rig.Leader.Machine.Quorum);
        Assert.Equal(1UL, rig["c"].Machine.LastCommitted); // It was on one disk; nobody was told, so it may be there or not.
    }

    /// <summary>
    /// Found by the simulator (seed 1001): a leader that lost its store copied a quorum that believed to be led by it, and voted twice in
    /// an epoch.
    /// </summary>
    [Fact]
    public void A_peon_leaves_the_quorum_when_its_leader_starts_probing()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "0")));
        rig.Settle();
        rig.Kill(rig["a"], isNoticed: false);
        rig["a"].Wipe();
        rig["a"].Start();
        rig.Settle();

        Assert.NotEqual(QuorumRole.Leader, rig["a"].Machine.Role);
        Assert.DoesNotContain(rig["a"].Sent<SyncMessage>(), static message => message.Operation == SyncOperation.GetChunk);
        rig.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal([0, 1, 2], rig.Leader.Machine.Quorum);
    }

    [Fact]
    public void A_vote_is_sent_only_when_its_epoch_is_on_disk()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Kill(rig["a"]);
        rig["c"].HoldsDisk = true;
        rig.Settle();
        Assert.DoesNotContain(rig.Nodes, static node => node.IsUp && node.Machine.Role == QuorumRole.Leader);

        rig["c"].HoldsDisk = false;
        rig.Settle();
        Assert.Equal("b", rig.Leader.Name);
    }

    [Fact]
    public void A_proposal_received_while_probing_is_handled_when_the_election_begins()
    {
        var rig = QuorumRig.WithQuorum(3);
        var (b, c) = (rig["b"], rig["c"]);
        rig["a"].Crash();
        b.Step(new QuorumInput.ConnectionReset(rig["a"].Address));
        rig.Cuts.Add(("c", "b")); // What c answers b's probe is lost, so c still probes when b, told otherwise, proposes.
        c.Step(new QuorumInput.ConnectionReset(rig["a"].Address));
        rig.Settle();
        rig.Cuts.Clear();
        rig.Advance(rig.Options.ProbeTimeout);

        Assert.Equal("b", rig.Leader.Name);
    }

    [Fact]
    public void An_isolated_member_does_not_raise_its_epoch()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Kill(rig["a"]);
        rig.Kill(rig["b"]);
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(2));
        var epoch = rig["c"].Machine.Epoch;
        rig.Advance(TimeSpan.FromSeconds(60));

        Assert.Equal(epoch, rig["c"].Machine.Epoch);
    }

    [Fact]
    public void A_member_that_lost_its_store_does_not_count_toward_a_majority()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "1")));
        rig.Settle();
        rig.Kill(rig["a"]);
        rig.Kill(rig["b"]);
        rig["b"].Wipe();
        rig["b"].Start();
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(10));
        Assert.DoesNotContain(rig.Nodes, static node => node.IsUp && node.Machine.IsInQuorum);

        rig["a"].Start();
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal([0, 1, 2], rig.Leader.Machine.Quorum);
        Assert.Equal("1"u8.ToArray(), rig["b"].Store.Get("kv", "k"));
    }

    private static ElectionMessage Propose(QuorumRig rig, uint epoch) =>
        new() { Operation = ElectionOperation.Propose, Fsid = QuorumRig.Fsid, Epoch = epoch, Map = rig.Map };
}
