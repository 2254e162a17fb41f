using MgrPlatform.Monitor.Migration;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Store;
using MgrPlatform.Monitor.Tests.Services.Fs;
using MgrPlatform.Wire.Encoding;
using MgrPlatform.Wire.Maps;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Monitor.Tests.Migration;

public sealed class ExportRulesTests : MdsScenario
{
    private static readonly Version Tentacle = new(20, 2, 4);

    public ExportRulesTests()
    {
        Boot(11, "m");
        Boot(12, "n", port: 6810);
        MakeFilesystem();
        Beacon(11, MdsState.Active);
    }

    private FsMap Stale => With(Fs with { StructVersion = MdsMap.TentacleVersion, QuiesceDbLeader = 7, QuiesceDbMembers = [7] });

    [Fact]
    public void A_stale_quiesce_database_is_repaired_in_one_new_epoch()
    {
        var source = StoreWith(Stale);

        ExportRules.Repair(source, Tentacle, UTime.Zero);
        ExportRules.Repair(source, Tentacle, UTime.Zero);
        var exported = CephSample.Convert(source);

        CephSample.Verify(source, exported);
        var filesystem = exported.FsMap.Filesystems[0].MdsMap;
        Assert.Equal((Map.Epoch + 1, 11ul), (filesystem.Epoch, filesystem.QuiesceDbLeader));
        Assert.Empty(FsMapInvariants.Check(exported.FsMap));
    }

    [Fact]
    public void The_exported_monmap_does_not_repeat_the_removal_of_a_rank()
    {
        var source = StoreWith(Map);
        var map = source.MonMap with { RemovedRanks = [0] };
        source.Store.Apply(new MonitorTransaction().Put("monmap", map.Epoch, WireWriter.Encode(map)));

        Assert.Empty(CephSample.Convert(source).MonMap.RemovedRanks);
    }

    [Fact]
    public void An_export_on_which_ceph_mon_would_abort_is_refused()
    {
        var report = new MigrationReport();

        ExportRules.Check(StoreWith(Map with { DefaultFilesystem = 9 }), Tentacle, report);

        Assert.Matches("would abort.*default file system 9.*\n.*pool that does not exist: cephfs$", string.Join('\n', report.Obstacles));
    }

    [Fact]
    public void Each_violated_invariant_is_named()
    {
        var unknown = new CompatFeatures(1 << 20, new Dictionary<ulong, string> { [20] = "future" });
        var follower = Fs.Daemons[11] with { State = MdsState.StandbyReplay };
        (FsMap Map, string Message)[] cases =
        [
            (Stale, "quiesce database"),
            (With(Fs with { QuiesceDbLeader = 11 }), "quiesce database"),
            (With(Fs with { In = [] }), "rank cephfs:0 is up"),
            (With(Fs with { Failed = [0] }), "rank cephfs:0 is up"),
            (With(Fs with { Damaged = [0] }), "rank cephfs:0 is up"),
            (With(Fs with { Up = new Dictionary<int, ulong>() }), "mds.m may not hold"),
            (With(Fs with { Daemons = new Dictionary<ulong, MdsInfo> { [11] = follower } }), "mds.m may not hold or follow"),
            (With(Fs with { Compat = Fs.Compat with { Incompatible = unknown } }), "mds.m lacks a feature"),
            (Map with { Filesystems = [Map.Filesystems[0], new(1, new MdsMap(), MirrorInfo.None)] }, "have the ID 1"),
            (Map with { Standbys = new Dictionary<ulong, MdsInfo> { [12] = Map.Standbys[12] with { Rank = 0 } } }, "standby mds.n"),
            (Map with { StandbyEpochs = new Dictionary<ulong, uint>() }, "standby epochs"),
            (Map with { MdsRoles = new Dictionary<ulong, int> { [11] = 1, [12] = 1 } }, "MDS roles"),
        ];

        Assert.Empty(FsMapInvariants.Check(Map));
        Assert.All(cases, static broken => Assert.Matches(broken.Message, Assert.Single(FsMapInvariants.Check(broken.Map))));
    }

    [Fact]
    public void Random_commands_and_beacons_keep_the_invariants()
    {
        var random = new Random(1);
        Leader.Service<FsMapService>().Context.Release = Release.Tentacle;
        Pass(1);
        var nextGid = 13ul;
        T Any<T>(params T[] choices) => choices[random.Next(choices.Length)];
        ulong AnyDaemon() => Any<ulong>([11, .. Map.MdsRoles.Keys]);
        Action[] changes =
        [
            () => Boot(nextGid++, Any("m", "n", "o", "p")),
            () => Beacon(AnyDaemon(), MdsState.Active),
            () => Beacon(AnyDaemon(), MdsState.Active),
            () => Beacon(AnyDaemon(), Any(MdsState.Stopped, MdsState.Damaged, MdsState.Absent, MdsState.Rejoin, MdsState.Standby)),
            () => Pass(1),
            () => Set("max_mds", Any("1", "2", "3")),
            () => Set(Any("joinable", "allow_standby_replay"), Any("true", "true", "false")),
            () => Leader.Command(Any("mds repaired", "mds rmfailed"), ("role", Any("0", "1", "2")), ("yes_i_really_mean_it", true)),
            () => Leader.Command("fs reset", ("fs_name", "cephfs"), ("yes_i_really_mean_it", true)),
        ];

        for (var step = 0; step < 2000; step++)
        {
            Any(changes)();
            Assert.Empty(FsMapInvariants.Check(Map));
        }
    }

    private static StoreContents StoreWith(FsMap map)
    {
        var contents = CephSample.Convert(CephSample.Load("tentacle"));
        contents.Store.Apply(new MonitorTransaction()
            .Put("mdsmap", map.Epoch, WireWriter.Encode(map))
            .Put("mdsmap", "first_committed", map.Epoch)
            .Put("mdsmap", "last_committed", map.Epoch));
        return contents;
    }

    private FsMap With(MdsMap filesystem) => Map with { Filesystems = [Map.Filesystems[0] with { MdsMap = filesystem }] };
}
