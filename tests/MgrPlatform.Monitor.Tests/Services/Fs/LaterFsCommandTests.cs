using MgrPlatform.Commands;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Monitor.Tests.Harness;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Messages.Fs;

namespace MgrPlatform.Monitor.Tests.Services.Fs;

public sealed class LaterFsCommandTests
{
    private const string Upgrade = "osd require-osd-release tentacle --yes-i-really-mean-it";

    private readonly TestQuorum _cluster = new TestQuorum(1).Start();
    private readonly TestClient _admin;

    public LaterFsCommandTests()
    {
        _admin = _cluster.Connect("a");
        _admin.TypeAll("osd pool create m1 1", "osd pool create d1 1", "osd pool create m2 1", "osd pool create d2 1", "fs new f m1 d1");
    }

    private IReadOnlyList<Filesystem> Filesystems => _cluster.Leader.Service<FsMapService>().Map.Filesystems;

    [Theory]
    [InlineData("refuse_client_session", "true", "false")]
    [InlineData("refuse_standby_for_another_fs", "true", "false")]
    [InlineData("balance_automate", "true", "false")]
    [InlineData("max_xattr_size", "1000", "65536")]
    [InlineData("bal_rank_mask", "0x3", "all")]
    public void A_setting_needs_its_release_and_can_be_undone(string name, string first, string second)
    {
        _admin.Type($"fs set f {name} {first}", Errno.NotSupported);
        _admin.Type(Upgrade);
        _admin.Type($"fs set f {name} nonsense", Errno.Invalid);

        foreach (var value in (string[])[first, second])
        {
            _admin.Type($"fs set f {name} {value}");
            Assert.Matches($"\"{name}\":\"?{value}", _admin.Type("fs get f -f json"));
        }
    }

    [Fact]
    public void Min_compat_client_requires_the_feature_of_that_release()
    {
        _admin.Type("fs set f min_compat_client mimic");

        Assert.Matches("\"feature_8\":\"mimic\"", _admin.Type("fs get f -f json"));
    }

    [Fact]
    public void A_new_file_system_gets_all_of_its_settings_or_is_not_created()
    {
        _admin.Type("fs new g m2 d2 set max_mds 2 session_timeout 1", Errno.OutOfRange);
        _admin.Type("fs new g m2 d2 set max_mds", Errno.Invalid);
        _admin.Type("fs new g m2 d2 --force --fscid 1", Errno.Invalid);
        Assert.DoesNotMatch("cephfs", _admin.Type("osd pool application get m2"));

        _admin.Type("fs new g m2 d2 set max_mds 2 allow_standby_replay true");

        Assert.Equal(2, Filesystems[1].MdsMap.MaxMds);
        Assert.Equal(" joinable allow_snaps allow_multimds_snaps allow_standby_replay", _admin.Type("fs lsflags g"));
    }

    [Fact]
    public void A_recovered_file_system_waits_and_is_then_replayed_instead_of_created()
    {
        _admin.TypeAll("fs rm f --yes-i-really-mean-it", "fs new f m1 d1 --force --recover");
        BootMds();
        Assert.Empty(Filesystems[0].MdsMap.Daemons);

        _admin.Type("fs set f joinable true");
        _cluster.Until(() => Filesystems[0].MdsMap.Daemons.Count > 0);

        Assert.Equal(MdsState.Replay, Filesystems[0].MdsMap.Daemons.Values.Single().State);
    }

    [Fact]
    public void An_offline_file_system_is_renamed_together_with_the_tags_of_its_pools()
    {
        const string Rename = "fs rename f g --yes-i-really-mean-it";
        _admin.Type(Upgrade);
        BootMds();
        Assert.Matches("fs fail", _admin.Type(Rename, Errno.PermissionDenied));
        _admin.Type("fs fail f --yes-i-really-mean-it");
        Assert.Matches("refuse_client_session", _admin.Type(Rename, Errno.PermissionDenied));
        _admin.Type("fs set f refuse_client_session true");
        _admin.Type("fs rename f g", Errno.PermissionDenied);
        _cluster.Connect("a", "client.x", "allow rw fsname=other").Type(Rename, Errno.NotFound);

        _admin.TypeAll(Rename, Rename);

        Assert.Equal("g", Assert.Single(Filesystems).MdsMap.FsName);
        Assert.Equal("g\n", _admin.Type("osd pool application get m1 cephfs metadata"));
        Assert.Equal("g\n", _admin.Type("osd pool application get d1 cephfs data"));
    }

    [Theory]
    [InlineData("no", "1 g 1, 2 f 3")]
    [InlineData("yes", "1 f 3, 2 g 1")]
    public void A_swap_exchanges_names_and_tags_and_optionally_ids(string swapsIds, string expected)
    {
        _admin.TypeAll(Upgrade, "fs set f refuse_client_session true", "fs new g m2 d2 set refuse_client_session true");
        _admin.Type($"fs swap f 1 g 7 --swap-fscids={swapsIds} --yes-i-really-mean-it", Errno.Invalid);

        _admin.Type($"fs swap f 1 g 2 --swap-fscids={swapsIds} --yes-i-really-mean-it");

        Assert.Equal(expected, string.Join(", ", Filesystems.Select(static fs => $"{fs.Id} {fs.MdsMap.FsName} {fs.MdsMap.MetadataPool}")));
        Assert.Equal("f\n", _admin.Type("osd pool application get d2 cephfs data"));
    }

    [Fact]
    public void An_mds_was_last_seen_when_it_left_the_map()
    {
        _admin.Type(Upgrade);
        BootMds();
        Assert.Equal("0s", _admin.Type("mds last-seen m"));

        _admin.Type("mds fail m --yes-i-really-mean-it");
        _cluster.Pass(TimeSpan.FromSeconds(20));
        _admin.Type("fs set f max_mds 2");

        Assert.Matches("^2[01]s$", _admin.Type("mds last-seen m"));
        _admin.Type("mds last-seen other", Errno.NotFound);
    }

    private void BootMds()
    {
        _cluster.Connect("a", "mds.m", "allow profile mds", 5001).Send(new MMDSBeacon
        {
            Fsid = TestQuorum.Fsid, GlobalId = 5001, Name = "m", State = MdsState.Boot, Sequence = 1, Compat = MdsCompat.Default,
        });
        _cluster.Pass(TimeSpan.FromSeconds(6));
    }
}
