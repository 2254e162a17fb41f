using MgrPlatform.Consensus.Members;
using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Store;
using MgrPlatform.Simulation.Disk;

namespace MgrPlatform.Consensus.Tests;

/// <summary>
/// Of two members, one holds everything that was ever acknowledged: the other may begin with an empty store. In any other map it may not,
/// because a majority need not include the member that is asked.
/// </summary>
public sealed class WitnessTests
{
    [Fact]
    public void A_second_member_joins_when_it_starts_after_being_added_to_the_monmap()
    {
        var rig = new QuorumRig(1, outsiders: 1);
        rig["a"].Start();
        Write(rig, "k", "1");
        ChangeMap(rig, 1, "a", "b");
        rig.Advance(TimeSpan.FromSeconds(5));
        Assert.Equal(QuorumRole.Probing, rig["a"].Machine.Role);

        rig["b"].Start();
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(5));

        Assert.Equal([0, 1], rig.Leader.Machine.Quorum);
        Assert.Equal("1"u8.ToArray(), rig["b"].Store.Get("kv", "k"));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public void Either_of_two_members_recovers_from_losing_its_store(string lost)
    {
        var rig = QuorumRig.WithQuorum(2);
        Write(rig, "k", "1");
        rig.Kill(rig[lost]);
        rig[lost].Wipe();
        rig[lost].Start();
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(5));

        Assert.Equal([0, 1], rig.Leader.Machine.Quorum);
        Assert.Equal("1"u8.ToArray(), rig[lost].Store.Get("kv", "k"));
    }

    [Fact]
    public void An_acknowledged_value_that_the_peon_only_accepted_survives_losing_the_leader_store()
    {
        var rig = QuorumRig.WithQuorum(2);
        Write(rig, "j", "0");
        rig["a"].Forget();
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "1")));
        rig.Cuts.Add(("a", "b")); // Its BEGIN is under way; what follows does not arrive.
        rig.Settle();
        Assert.Contains(rig["a"].Log, static effect => effect is QuorumEffect.ProposalFinished { Outcome: ProposalOutcome.Committed });
        Assert.Null(rig["b"].Store.Get("kv", "k"));

        rig.Kill(rig["a"]);
        rig.Cuts.Clear();
        rig["a"].Wipe();
        rig["a"].Start();
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(5));

        Assert.Equal([0, 1], rig.Leader.Machine.Quorum);
        Assert.All(rig.Nodes, static node => Assert.Equal("1"u8.ToArray(), node.Store.Get("kv", "k")));
    }

    /// <summary>Else the copy would wait for ever for what only the two together can commit again.</summary>
    [Fact]
    public void A_sync_provider_still_has_the_versions_it_advertised_after_a_crash()
    {
        var rig = QuorumRig.WithQuorum(2);
        Write(rig, "j", "0");
        Write(rig, "k", "1");
        rig.Kill(rig["a"]);
        rig["a"].Wipe();
        rig["a"].HoldsDisk = true;
        rig["a"].Start();
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(2));
        Assert.Equal(QuorumRole.Synchronizing, rig["a"].Machine.Role);
        Assert.NotNull(rig["a"].Store.Get(StoreKeys.MonSync, StoreKeys.InSync));

        rig["b"].Crash(kept: 0);
        rig["a"].Step(new QuorumInput.ConnectionReset(rig["b"].Address));
        rig["a"].HoldsDisk = false;
        rig["b"].Start();
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(15));

        Assert.Equal([0, 1], rig.Leader.Machine.Quorum);
        Assert.Equal("1"u8.ToArray(), rig["a"].Store.Get("kv", "k"));
    }

    /// <summary>A third member may have been taken in with the one that is lost, and both gone on without us.</summary>
    [Fact]
    public void A_member_that_accepted_a_larger_monmap_forms_no_quorum_with_a_wiped_peer()
    {
        var rig = new QuorumRig(2, outsiders: 1);
        rig["a"].Start();
        rig["b"].Start();
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(3));
        rig.Leader.Step(new QuorumInput.Proposed(1, MapOf(1, "a", "b", "c").Value));
        rig.Cuts.Add(("a", "b"));
        rig.Settle();
        rig.Kill(rig["a"]);
        rig.Cuts.Clear();
        rig["a"].Wipe();
        rig["a"].Start();
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(10));

        Assert.DoesNotContain(rig.Nodes, static node => node.IsUp && node.Machine.IsInQuorum);
    }

    [Fact]
    public void A_member_with_a_newer_monmap_but_missing_commits_forms_no_quorum_with_a_wiped_peer()
    {
        var rig = QuorumRig.WithQuorum(3);
        Write(rig, "k", "1");
        rig.Kill(rig["b"]);
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(3));
        Write(rig, "k", "2");
        ChangeMap(rig, 1, "a", "b");

        // It learns the new map from who is left out of it, and nothing else.
        rig.Kill(rig["a"]);
        rig["a"].Wipe();
        rig["b"].Start();
        rig["b"].Step(new QuorumInput.Received(rig["c"].Address, new ProbeMessage
        {
            Operation = ProbeOperation.Reply,
            Fsid = QuorumRig.Fsid,
            Name = "c",
            Map = MapOf(1, "a", "b").Map,
            HasEverJoined = true,
            PaxosFirst = 1,
            PaxosLast = 3,
        }));
        rig.Kill(rig["c"]);
        rig["a"].Start();
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal(2, rig["b"].Machine.Map.Members.Count);
        Assert.DoesNotContain(rig.Nodes, static node => node.IsUp && node.Machine.IsInQuorum);
    }

    private static void Write(QuorumRig rig, string key, string value)
    {
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(2));
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put(key, value)));
        rig.Settle();
        Assert.Equal(value, System.Text.Encoding.UTF8.GetString(rig.Leader.Store.Get("kv", key)!));
    }

    private static void ChangeMap(QuorumRig rig, uint epoch, params string[] names)
    {
        var (map, value) = MapOf(epoch, names);
        rig.Leader.Step(new QuorumInput.Proposed(2, value));
        rig.Settle();
        foreach (var node in rig.Nodes.Where(static node => node.IsUp))
        {
            node.Step(new QuorumInput.MapChanged(map));
        }

        rig.Settle();
    }

    private static (QuorumMap Map, StoreTransaction Value) MapOf(uint epoch, params string[] names)
    {
        var map = VirtualCodec.Map(epoch, names.Select(static name => new QuorumMember(name, "v2:" + name)));
        return (map, new StoreTransactionBuilder()
            .Put(StoreKeys.MonMap, $"{epoch}", map.Encoded)
            .Put(StoreKeys.MonMap, StoreKeys.LastCommitted, new VirtualCodec().EncodeNumber(epoch))
            .Build());
    }
}
