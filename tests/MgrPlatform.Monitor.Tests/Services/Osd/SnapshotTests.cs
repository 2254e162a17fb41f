using System.Buffers.Binary;
using MgrPlatform.Monitor.Configuration;
using MgrPlatform.Monitor.Services.Osd;
using MgrPlatform.Monitor.Sessions;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Messages.Mon;
using MgrPlatform.Wire.Messages.Osd;

namespace MgrPlatform.Monitor.Tests.Services.Osd;

/// <summary>Snapshots through librados: OSDs and clients abort at a map that removes one twice, or purges what is not there.</summary>
public sealed class SnapshotTests
{
    private const uint CreatePool = 1;
    private const uint DeletePool = 2;
    private const uint CreateSnap = 0x11;
    private const uint DeleteSnap = 0x12;
    private const uint CreateSelfManaged = 0x21;
    private const uint DeleteSelfManaged = 0x22;

    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(5);

    private readonly OsdCluster _cluster = new(1, new OsdMapOptions { AllowPoolDelete = true });
    private readonly MonitorSession _client;

    public SnapshotTests()
    {
        _client = _cluster.Leader.Connect("client.admin", "v2:127.0.0.1:9000/3");
        _cluster.Leader.Command("osd pool create", ("pool", "p"), ("pg_num", 1));
    }

    private OsdMap Map => _cluster.Map;

    [Fact]
    public void Removing_a_self_managed_snapshot_again_changes_nothing_before_or_after_its_purge()
    {
        var snap = Make();
        Assert.Equal(0, Ask(DeleteSelfManaged, snap));
        Assert.Equal([new SnapInterval(snap, 1)], Map.Client.NewRemovedSnaps[1]);

        AssertNothingChanges(snap);
        Purge(new SnapInterval(snap, 1));
        Assert.Empty(Map.Daemons.RemovedSnapsQueue);
        AssertNothingChanges(snap);
    }

    [Fact]
    public void Two_removals_of_a_snapshot_in_one_epoch_remove_it_once()
    {
        var snap = Make();
        var removal = Operation(DeleteSelfManaged, snap);

        _cluster.Leader.Send(_client, commit: false, removal);
        _cluster.Leader.Send(_client, commit: false, removal);
        _cluster.Leader.Commit();

        Assert.Equal([new SnapInterval(snap, 1)], Map.Client.NewRemovedSnaps[1]);
    }

    [Fact]
    public void Removing_a_snapshot_that_was_never_created_is_refused()
    {
        Assert.Equal(-95, Ask(DeleteSelfManaged, 999));
        var snap = Make();
        Assert.Equal(-2, Ask(DeleteSelfManaged, 999));
        Assert.Equal(-2, Ask(DeleteSelfManaged, 0));
        Assert.Equal(-2, Ask(DeleteSelfManaged, snap + 1));
        Assert.Equal(-2, Ask(DeleteSelfManaged, ulong.MaxValue));
        Assert.Empty(Map.Daemons.RemovedSnapsQueue);
    }

    [Fact]
    public void Only_removed_snapshots_are_purged_when_the_manager_reports_them()
    {
        ulong[] snaps = [Make(), Make(), Make()];
        Ask(DeleteSelfManaged, snaps[0]);
        Ask(DeleteSelfManaged, snaps[1]);

        Purge(new SnapInterval(snaps[1], 50));
        Assert.Equal([new SnapInterval(snaps[0], 1)], Map.Daemons.RemovedSnapsQueue[1]);
        Assert.Equal([new SnapInterval(snaps[1], 1)], Map.Client.NewPurgedSnaps[1]);

        var epoch = Map.Epoch;
        _cluster.Leader.Pass(Tick); // The manager still says the same.
        Assert.Equal(epoch, Map.Epoch);
    }

    [Fact]
    public void One_epoch_purges_at_most_100_snapshot_intervals()
    {
        var snaps = Enumerable.Range(0, 300).Select(_ => Make()).ToList();
        foreach (var snap in snaps.Where(static snap => snap % 2 == 0))
        {
            Ask(DeleteSelfManaged, snap);
        }

        Purge(new SnapInterval(0, ulong.MaxValue));
        Assert.Equal(100, Map.Client.NewPurgedSnaps[1].Length);
        _cluster.Leader.Pass(Tick);
        Assert.Equal(50, Map.Client.NewPurgedSnaps[1].Length);
        Assert.Empty(Map.Daemons.RemovedSnapsQueue);
        Assert.All(snaps.Where(static snap => snap % 2 == 0), AssertNothingChanges);
    }

