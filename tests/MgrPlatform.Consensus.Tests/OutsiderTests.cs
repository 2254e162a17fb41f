using MgrPlatform.Consensus.Messages;

namespace MgrPlatform.Consensus.Tests;

/// <summary>The tests send in the name of mon.b, which follows none of the rules that a monitor of this release follows.</summary>
public sealed class OutsiderTests
{
    private readonly QuorumRig _rig = QuorumRig.WithQuorum(3);

    public OutsiderTests()
    {
        _rig.Kill(_rig["b"]);
        _rig.Settle();
    }

    [Theory]
    [InlineData(-1)]
    [InlineData(101)]
    public void Proposals_to_a_peon_cause_no_election(int epochsAhead) =>
        Assert.Equal(0, CountElections("c", minutes: 1, () => Election(ElectionOperation.Propose, epochsAhead)));

    [Fact]
    public void Paxos_messages_of_a_later_epoch_cause_no_election() =>
        Assert.Equal(0, CountElections("a", minutes: 1, static () => new PaxosMessage { Epoch = 100, Operation = PaxosOperation.Collect }));

    [Theory]
    [InlineData(ElectionOperation.Propose, -1)]
    [InlineData(ElectionOperation.Propose, 1)]
    [InlineData(ElectionOperation.Ack, -1)]
    public void An_outsider_that_never_joins_soon_causes_at_most_one_election_a_minute(ElectionOperation operation, int epochsAhead)
    {
        Assert.InRange(CountElections("a", minutes: 2, () => Election(operation, epochsAhead)), 1, 8);
        Assert.InRange(CountElections("a", minutes: 3, () => Election(operation, epochsAhead)), 0, 3);

        // A restart may have fixed it, so it does not have to wait for the rest of the minute.
        _rig.Kill(_rig["b"]);
        _rig["b"].Start();
        _rig.Advance(TimeSpan.FromSeconds(6));
        Assert.Equal([0, 1, 2], _rig.Leader.Machine.Quorum);
    }

    [Theory]
    [InlineData(1, 2)]
    [InlineData(31, 3)]
    public void Only_the_third_short_membership_in_a_row_delays_the_return(int seconds, int quorumSize)
    {
        for (var restart = 0; restart < 2; restart++)
        {
            Assert.Equal(3, QuorumSizeAfterStart());
            _rig.Advance(TimeSpan.FromSeconds(seconds));
            _rig.Kill(_rig["b"]);
            _rig.Settle();
        }

        Assert.Equal(quorumSize, QuorumSizeAfterStart());

        // The delay never costs the quorum.
        _rig.Kill(_rig["c"]);
        _rig.Settle();
        Assert.Equal([0, 1], _rig.Leader.Machine.Quorum);
    }

    private int QuorumSizeAfterStart()
    {
        _rig["b"].Start();
        _rig.Settle();
        return _rig.Leader.Machine.Quorum.Count;
    }

    private ElectionMessage Election(ElectionOperation operation, int epochsAhead)
    {
        var lastQuorum = _rig["a"].Machine.Epoch & ~1U;
        return new ElectionMessage { Operation = operation, Fsid = QuorumRig.Fsid, Epoch = (uint)(lastQuorum + epochsAhead) };
    }

    private int CountElections(string receiver, int minutes, Func<QuorumMessage> message)
    {
        _rig["a"].Forget();
        var end = _rig.Now + TimeSpan.FromMinutes(minutes);
        while (_rig.Now < end)
        {
            _rig[receiver].Step(new QuorumInput.Received(_rig["b"].Address, message()));
            _rig.Settle();
            _rig.Advance(_rig.Options.PingInterval);
        }

        Assert.Equal([0, 2], _rig.Leader.Machine.Quorum);
        return _rig["a"].Log.OfType<QuorumEffect.RoleChanged>().Count(static change => change.Role == QuorumRole.Leader);
    }
}
