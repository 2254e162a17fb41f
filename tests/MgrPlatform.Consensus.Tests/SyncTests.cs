using MgrPlatform.Consensus.Messages;
using MgrPlatform.Consensus.Store;

namespace MgrPlatform.Consensus.Tests;

public sealed class SyncTests
{
    [Theory]
    [InlineData(5, false, false)]
    [InlineData(15, false, true)]
    [InlineData(200, true, false)]
    public void A_returning_member_picks_the_sync_mode_by_how_far_it_is_behind(int commits, bool isFull, bool isRecent)
    {
        var rig = Away(commits);
        rig["c"].Forget();
        rig["c"].Start();
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(3));

        Assert.Equal(isFull, rig["c"].Sent<SyncMessage>().Any(static message => message.Operation == SyncOperation.GetCookieFull));
        Assert.Equal(isRecent, rig["c"].Sent<SyncMessage>().Any(static message => message.Operation == SyncOperation.GetCookieRecent));
        AssertWhole(rig);
    }

    [Fact]
    public void A_member_that_voted_and_missed_every_commit_syncs_from_the_first_version()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Kill(rig["c"]);
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(3));
        for (var ticket = 1; ticket <= 20; ticket++)
        {
            rig.Leader.Step(new QuorumInput.Proposed(ticket, QuorumRig.Put("k", $"{ticket}")));
            rig.Settle();
        }

        rig["c"].Start();
        Assert.Equal(0UL, rig["c"].Machine.LastCommitted);
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(3));
        AssertWhole(rig);
    }

    [Fact]
    public void A_refused_sync_is_retried_with_a_backoff_until_it_succeeds()
    {
        var rig = Away(5);
        var wiped = rig["c"];
        rig.Alter = static (_, message) => RefuseSync(message);
        wiped.Wipe();
        wiped.Forget();
        wiped.Start();
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(7, wiped.Sent<SyncMessage>().Count()); // After 0, 10, 30, 70, 150, 310 and 630 ms.

        wiped.Forget();
        rig.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(10, wiped.Sent<SyncMessage>().Count());

        rig.Alter = static (_, message) => message;
        rig.Advance(TimeSpan.FromSeconds(3));
        AssertWhole(rig);
    }

    [Fact]
    public void An_empty_member_syncs_from_the_leader_if_a_peon_always_replies_first_and_refuses()
    {
        var rig = Away(5);
        var (leader, peon, wiped) = (rig["a"], rig["b"], rig["c"]);
        rig.Alter = (sender, message) =>
        {
            if (sender == leader && message is ProbeMessage { Operation: ProbeOperation.Reply } reply)
            {
                rig.Enqueue(peon, wiped.Address, reply with { Name = peon.Name });
            }

            return sender == peon ? RefuseSync(message) : message;
        };

        wiped.Wipe();
        wiped.Start();
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(3));

        AssertWhole(rig);
    }

    [Fact]
    public void An_empty_member_asks_a_peon_again_if_the_leader_does_not_reply()
    {
        var rig = Away(5);
        var wiped = rig["c"];
        var committed = rig.Leader.Machine.LastCommitted;
        rig.Cuts.Add(("a", "c"));
        rig.Alter = static (_, message) => RefuseSync(message);
        wiped.Wipe();
        wiped.Start();
        rig.Settle();
        Assert.Equal(0UL, wiped.Machine.LastCommitted);

        rig.Alter = static (_, message) => message;
        rig.Advance(2 * rig.Options.ProbeTimeout);

        Assert.Equal(committed, wiped.Machine.LastCommitted);
    }

    [Fact]
    public void Commits_during_a_sync_are_not_missed()
    {
        var rig = Away(200);
        var copier = rig["c"];
        copier.HoldsDisk = true;
        copier.Start();
        rig.Settle();
        Assert.Equal(QuorumRole.Synchronizing, copier.Machine.Role);
        for (var ticket = 1000; ticket < 1030 && copier.Machine.Role == QuorumRole.Synchronizing; ticket++)
        {
            rig.Leader.Step(new QuorumInput.Proposed(ticket, QuorumRig.Put($"k{ticket % 40}", $"{ticket}")));
            rig.Settle();
            copier.FinishWrites();
            rig.Settle();
        }

        copier.HoldsDisk = false;
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(3));
        AssertWhole(rig);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_interrupted_sync_continues_from_a_member_that_is_behind_the_first_provider(bool restarts)
    {
        var rig = Away(200);
        rig.Advance(TimeSpan.FromMilliseconds(20));
        rig["a"].Crash(kept: 0); // It has accepted the last value, but loses the lazy write that commits it.
        var copier = rig["c"];
        copier.HoldsDisk = true;
        copier.Start();
        rig.Settle();
        copier.FinishWrites();
        Assert.NotNull(copier.Store.Get(StoreKeys.MonSync, StoreKeys.InSync));
        var committed = rig["b"].Machine.LastCommitted;
        var hash = rig["b"].Store.Hash;

        rig.Kill(rig["b"]);
        copier.HoldsDisk = false;
        if (restarts)
        {
            copier.Crash();
            copier.Start();
        }

        rig["a"].Start();
        Assert.Equal(committed - 1, rig["a"].Machine.LastCommitted);
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal([0, 2], rig.Leader.Machine.Quorum);
        Assert.Equal((committed, hash), (copier.Machine.LastCommitted, copier.Store.Hash));
    }

    [Fact]
    public void The_sync_floor_covers_the_value_that_the_member_may_have_accepted()
    {
        var rig = Away(200);
        var copier = rig["c"];
        copier.HoldsDisk = true;
        copier.Start();
        var committed = copier.Machine.LastCommitted;
        rig.Settle();
        copier.FinishWrites();

        Assert.True(rig.Codec.TryDecodeNumber(copier.Store.Get(StoreKeys.MonSync, StoreKeys.LastCommittedFloor)!, out var floor));
        Assert.Equal(committed + 1, floor);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(5)]
    public void A_sync_restarts_after_a_crash_with_the_backed_up_monmap(int writes)
    {
        var rig = Away(200);
        var copier = rig["c"];
        copier.HoldsDisk = true;
        copier.Start();
        rig.Settle();
        for (var write = 0; write < writes; write++)
        {
            copier.FinishWrites();
            rig.Settle();
        }

        Assert.NotNull(copier.Store.Get(StoreKeys.MonSync, StoreKeys.InSync));
        copier.Crash();
        copier.HoldsDisk = false;
        copier.Store.Write(0, new StoreTransactionBuilder().Erase(StoreKeys.Mkfs, StoreKeys.MonMap).Build());
        copier.Start();
        Assert.Equal(3, copier.Machine.Map.Members.Count);
        Assert.Equal(0UL, copier.Machine.LastCommitted);
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(3));

        Assert.Null(copier.Store.Get(StoreKeys.MonSync, StoreKeys.InSync));
        AssertWhole(rig);
    }

    [Fact]
    public void A_promise_outlives_the_clearing_of_the_store()
    {
        var rig = Away(200);
        var copier = rig["c"];
        copier.HoldsDisk = true;
        copier.Start();
        var promised = copier.Machine.AcceptedPn;
        Assert.True(promised > 0);
        rig.Settle();
        copier.FinishWrites();

        Assert.Equal(promised, copier.Machine.AcceptedPn);
        Assert.True(rig.Codec.TryDecodeNumber(copier.Store.Get(StoreKeys.Paxos, StoreKeys.AcceptedPn)!, out var stored));
        Assert.Equal(promised, stored);
    }

    [Fact]
    public void A_member_removed_from_the_monmap_leaves_when_the_others_know_it()
    {
        var rig = QuorumRig.WithQuorum(3);
        var map = Simulation.Disk.VirtualCodec.Map(1, rig.Map.Members.Where(static member => member.Name != "c"));
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "1")));
        rig.Settle();
        rig["c"].Step(new QuorumInput.MapChanged(map));
        rig.Settle();

        // The others learn the map from it: they had not heard of it.
        Assert.All((string[])["a", "b"], name => Assert.Equal(1U, rig[name].Machine.Map.Epoch));
        rig.Advance(TimeSpan.FromSeconds(3));
        Assert.False(rig["c"].IsUp);
        Assert.Contains(rig["c"].Log, static effect => effect is QuorumEffect.Exit { Reason: ExitReason.Removed });
        Assert.Equal([0, 1], rig.Leader.Machine.Quorum);
    }

    [Fact]
    public void A_new_member_syncs_before_it_asks_to_join_the_monmap()
    {
        var rig = new QuorumRig(3, outsiders: 1);
        foreach (var node in rig.Nodes.Take(3))
        {
            node.Start();
        }

        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(2));
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "1")));
        rig.Settle();
        rig["d"].Start();
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal(1UL, rig["d"].Machine.LastCommitted);
        Assert.NotEmpty(rig["d"].Sent<JoinMessage>());
    }

    /// <summary>A restarted provider issues the same cookies again, so another member may still hold this one.</summary>
    [Fact]
    public void A_request_with_the_cookie_of_another_member_does_not_end_its_session()
    {
        var provider = Away(5).Leader;
        var first = Request(provider, "v2:x", SyncOperation.GetCookieFull).Cookie;
        var second = Request(provider, "v2:y", SyncOperation.GetCookieFull).Cookie;

        Assert.Equal(SyncOperation.NoCookie, Request(provider, "v2:y", SyncOperation.GetChunk, first).Operation);

        Assert.NotEmpty(Request(provider, "v2:x", SyncOperation.GetChunk, first).Chunk);
        Assert.NotEmpty(Request(provider, "v2:y", SyncOperation.GetChunk, second).Chunk);
    }

    [Fact]
    public void A_provider_that_clears_its_own_store_stops_providing()
    {
        var rig = QuorumRig.WithQuorum(3);
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "1")));
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(3));
        var provider = rig["c"];
        var cookie = Request(provider, "v2:x", SyncOperation.GetCookieFull).Cookie;
        Assert.NotEqual(0UL, cookie);

        // Its own sync stalls, because it ignores a chunk with the wrong cookie.
        rig.Alter = static (_, message) => message is SyncMessage { Chunk.Length: > 0 } chunk ? chunk with { Cookie = 0 } : message;
        provider.Step(new QuorumInput.SyncForced());
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(5));
        Assert.NotNull(provider.Store.Get(StoreKeys.MonSync, StoreKeys.InSync));

        Assert.Equal(SyncOperation.NoCookie, Request(provider, "v2:x", SyncOperation.GetChunk, cookie).Operation);
    }

    [Fact]
    public void A_member_whose_synced_store_is_inconsistent_stops()
    {
        var rig = Away(200);
        rig.Alter = (_, message) => message is SyncMessage { Chunk.Length: > 0 } sync && rig.Codec.TryDecode(sync.Chunk, out var chunk)
            ? sync with { Chunk = rig.Codec.Encode(WithoutFirstCommitted(chunk)) }
            : message;
        rig["c"].Start();
        var machine = rig["c"].Machine;

        rig.Settle();

        Assert.Contains(rig["c"].Log, static effect => effect is QuorumEffect.Exit { Reason: ExitReason.StoreFailed });
        Assert.Equal(QuorumRole.Stopped, machine.Role);
    }

    private static StoreTransaction WithoutFirstCommitted(StoreTransaction chunk) =>
        new([.. chunk.Operations.Where(static operation => operation.Key != StoreKeys.FirstCommitted)]);

    private static SyncMessage Request(RigNode provider, string from, SyncOperation operation, ulong cookie = 0)
    {
        provider.Step(new QuorumInput.Received(from, new SyncMessage { Operation = operation, Cookie = cookie }));
        return provider.Sent<SyncMessage>().Last();
    }

    private static QuorumRig Away(int commits)
    {
        var rig = QuorumRig.WithQuorum(3, static options => options with
        {
            PaxosMin = 20,
            PaxosTrimMin = 10,
            PaxosTrimMax = 50,
            SyncMaxPayloadKeys = 8,
        });
        rig.Leader.Step(new QuorumInput.Proposed(1, QuorumRig.Put("k", "1")));
        rig.Settle();
        rig.Kill(rig["c"]);
        rig.Settle();
        rig.Advance(TimeSpan.FromSeconds(3));
        for (var ticket = 2; ticket < commits + 2; ticket++)
        {
            rig.Leader.Step(new QuorumInput.Proposed(ticket, QuorumRig.Put($"k{ticket % 40}", $"{ticket}")));
            rig.Settle();
        }

        return rig;
    }

    private static QuorumMessage RefuseSync(QuorumMessage message) =>
        message is SyncMessage { Operation: SyncOperation.Cookie } ? new SyncMessage { Operation = SyncOperation.NoCookie } : message;

    private static void AssertWhole(QuorumRig rig)
    {
        Assert.Equal([0, 1, 2], rig.Leader.Machine.Quorum);
        Assert.All(rig.Nodes, node =>
        {
            Assert.Equal(rig.Leader.Machine.LastCommitted, node.Machine.LastCommitted);
            Assert.Equal(rig.Leader.Store.Hash, node.Store.Hash);
        });
    }
}
