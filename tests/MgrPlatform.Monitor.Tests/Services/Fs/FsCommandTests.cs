using MgrPlatform.Monitor.Events;
using MgrPlatform.Monitor.Services.Fs;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Health;
using MgrPlatform.Wire.Messages.Fs;

namespace MgrPlatform.Monitor.Tests.Services.Fs;

/// <summary>What clients and operators are answered about file systems; each refusal was tried on a monitor of 16.2.15.</summary>
public sealed class FsCommandTests : MdsScenario
{
    [Theory]
    [InlineData("mdsmap", "cephfs")]
    [InlineData("mdsmap.1", "cephfs")]
    [InlineData("mdsmap.2", "1")]
    [InlineData("mdsmap.cephfs", "cephfs")]
    [InlineData("mdsmap.3", null)]
    [InlineData("mdsmap.nosuch", null)]
    public void A_client_can_subscribe_to_a_file_system_by_the_id_that_it_looked_up_by_name(string subscription, string? name)
    {
        MakeFilesystem();
        MakeFilesystem("1", "meta2", "data2");

        Assert.Equal(name is null ? [] : [name], Received(subscription).OfType<MMDSMap>().Select(static told => told.Map.FsName));
    }

    [Fact]
    public void The_file_system_list_is_sent_even_when_it_is_empty()
    {
        Assert.Empty(Assert.IsType<MFSMapUser>(Assert.Single(Received("fsmap.user"))).Map.Filesystems);

        MakeFilesystem();
        Assert.Equal([new FilesystemName(1, "cephfs")], Assert.IsType<MFSMapUser>(Assert.Single(Received("fsmap.user"))).Map.Filesystems);
    }

