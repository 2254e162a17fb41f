using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Store;

namespace MgrPlatform.Consensus.Tests;

public sealed class CommitTests
{
    [Fact]
    public void A_single_member_leads_immediately_and_acknowledges_only_durable_values()
    {
        var rig = QuorumRig.WithQuorum(1);
        var alone = rig.Leader;
        alone.HoldsDisk = true;

        alone.Step(new QuorumInput.Proposed(7, QuorumRig.Put("x", "1")));
        Assert.DoesNotContain(alone.Log, static effect => effect is QuorumEffect.ProposalFinished);

        alone.FinishWrites();
        Assert.Contains(new QuorumEffect.ProposalFinished(7, ProposalOutcome.Committed, 1), alone.Log);
        Assert.Equal(1UL, alone.Machine.LastCommitted);
        Assert.NotNull(alone.Store.Get("kv", "x"));
    }

    [Fact]
    public void Proposals_queued_during_a_round_are_batched_in_order_into_the_next_round()
    {
        var rig = QuorumRig.WithQuorum(3);
        var leader = rig.Leader;
        for (var ticket = 1; ticket <= 20; ticket++)
        {
            leader.Step(new QuorumInput.Proposed(ticket, QuorumRig.Put("k", $"{ticket}")));
        }

        rig.Settle();

        Assert.Equal(2UL, leader.Machine.LastCommitted);
        Assert.Equal(
            20, leader.Log.OfType<QuorumEffect.ProposalFinished>().Count(static done => done.Outcome == ProposalOutcome.Committed));
        rig.Advance(rig.Options.GrantDelay);
        Assert.All(rig.Nodes, static node => Assert.Equal("20"u8.ToArray(), node.Store.Get("kv", "k")));
    }

