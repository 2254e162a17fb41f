using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Timing;

namespace MgrPlatform.Consensus.Tests;

public sealed class SlowHardwareTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    [Fact]
    public void One_slow_sync_does_not_lengthen_the_lease()
    {
        var rig = WithSlowSyncs(1);

        Assert.All(rig.Nodes, node => Assert.InRange(node.Machine.LeaseEnd - rig.Now, TimeSpan.Zero, Second));
    }

    [Fact]
    public void Echoes_that_one_network_stall_delayed_are_not_taken_for_a_slow_link()
    {
        var rig = WithSlowSyncs(0);
        rig.Alter = static (_, message) => message is PingMessage ping ? ping with { Kind = PingKind.Alive } : message;
        rig.Advance(4 * Second);
        foreach (var age in (int[])[3, 2, 1])
        {
            rig["a"].Step(new QuorumInput.Received(rig["b"].Address, new PingMessage(rig.Now - (age * Second), PingKind.EchoReply)));
        }

        rig.Advance(Second);

        Assert.DoesNotContain(rig["a"].Sent<PingMessage>(), static ping => ping.Kind == PingKind.Latency);
    }

    [Fact]
    public void The_lease_is_long_only_while_a_disk_is_slow()
    {
        var rig = WithSlowSyncs(2);
        Assert.All(rig.Nodes, node => Assert.InRange(node.Machine.LeaseEnd - rig.Now, 3 * Second, 8 * Second));
        Assert.Equal(rig.Codec.EncodeNumber(12_000), rig["b"].Store.Get("monitor", "max_lease_ms"));

        for (var sync = 0; sync < 5; sync++)
        {
            rig["a"].Step(new QuorumInput.Stored(0));
        }

        rig.Advance(10 * Second);
        Assert.All(rig.Nodes, node => Assert.InRange(node.Machine.LeaseEnd - rig.Now, TimeSpan.Zero, Second));
        Assert.All(rig.Nodes, static node => Assert.Null(node.Store.Get("monitor", "max_lease_ms")));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_new_quorum_recovers_only_after_a_long_lease_has_expired(bool losesPower)
    {
        var rig = WithSlowSyncs(2);
        var leaseEnd = rig["a"].Machine.LeaseEnd;
        rig.Kill(rig["a"]);
        foreach (var node in rig.Nodes.Where(node => losesPower && node.IsUp))
        {
            node.Crash(kept: 0);
            node.Start();
        }

        rig.Advance(leaseEnd - rig.Now);
        var epoch = rig.Leader.Machine.Epoch;
        Assert.False(rig.Leader.Machine.IsRecovered);

        rig.Advance(losesPower ? 10 * Second : Second);
        Assert.True(rig.Leader.Machine.IsWriteable(rig.Now));
        Assert.Equal(epoch, rig.Leader.Machine.Epoch);
    }

    [Fact]
    public void The_shortest_promise_of_a_peon_limits_every_lease()
    {
        var rig = WithSlowSyncs(0);
        rig.Alter = static (from, message) => from.Name == "c" && message is PaxosMessage paxos
            ? paxos with { LeaseLength = TimeSpan.Zero }
            : message;

        SlowDown(rig, 2);

        Assert.All(rig.Nodes, node => Assert.InRange(node.Machine.LeaseEnd - rig.Now, TimeSpan.Zero, Second));
    }

    [Fact]
    public void Failed_elections_are_retried_less_often()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig["c"].HoldsDisk = true;
        rig.Kill(rig["a"]);
        rig.Settle();

        rig.Advance(3.5 * Second);
        var epoch = rig["b"].Machine.Epoch;
        rig.Advance(20 * Second);

        Assert.InRange((rig["b"].Machine.Epoch - epoch) / 2, 4u, 9u);
        rig["c"].HoldsDisk = false;
        rig.Advance(5 * Second);
        Assert.Equal([1, 2], rig.Leader.Machine.Quorum);
    }

    [Theory]
    [InlineData(0, 12)]
    [InlineData(12, 12)]
    [InlineData(13, 1)]
    public void The_time_after_which_a_sync_counts_as_hung_follows_the_previous_sync(int previous, int timeout) =>
        Assert.Equal(timeout * Second, SyncPings.Timeout(previous * Second));

    private static QuorumRig WithSlowSyncs(int count)
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "1")));
        rig.Settle();
        SlowDown(rig, count);
        return rig;
    }

    private static void SlowDown(QuorumRig rig, int syncs)
    {
        for (var sync = 0; sync < syncs; sync++)
        {
            rig["a"].Step(new QuorumInput.Stored(0, 2 * Second));
        }

        rig.Advance(2 * Second);
    }
}