    [Theory]
    [InlineData("ec", false, -22, "pool 'ec' (id '3') is an erasure-coded pool, with no overwrite support")]
    [InlineData("ecw", false, 0, "")]
    [InlineData("snapped", false, -95, "pool(5) already has mon-managed snaps; can't attach pool to fs")]
    [InlineData("other", false, -22, " pool 'other' (id '6') has a non-CephFS application enabled.")]
    [InlineData("ec", true, -22, "Use of an EC pool for the default data pool is discouraged")]
    [InlineData("ecw", true, -22, "Use --force to override.")]
    public void A_pool_that_is_unsuitable_for_CephFS_is_refused(string pool, bool isNew, int code, string said)
    {
        MakeFilesystem();
        Leader.Command("osd erasure-code-profile set", ("name", "e"), ("profile", new[] { "k=2", "m=1", "crush-failure-domain=osd" }));
        foreach (var name in (string[])["ec", "ecw"])
        {
            Leader.Command("osd pool create", ("pool", name), ("pg_num", 8), ("pool_type", "erasure"), ("erasure_code_profile", "e"));
        }

        Leader.Command("osd pool set", ("pool", "ecw"), ("var", "allow_ec_overwrites"), ("val", "true"));
        foreach (var name in (string[])["snapped", "other", "meta2"])
        {
            Leader.Command("osd pool create", ("pool", name), ("pg_num", 8));
        }

        Leader.Command("osd pool mksnap", ("pool", "snapped"), ("snap", "s"));
        Leader.Command("osd pool rmsnap", ("pool", "snapped"), ("snap", "s"));
        Leader.Command("osd pool application enable", ("pool", "other"), ("app", "rbd"));

        var reply = isNew
            ? Leader.Command("fs new", ("fs_name", "x"), ("metadata", "meta2"), ("data", pool))
            : Leader.Command("fs add_data_pool", ("fs_name", "cephfs"), ("pool", pool));

        Assert.Equal(code, reply.Code);
        Assert.Contains(said, reply.Status, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("max_file_size", "1", -34, "max_file_size must at least 65536")]
    [InlineData("max_file_size", "-1", -34, "max_file_size must at least 65536")]
    [InlineData("max_file_size", "1T", -22, "max_file_size requires an integer value")]
    [InlineData("max_file_size", "65536", 0, "")]
    [InlineData("max_mds", "0", -22, "You must specify at least one MDS")]
    [InlineData("max_mds", "257", -22, "may not have more than 256 MDS ranks")]
    [InlineData("max_mds", "x", -22, "Expected option value to be integer, got 'x'")]
    [InlineData("session_timeout", "5", -34, "session_timeout must be at least 30s")]
    [InlineData("session_timeout", "4294967297", -34, "session_timeout must be at most 4294967295s")]
    [InlineData("session_autoclose", "x", -22, "session_autoclose requires an integer value")]
    [InlineData("standby_count_wanted", "-1", -34, "standby_count_wanted must be non-negative")]
    [InlineData("standby_count_wanted", "4294967299", -34, "standby_count_wanted must be at most 2147483647")]
    [InlineData("allow_standby_replay", "x", -22, "value must be false|no|0 or true|yes|1")]
    [InlineData(
        "inline_data", "true", -1,
        "Inline data support is deprecated and will be removed in a future release. "
        + "Add --yes-i-really-really-mean-it if you are certain you want this enabled.")]
    [InlineData("joinable", "false", 0, "cephfs marked not joinable; MDS cannot join as newly active.")]
    [InlineData("down", "true", 0, "cephfs marked down. ")]
    [InlineData("down", "false", 0, "cephfs is already online")]
    public void A_setting_accepts_the_same_values_as_in_Ceph(string variable, string value, int code, string said)
    {
        MakeFilesystem();

        var reply = Leader.Command("fs set", ("fs_name", "cephfs"), ("var", variable), ("val", value));

        Assert.Equal((code, said), (reply.Code, reply.Status));
    }

    [Fact]
    public void An_MDS_is_ok_to_stop_when_its_rank_has_a_standby_replay_daemon()
    {
        Boot(11, "m");
        MakeFilesystem();
        Pass(1);
        Beacon(11, MdsState.Active);
        Assert.Equal(-16, Leader.Command("mds ok-to-stop", ("ids", new[] { "m" })).Code);

        Set("allow_standby_replay", "true");
        Boot(12, "n", port: 6810);
        Pass(1);
        Assert.Equal(0, Leader.Command("mds ok-to-stop", ("ids", new[] { "m" })).Code);
        Assert.Equal(-16, Leader.Command("mds ok-to-stop", ("ids", new[] { "m", "n" })).Code);
    }

    [Fact]
    public void Health_reports_a_damaged_rank_and_the_metrics_of_newer_MDS_releases()
    {
        Boot(11, "m");
        Boot(12, "n", port: 6810);
        MakeFilesystem();
        Set("max_mds", "2");
        Pass(1);
        Beacon(11, MdsState.Active);
        Pass(1);
        Beacon(12, MdsState.Damaged);

        Beacon(
            11, MdsState.Active, null,
            new MdsHealthMetric(8, HealthSeverity.Error, "Metadata damage detected", MdsHealthMetric.NoMetadata),
            new MdsHealthMetric(15, HealthSeverity.Error, "Client x has broken root_squash implementation", MdsHealthMetric.NoMetadata));

        var checks = Leader.Service<FsMapService>().HealthChecks;
        Assert.Equal(
            ["fs cephfs mds.1 is damaged", "mds.m(mds.0): Metadata damage detected"], checks["MDS_DAMAGE"].Detail);
        Assert.Equal(
            (HealthSeverity.Error, "1 MDS report clients with broken root_squash implementation"),
            (checks["MDS_CLIENTS_BROKEN_ROOTSQUASH"].Severity, checks["MDS_CLIENTS_BROKEN_ROOTSQUASH"].Summary));
    }

    private IEnumerable<Wire.Messages.Message> Received(string subscription)
    {
        var session = Leader.Connect("client.x");
        Leader.Context.Effects = [];
        Leader.Service<FsMapService>().Update(session, session.Subscribe(subscription, 0, isOnce: true));
        return Leader.Context.Effects.OfType<MonitorEffect.Send>().Select(static send => send.Message);
    }
}