    [Fact]
    public void A_commit_costs_each_member_one_sync()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "0")));
        rig.Settle();
        foreach (var node in rig.Nodes)
        {
            node.Forget();
        }

        rig.Leader.Step(new QuorumInput.Proposed(2, QuorumRig.Put("k", "1")));
        rig.Settle();

        Assert.All(rig.Nodes, static node => Assert.Single(node.Log.OfType<QuorumEffect.Write>(), static write => write.Durable));
    }

    [Fact]
    public void A_peon_accepts_a_value_only_once_it_is_durable_and_serves_no_reads_meanwhile()
    {
        var rig = QuorumRig.WithQuorum(3);
        var (leader, peon) = (rig["a"], rig["b"]);
        leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "0")));
        rig.Settle();
        Assert.True(peon.Machine.IsReadable(1, rig.Now));
        peon.HoldsDisk = true;
        peon.Forget();
        rig.Advance(rig.Options.GrantDelay);

        leader.Step(new QuorumInput.Proposed(2, QuorumRig.Put("k", "1")));
        rig.Settle();
        Assert.Empty(peon.Sent<PaxosMessage>());
        Assert.False(peon.Machine.IsReadable(1, rig.Now));
        Assert.Equal(1UL, leader.Machine.LastCommitted);

        peon.HoldsDisk = false;
        rig.Settle();
        Assert.Equal(2UL, leader.Machine.LastCommitted);
        Assert.True(peon.Machine.IsReadable(2, rig.Now));
    }

    [Fact]
    public void In_a_burst_a_majority_commits_and_a_slow_peon_may_lag_by_one_version()
    {
        var rig = QuorumRig.WithQuorum(3);
        var (leader, slow) = (rig["a"], rig["b"]);
        Write(rig, 1);
        Write(rig, 2);
        Assert.False(slow.Machine.IsReadable(2, rig.Now));
        slow.HoldsDisk = true;

        Write(rig, 3);
        Assert.Equal(3UL, leader.Machine.LastCommitted);
        Write(rig, 4);
        Assert.Equal(3UL, leader.Machine.LastCommitted);

        slow.HoldsDisk = false;
        rig.Settle();
        Assert.Equal(4UL, leader.Machine.LastCommitted);
        Assert.False(slow.Machine.IsReadable(4, rig.Now));

        rig.Advance(rig.Options.GrantDelay);
        Assert.All(rig.Nodes, node => Assert.True(node.Machine.IsReadable(4, rig.Now)));
    }

    [Fact]
    public void A_peon_learns_of_a_commit_from_the_next_begin_or_after_the_grant_delay()
    {
        var rig = QuorumRig.WithQuorum(3);
        var (leader, peon) = (rig["a"], rig["b"]);
        Write(rig, 1);
        leader.Forget();

        Write(rig, 2);
        Assert.Equal(1UL, peon.Machine.LastCommitted);
        Write(rig, 3);
        Assert.Equal(2UL, peon.Machine.LastCommitted);
        Assert.DoesNotContain(leader.Sent<PaxosMessage>(), static sent => sent.Operation == PaxosOperation.Commit);

        rig.Advance(rig.Options.GrantDelay);
        Assert.Equal(3UL, peon.Machine.LastCommitted);
    }

    [Fact]
    public void A_promise_is_sent_only_after_its_own_write_is_durable()
    {
        var rig = QuorumRig.WithQuorum(3);
        var peon = rig["b"];
        peon.HoldsDisk = true;
        peon.Forget();
        foreach (var pn in (ulong[])[1000, 1100])
        {
            peon.Step(new QuorumInput.Received(
                rig.Leader.Address, new PaxosMessage { Epoch = peon.Machine.Epoch, Operation = PaxosOperation.Collect, Pn = pn }));
        }

        var writes = peon.Log.OfType<QuorumEffect.Write>().Where(static write => write.Durable)
            .Select(static write => write.Number).ToList();
        Assert.Equal(2, writes.Count);
        peon.Step(new QuorumInput.Stored(writes[0]));
        Assert.Empty(peon.Sent<PaxosMessage>());

        peon.Step(new QuorumInput.Stored(writes[1]));
        Assert.Equal(1100UL, Assert.Single(peon.Sent<PaxosMessage>()).Pn);
    }

    [Fact]
    public void A_commit_needs_a_majority_of_all_members_and_not_only_of_the_live_ones()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Kill(rig["c"]);
        rig.Advance(TimeSpan.FromSeconds(5));
        Write(rig, 1);
        Write(rig, 2);
        var last = rig.Leader.Machine.LastCommitted;
        rig["b"].HoldsDisk = true;

        Write(rig, 3);

        Assert.Equal(last, rig.Leader.Machine.LastCommitted);
    }

    /// <summary>
    /// Found by the simulator (seed 88): the answer to a begin that came twice was taken for the acceptance of the next value, which was
    /// lost.
    /// </summary>
    [Fact]
    public void A_duplicate_begin_does_not_count_as_accepting_the_next_value()
    {
        var rig = QuorumRig.WithQuorum(2);
        var (leader, peon) = (rig["a"], rig["b"]);
        leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "1")));
        rig.Settle();
        var begin = leader.Sent<PaxosMessage>().Last(static sent => sent.Operation == PaxosOperation.Begin);
        leader.Step(new QuorumInput.Proposed(2, QuorumRig.Put("k", "2")));
        begin = leader.Sent<PaxosMessage>().Last(static sent => sent.Operation == PaxosOperation.Begin) ?? begin;
        rig.Settle();
        Assert.Equal(2UL, leader.Machine.LastCommitted);

        rig.Cuts.Add(("a", "b"));
        leader.Step(new QuorumInput.Proposed(3, QuorumRig.Put("k", "3")));
        peon.Step(new QuorumInput.Received(leader.Address, begin));
        rig.Settle();

        Assert.Equal(2UL, leader.Machine.LastCommitted);
    }

    [Fact]
    public void A_proposal_to_a_peon_is_refused_as_retryable()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig["b"].Step(new QuorumInput.Proposed(5, QuorumRig.Put("k", "1")));

        Assert.Contains(new QuorumEffect.ProposalFinished(5, ProposalOutcome.Again, 0), rig["b"].Log);
    }

    [Fact]
    public void Proposals_over_the_queue_limit_are_refused_as_retryable()
    {
        var rig = QuorumRig.WithQuorum(3, static options => options with { MaxWaitingProposals = 2 });
        for (var ticket = 1; ticket <= 4; ticket++)
        {
            rig.Leader.Step(new QuorumInput.Proposed(ticket, QuorumRig.Put("k", "1")));
        }

        Assert.Contains(new QuorumEffect.ProposalFinished(4, ProposalOutcome.Again, 0), rig.Leader.Log);
    }

    [Fact]
    public void Old_versions_are_erased_and_paxos_min_of_them_are_kept()
    {
        var rig = QuorumRig.WithQuorum(3, static options => options with { PaxosMin = 10, PaxosTrimMin = 5, PaxosTrimMax = 20 });
        for (var ticket = 1; ticket <= 60; ticket++)
        {
            rig.Leader.Step(new QuorumInput.Proposed(ticket, QuorumRig.Put("k", $"{ticket}")));
            rig.Settle();
        }

        Assert.All(rig.Nodes, static node =>
        {
            Assert.InRange(node.Machine.LastCommitted - node.Machine.FirstCommitted, 10UL, 17UL);
            Assert.Null(node.Store.Get(StoreKeys.Paxos, "1"));
        });
    }

    [Fact]
    public void A_value_accepted_before_the_leader_died_is_committed_by_the_next_one()
    {
        var rig = QuorumRig.WithQuorum(3);
        var leader = rig["a"];
        leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "0")));
        rig.Settle();
        rig.Cuts.Add(("b", "a"));
        rig.Cuts.Add(("c", "a"));
        leader.Step(new QuorumInput.Proposed(2, QuorumRig.Put("k", "1")));
        rig.Settle();
        Assert.Equal(1UL, leader.Machine.LastCommitted);

        rig.Kill(leader);
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal("b", rig.Leader.Name);
        Assert.Equal(2UL, rig.Leader.Machine.LastCommitted);
        Assert.Equal("1"u8.ToArray(), rig["c"].Store.Get("kv", "k"));
    }

    [Fact]
    public void A_commit_lost_in_a_crash_is_recovered_from_the_accepted_value()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "1")));
        rig.Settle();
        foreach (var node in rig.Nodes)
        {
            node.Crash(kept: 0);
        }

        foreach (var node in rig.Nodes)
        {
            node.Start();
        }

        Assert.All(rig.Nodes, static node => Assert.Equal(0UL, node.Machine.LastCommitted));
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(3));

        Assert.All(rig.Nodes, static node => Assert.Equal("1"u8.ToArray(), node.Store.Get("kv", "k")));
    }

    [Fact]
    public void A_store_whose_first_version_is_after_its_last_is_refused()
    {
        var rig = new QuorumRig(1);
        var node = rig.Nodes[0];
        node.Store.Write(1, new StoreTransactionBuilder()
            .Put(StoreKeys.Paxos, StoreKeys.FirstCommitted, rig.Codec.EncodeNumber(9))
            .Put(StoreKeys.Paxos, StoreKeys.LastCommitted, rig.Codec.EncodeNumber(3)).Build());

        node.Start();

        Assert.Contains(node.Log, static effect => effect is QuorumEffect.Exit { Reason: ExitReason.StoreFailed });
    }

    private static void Write(QuorumRig rig, int ticket)
    {
        rig.Leader.Step(new QuorumInput.Proposed(ticket, QuorumRig.Put("k", $"{ticket}")));
        rig.Settle();
    }
}