    [Fact]
    public void A_returning_OSD_gets_the_purged_snapshots_and_their_last_epoch()
    {
        var osd = _cluster.SessionOf(0);
        ulong[] snaps = [Make(), Make()];
        var epochs = new List<uint>();
        foreach (var snap in snaps)
        {
            Ask(DeleteSelfManaged, snap);
            Purge(new SnapInterval(snap, 1));
            epochs.Add(Map.Epoch);
        }

        var all = Reply(1, Map.Epoch + 1);
        Assert.Equal((1u, Map.Epoch), (all.First, all.Last));
        Assert.Equal(epochs, all.PurgedSnaps.Keys);
        Assert.Equal(new SnapInterval(snaps[1], 1), Assert.Single(all.PurgedSnaps[epochs[1]][1]));
        Assert.Equal([epochs[1]], Reply(epochs[0] + 1, Map.Epoch + 1).PurgedSnaps.Keys);
        Assert.Empty(Reply(epochs[1] + 1, epochs[1] + 1).PurgedSnaps);

        // A client whose map is newer than the monitor's is not sent back to an older epoch.
        Assert.Equal(Map.Epoch + 8, Reply(Map.Epoch + 9, Map.Epoch + 10).Last);

        MMonGetPurgedSnapsReply Reply(uint first, uint last) => Assert.IsType<MMonGetPurgedSnapsReply>(
            Assert.Single(_cluster.Leader.Send(osd, new MMonGetPurgedSnaps(0, first, last))));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("c")]
    public void An_OSD_that_is_not_up_yet_gets_purged_snapshots_from_any_monitor(string monitor)
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Until(() => cluster.Monitors[monitor].Context.IsReadable);
        var osd = cluster.Connect(monitor, "osd.0", "allow profile osd");

        osd.Send(new MMonGetPurgedSnaps(0, 1, 2));
        cluster.Settle();

        Assert.Equal(1u, Assert.Single(osd.All<MMonGetPurgedSnapsReply>()).Last);
    }

    [Theory]
    [InlineData("a", "allow profile mds", 1)]
    [InlineData("c", "allow profile mds", 1)]
    [InlineData("c", "allow r", 0)]
    public void The_mds_profile_allows_removing_snapshots(string monitor, string caps, int replies)
    {
        var cluster = new TestQuorum(3).Start();
        cluster.Connect("a").Run("osd pool create", "pool", "p");
        var server = cluster.Connect(monitor, "mds.m", caps);

        server.Send(new MRemoveSnaps(0, new SortedDictionary<int, ulong[]> { [1] = [2] }));
        cluster.Pass(TimeSpan.FromSeconds(2));

        Assert.Equal(replies, server.All<MRemoveSnaps>().Count);
        Assert.Equal(replies, cluster.Leader.Service<OsdMapService>().Map.Daemons.RemovedSnapsQueue.Count);
    }

    [Fact]
    public void A_removed_pool_leaves_nothing_of_its_snapshots()
    {
        var (first, second) = (Make(), Make());
        Ask(DeleteSelfManaged, first);
        Purge(new SnapInterval(first, 1));
        Ask(DeleteSelfManaged, second);

        Assert.Equal(0, Ask(DeletePool));
        _cluster.Leader.Pass(Tick);

        Assert.Empty(Map.Daemons.RemovedSnapsQueue);
        Assert.DoesNotContain(
            _cluster.Leader.Store.Read("osdmap"), static entry => entry.Key.StartsWith("purged_snap_", StringComparison.Ordinal));
    }

    [Fact]
    public void A_pool_that_ever_had_pool_snapshots_refuses_self_managed_ones()
    {
        Assert.Equal(0, Ask(CreateSnap, name: "a"));
        Assert.Equal(0, Ask(CreateSnap, name: "a"));
        Assert.Equal(-22, Ask(CreateSelfManaged));
        Assert.Equal(0, Ask(DeleteSnap, name: "a"));
        Assert.Equal(0, Ask(DeleteSnap, name: "a"));

        Assert.Equal(-22, Ask(CreateSelfManaged));
        Assert.Equal(-22, Ask(DeleteSelfManaged, 1));
    }

    [Fact]
    public void A_pool_with_self_managed_snapshots_refuses_pool_snapshots()
    {
        var snap = Make();
        Ask(DeleteSelfManaged, snap);

        Assert.Equal(-22, Ask(CreateSnap, name: "a"));
        Assert.Equal(-22, Ask(DeleteSnap, name: "a"));
        Assert.Equal(-22, _cluster.Leader.Command("osd pool mksnap", ("pool", "p"), ("snap", "a")).Code);
    }

    [Fact]
    public void A_CephFS_pool_refuses_pool_snapshots_and_librados_snapshots()
    {
        _cluster.Service.FilesystemUses = static pool => pool == 1;

        Assert.Equal(-95, Ask(CreateSnap, name: "a"));
        Assert.Equal(-95, Ask(CreateSelfManaged));
        var refused = _cluster.Leader.Command("osd pool mksnap", ("pool", "p"), ("snap", "a"));
        Assert.Equal(-95, refused.Code);
        Assert.Contains(".snap/", refused.Status, StringComparison.Ordinal);
        Assert.Equal(0ul, Map.Client.Pools[1].SnapSequence);
    }

    [Theory]
    [InlineData(PoolFlags.PoolSnaps | PoolFlags.SelfManagedSnaps, false)] // "osd pool mksnap", "rmsnap", "rbd snap create"
    [InlineData(PoolFlags.PoolSnaps, true)] // The first two on a file system's pool
    [InlineData(PoolFlags.None, false)] // Removing what was never made
    public void Pools_that_an_earlier_release_left_in_the_wrong_snapshot_mode_become_self_managed(PoolFlags flags, bool isOfFilesystem)
    {
        _cluster.Service.FilesystemUses = _ => isOfFilesystem;
        Store(pool => pool with { Flags = pool.Flags | flags, SnapSequence = 3 });

        _cluster.Leader.Pass(Tick);

        Assert.Equal(PoolFlags.SelfManagedSnaps, Map.Client.Pools[1].Flags & (PoolFlags.PoolSnaps | PoolFlags.SelfManagedSnaps));
        var epoch = Map.Epoch;
        _cluster.Leader.Pass(Tick);
        Assert.Equal(epoch, Map.Epoch);
    }

    [Fact]
    public void A_snapshot_id_that_an_earlier_release_removed_before_its_creation_is_skipped()
    {
        Store(static pool => pool with { Flags = pool.Flags | PoolFlags.SelfManagedSnaps, SnapSequence = 3 }, new SnapInterval(5, 2));

        Assert.Equal(7ul, Make());
    }

    [Fact]
    public void Snapshot_removals_from_an_MDS_are_acknowledged_and_applied_once()
    {
        var server = _cluster.Leader.Connect("mds.a", "v2:127.0.0.1:9100/1");
        var removal = new MRemoveSnaps(0, new SortedDictionary<int, ulong[]> { [1] = [4, 6], [99] = [2] });

        var reply = Assert.IsType<MRemoveSnaps>(Assert.Single(_cluster.Leader.Send(server, removal)));
        Assert.Equal([4ul, 6ul], reply.Snaps[1]);
        Assert.Equal([new SnapInterval(4, 1), new SnapInterval(6, 1)], Map.Client.NewRemovedSnaps[1]);
        Assert.Equal(6ul, Map.Client.Pools[1].SnapSequence);
        Assert.Equal(PoolFlags.SelfManagedSnaps, Map.Client.Pools[1].Flags & PoolFlags.SelfManagedSnaps);

        var epoch = Map.Epoch;
        Assert.IsType<MRemoveSnaps>(Assert.Single(_cluster.Leader.Send(server, removal)));
        Purge(new SnapInterval(4, 1));
        Assert.IsType<MRemoveSnaps>(Assert.Single(_cluster.Leader.Send(server, removal)));
        Assert.Equal(epoch + 1, Map.Epoch);
    }

    [Fact]
    public void Pool_deletion_through_librados_has_the_same_guards_as_the_command()
    {
        _cluster.Leader.Command("osd pool set", ("pool", "p"), ("var", "nodelete"), ("val", "true"));
        Assert.Equal(-1, Ask(DeletePool));
        _cluster.Leader.Command("osd pool set", ("pool", "p"), ("var", "nodelete"), ("val", "false"));

        _cluster.Service.FilesystemUses = static _ => true;
        Assert.Equal(-16, Ask(DeletePool));
        _cluster.Service.FilesystemUses = static _ => false;

        Store(static pool => pool with { TierOf = 7 });
        Assert.Equal(-16, Ask(DeletePool));
        Store(static pool => pool with { TierOf = -1, Tiers = [7] });
        Assert.Equal(-16, Ask(DeletePool));
        Store(static pool => pool with { Tiers = [] });

        Assert.Equal(0, Ask(DeletePool));
        Assert.Empty(Map.Client.Pools);
    }

    [Fact]
    public void A_resent_librados_request_succeeds_and_creates_no_epoch()
    {
        Assert.Equal(0, Ask(CreatePool, name: "q"));
        var epoch = Map.Epoch;
        Assert.Equal(0, Ask(CreatePool, name: "q"));
        Assert.Equal(epoch, Map.Epoch);

        Assert.Equal(0, Ask(DeletePool));
        epoch = Map.Epoch;
        Assert.Equal(0, Ask(DeletePool));
        Assert.Equal(epoch, Map.Epoch);
        Assert.Equal(-2, Ask(CreateSnap, name: "a"));
    }

    [Fact]
    public void A_pool_gets_the_rule_that_librados_asks_for()
    {
        _cluster.Leader.Command("osd crush rule create-simple", ("name", "other"), ("root", "default"), ("type", "osd"));
        var rule = Map.Client.Crush!.RuleNames.Single(static pair => pair.Value == "other").Key;

        Assert.Equal(0, Result(new MPoolOp(0, LoneLeader.Fsid, 0, CreatePool, 0, "q", (short)rule)));
        Assert.Equal(-2, Result(new MPoolOp(0, LoneLeader.Fsid, 0, CreatePool, 0, "r", 77)));

        Assert.Equal(rule, Map.Client.Pools[2].CrushRule);
    }

    [Fact]
    public void A_pool_operation_with_an_unsupported_code_or_a_wrong_fsid_is_refused()
    {
        Assert.Equal(-95, Ask(3));
        Assert.Equal(-22, Result(new MPoolOp(0, Guid.NewGuid(), 1, DeletePool, 0, "", -1)));
    }

    private static MPoolOp Operation(uint operation, ulong snap = 0, string name = "") =>
        new(0, LoneLeader.Fsid, operation == CreatePool ? 0u : 1u, operation, snap, name, -1);

    private void AssertNothingChanges(ulong snap)
    {
        var epoch = Map.Epoch;
        Assert.Equal(0, Ask(DeleteSelfManaged, snap));
        Assert.Equal(epoch, Map.Epoch);
    }

    private int Ask(uint operation, ulong snap = 0, string name = "") => Result(Operation(operation, snap, name));

    private int Result(MPoolOp operation) => Reply(operation).Result;

    private ulong Make() => BinaryPrimitives.ReadUInt64LittleEndian(Reply(Operation(CreateSelfManaged)).Response);

    private MPoolOpReply Reply(MPoolOp operation) =>
        Assert.IsType<MPoolOpReply>(Assert.Single(_cluster.Leader.Send(_client, operation)));

    // What the managers say of the pool's groups, until they say something else.
    private void Purge(SnapInterval run)
    {
        _cluster.Service.DigestSource =
            () => new PgMapDigest { PurgedSnaps = new SortedDictionary<long, SnapInterval[]> { [1] = [run] } };
        _cluster.Leader.Pass(Tick);
    }

    // The next epoch as another release may have written it.
    private void Store(Func<PgPool, PgPool> change, params SnapInterval[] removed)
    {
        var pending = _cluster.Service.Pending;
        pending.NewPools[1] = change(pending.FindPool(1)!);
        if (removed.Length > 0)
        {
            pending.NewRemovedSnaps[1] = removed;
        }

        _cluster.Service.Propose();
        _cluster.Leader.Commit();
    }
}
