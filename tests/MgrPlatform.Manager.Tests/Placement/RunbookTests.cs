using System.Text.Json.Nodes;
using MgrPlatform.Modules.Backend;
using MgrPlatform.Placement;
using MgrPlatform.Placement.Assessments;
using MgrPlatform.PluginSdk;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Manager.Tests.Placement;

/// <summary>h0 has osd.0 to osd.2, and the only manager. h0, h1 and h2 have a monitor, h1 has the active MDS, and h2 the standby.</summary>
public sealed class RunbookTests
{
    private const string Healthy = "until ceph health | grep -q HEALTH_OK; do sleep 5; done";
    private const string Emptied = "while ! ceph osd safe-to-destroy osd.3; do sleep 5; done";

    private static readonly OsdMap Map = LoadMap();
    private static readonly IPgStatistics Reports = RackReports.Report(Map, static _ => 0);

    private string _quorum = "[0, 1, 2]";
    private string _checks = "";
    private string _version = "";
    private MdsState _mdsState = MdsState.Active;
    private OsdSettings _settings = OsdSettings.Defaults;

    [Theory]
    [InlineData("reboot h0", "reboot osd.0, osd.1, osd.2, mon.h0 and mgr.h0")]
    [InlineData("ssh root@h0.example.com sudo shutdown -h now", "stop osd.0, osd.1, osd.2, mon.h0 and mgr.h0")]
    [InlineData("[root@h0 ~]# systemctl restart ceph-osd.target", "restart osd.0, osd.1 and osd.2")]
    [InlineData("systemctl disable --now ceph-osd@{1,2}.service", "stop osd.1 and osd.2")]
    [InlineData("systemctl stop ceph-$FSID@mon.h1.service", "stop mon.h1")]
    [InlineData("ceph --id admin orch daemon stop osd.3", "stop osd.3")]
    [InlineData("ceph orch osd rm 3 --replace", "drain and destroy osd.3; wait for the drain to finish")]
    [InlineData("ceph orch host maintenance enter h0", "osd set-group noout h0; stop osd.0, osd.1, osd.2, mon.h0 and mgr.h0")]
    [InlineData("ssh h0 killall -9 ceph-mon ceph-mgr", "stop mon.h0 and mgr.h0")]
    [InlineData("pveceph stop --service osd.3", "stop osd.3")]
    [InlineData("pveceph mon destroy h2", "remove mon.h2")]
    [InlineData("microceph disk remove osd.3", "drain and remove osd.3; wait for the drain to finish")]
    [InlineData("microceph cluster maintenance enter h0 --set-noout=False --stop-osds", "stop osd.0, osd.1 and osd.2")]
    [InlineData("kubectl -n $NS scale deploy/rook-ceph-osd-3 --replicas=0", "stop osd.3")]
    [InlineData("ssh h0 ceph-volume lvm zap --destroy /dev/nvme1n1", "erase osd.1")]
    [InlineData("for i in $(ceph osd ls-tree h0); do ceph osd out $i || exit; done", "osd out 0; osd out 1; osd out 2")]
    [InlineData("set -e\n# stop the OSD\n# ceph needs time\necho $X; watch ceph -s; ceph orch ps | grep osd; ceph pg 1.0 query", "")]
    public void A_line_is_understood(string script, string meaning)
    {
        var assessment = Assess(script);

        Assert.Equal(meaning, string.Join("; ", assessment.Steps.SelectMany(static step => step.Meanings)));
        Assert.True(assessment.IsComplete);
    }

    [Theory]
    [InlineData($"osd out 3; {Emptied}; systemctl stop ceph-osd@3; auth del osd.3; osd purge 3")]
    [InlineData($"stop osd.3; {Emptied}; osd destroy 3; ceph-volume lvm create --osd-id 3 --data $DISK; {Healthy}")]
    [InlineData($"osd out 3; {Emptied}; stop osd.3; pveceph osd destroy 3; pveceph osd create /dev/sdb")]
    [InlineData("orch host drain h0; until ceph orch osd rm status | grep -q 'No OSD'; do :; done; orch host rm h0 --rm-crush-entry")]
    [InlineData("osd out 0 3; while ceph pg stat | grep -q remapped; do sleep 1; done; stop osd.0 osd.3")]
    [InlineData($"for h in h0 h1 h2; do ssh $h reboot; {Healthy}; done")]
    [InlineData("reboot h0; while true; do s=$(ceph health); if [[ $s == HEALTH_OK ]]; then break; fi; done; reboot h1")]
    [InlineData("osd set noout; for h in h0 h1; do until ceph osd ok-to-stop $(ceph osd ls-tree $h); do :; done; reboot $h; done")]
    [InlineData("ceph tell 'osd.*' injectargs '--osd-max-backfills 4'; ceph pg 1.0 mark_unfound_lost delete")]
    public void A_careful_procedure_passes(string script) =>
        Assert.DoesNotContain(Assess(script).Reasons, static reason => reason.IsUnsafe || reason.IsGap);

    [Theory]
    [InlineData("reboot h0\nsleep 600\nreboot h1", 3, "not_recovered")]
    [InlineData("reboot h0\nreboot h1", 2, "no_quorum")]
    [InlineData("restart h0\nrestart h1\necho", 2, "not_recovered")]
    [InlineData($"osd out {{0..6}}\n{Healthy}\nstop osd.{{0..6}}", 3, "short_wait")]
    [InlineData($"osd set noout\nreboot h0\n{Healthy}", 3, "endless_wait")]
    [InlineData(Emptied, 1, "endless_wait")]
    [InlineData($"osd set norebalance\nosd out 3\n{Emptied}", 3, "endless_wait")]
    [InlineData("osd set nobackfill\norch osd rm 3\nceph -s", 2, "endless_wait")]
    [InlineData("osd set nodown\nstop osd.3", 2, "inactive")]
    [InlineData("stop mon.h0\nmon rm h1", 2, "no_quorum")]
    [InlineData("mon ok-to-stop h0\nmon ok-to-stop h0 h1", 2, "check_failed")]
    [InlineData("stop mds.h1\nstop mds.h2", 2, "fs_offline")]
    [InlineData("fs fail cephfs\nfs set cephfs joinable true", 1, "fs_offline")]
    [InlineData("fs volume rm cephfs --yes-i-really-mean-it", 1, "data_deleted")]
    [InlineData("auth del client.admin", 1, "locks_out_admin")]
    [InlineData("stop osd.3\npg 1.0 mark_unfound_lost revert", 2, "data_lost")]
    [InlineData("config set mon mon_allow_pool_delete true\nosd pool rm by_host by_host --yes-i-really-really-mean-it", 2, "data_deleted")]
    [InlineData("x=$(ceph osd pause)", 1, "paused")]
    public void The_first_unsafe_step_is_found(string script, int line, string code)
    {
        var assessment = Assess(script);

        Assert.Equal(line, assessment.Steps.Find(static step => step.Verdict == "unsafe")?.Command.Line);
        Assert.Equal("unsafe", Reason.VerdictOf(assessment.Reasons));
        Assert.Contains(assessment.Reasons, reason => reason.Code == code);
    }

    [Theory]
    [InlineData("systemctl stop ceph.target", "--host")]
    [InlineData("systemctl stop ceph-osd@<ID>", "--set ID=VALUE")]
    [InlineData("ceph osd out <número>", "--set número=VALUE")]
    [InlineData("# ceph osd pause", "--prompts")]
    [InlineData("config set osd osd_max_backfills 0", "stop all recovery")]
    [InlineData("ssh 192.0.2.1 reboot", "no host")]
    [InlineData("[ -e x ] && ceph osd pause", "condition")]
    [InlineData("echo ceph osd pause | sh", "its input")]
    [InlineData("ssh h0 <<END\nreboot\nEND", "its input")]
    [InlineData("echo 1 > /sys/block/sdb/device/delete", "system file")]
    [InlineData("while true; do ceph osd out 3; done", "how often")]
    [InlineData("while ceph osd safe-to-destroy 3; do :; done", "what it waits for")]
    [InlineData("until ceph -s | grep active+clean; do :; done", "what it waits for")]
    [InlineData("osd crush rm osd.0; osd out $(ceph osd ls-tree h0)", "has changed")]
    [InlineData("./stop-it 3\nosd purge 3 --force", "unless line 1")]
    public void A_line_that_is_not_understood_is_named(string script, string hint) =>
        Assert.Contains(Assess(script).Reasons, reason => reason.IsGap && reason.Text.Contains(hint, StringComparison.Ordinal));

    [Theory]
    [InlineData("./unknown; osd otu 3", "did you mean 'osd out'?")]
    [InlineData("ceph orch host drian h0", "did you mean 'orch host drain'?")]
    [InlineData("reboot nosuch", "no host, CRUSH bucket or daemon 'nosuch'")]
    [InlineData("pveceph osd destroy 3", "must be down and out")]
    [InlineData("ceph orch host rm h0", "first drain host h0")]
    public void A_mistake_is_an_error(string script, string message) =>
        Assert.Contains(message, Assert.Throws<ModuleCallException>(() => Assess(script)).Message, StringComparison.Ordinal);

    [Fact]
    public void The_host_and_the_prompts_can_be_given()
    {
        var assessment = Assess(new AssessmentRequest("# systemctl stop ceph-mgr@$(hostname -s)") { Host = "h0", HasRootPrompts = true });

        Assert.Equal("no_manager", Assert.Single(assessment.Reasons).Code);
    }

    [Fact]
    public void A_monitor_that_is_down_counts_and_an_unknown_quorum_is_not_safe()
    {
        (_quorum, _checks) = ("[0, 1]", "\"MON_DOWN\": {}");
        Assert.Equal("no_quorum", Assess("reboot h0").Reasons[0].Code);
        Assert.Empty(Assess("mon rm h2").Reasons);

        _quorum = "[]";
        Assert.False(Assess("restart mon.h0").IsComplete);
    }

    [Theory]
    [InlineData("until ceph osd ok-to-stop $(ceph osd ls-tree h1)", "unsafe")]
    [InlineData("while ceph pg stat | grep -qE 'degraded|recover'", "warning")]
    public void Ok_to_stop_of_ceph_20_is_not_trusted_as_a_wait(string loop, string verdict)
    {
        _version = "ceph version 20.2.4 (0) tentacle (stable)";

        Assert.Equal(verdict, Reason.VerdictOf(Assess($"reboot h0; {loop}; do sleep 1; done; reboot h1").Reasons));
    }

    [Theory]
    [InlineData(Healthy, true)]
    [InlineData("while ceph pg stat | grep -q degraded; do sleep 1; done", true)]
    [InlineData("while ceph pg stat | grep -qE 'degraded|remapped'; do sleep 1; done", false)]
    public void A_wait_for_recovery_does_not_also_finish_the_backfill_of_other_pgs(string wait, bool stopsIo) =>
        Assert.Equal(stopsIo, Assess($"restart osd.9; osd out {{0..6}}; {wait}; stop osd.{{0..6}}").Steps[^1].Reasons
            .Exists(static reason => reason.Code == "inactive"));

    [Theory]
    [InlineData("mds ok-to-stop h2", false)]
    [InlineData("fs fail cephfs; mds ok-to-stop h2", true)]
    [InlineData("fs fail cephfs; mon ok-to-stop h2", false)]
    [InlineData("fs set cephfs down true; mds ok-to-stop h2", false)]
    public void A_check_fails_only_for_its_own_service(string script, bool fails) =>
        Assert.Equal(fails, Assess(script).Reasons.Exists(static reason => reason.Code == "check_failed"));

    [Fact]
    public void No_mds_is_ok_to_stop_while_a_rank_recovers()
    {
        _mdsState = MdsState.Replay;

        Assert.False(Assess("mds ok-to-stop h2").IsComplete);
    }

    [Theory]
    [InlineData("fs fail cephfs; fs set cephfs joinable true", "safe")]
    [InlineData("fs fail cephfs; fs set cephfs down false", "unsafe")]
    [InlineData("fs set cephfs down true; fs set cephfs joinable true", "unsafe")]
    public void Only_the_matching_command_brings_a_file_system_back(string script, string verdict) =>
        Assert.Equal(verdict, Assess(script).Steps[^1].Verdict);

    [Fact]
    public void Data_that_moves_away_and_back_counts_twice()
    {
        var once = Assess("osd out 3").Movement.ShardCount;

        Assert.Equal(2 * once, Assess($"osd out 3; {Emptied}; osd in 3").Movement.ShardCount);
        Assert.Equal(once, Assess("stop osd.3; osd destroy 3 --force; ceph-volume lvm create --osd-id 3").Movement.ShardCount);
    }

    [Fact]
    public void A_wait_recovers_nothing_while_an_option_stops_backfill()
    {
        const string Replacement = $"osd out 3; {Emptied}; stop osd.3";
        _settings = _settings.With("osd", "", "osd_max_backfills", "0");

        var gap = Assert.Single(Assess(Replacement).Reasons, static reason => reason.IsGap);

        Assert.Contains("osd_max_backfills is 0", gap.Text, StringComparison.Ordinal);
        Assert.True(Assess($"config set osd osd_max_backfills 1; {Replacement}").IsComplete);
    }

    private static OsdMap LoadMap()
    {
        var map = RackMap.Load();
        return map with
        {
            Client = map.Client with
            {
                Pools = map.Client.Pools.Where(static pool => pool.Key == RackMap.ByHost).ToDictionary(),
                PoolNames = map.Client.PoolNames.Where(static pool => pool.Key == RackMap.ByHost).ToDictionary(),
            },
            Daemons = map.Daemons with { FullRatio = 0.95f, BackfillFullRatio = 0.9f, NearFullRatio = 0.85f },
        };
    }

    private Assessment Assess(string script) => Assess(new AssessmentRequest(script));

    private Assessment Assess(AssessmentRequest request)
    {
        var active = new Dictionary<ulong, MdsInfo> { [1] = new() { Name = "h1", Rank = 0, State = _mdsState } };
        var daemons = new ClusterDaemons
        {
            MonMap = new MonMap { Ranks = ["h0", "h1", "h2"] },
            MonStatus = $$"""{"quorum": {{_quorum}} }""",
            Health = $$"""{"checks": { {{_checks}} } }""",
            ReadMgrMap = static () => new JsonObject { ["active_name"] = "h0" },
            MetadataOf = name => new Dictionary<string, string> { ["devices"] = $"nvme{name[4..]}n1", ["ceph_version"] = _version },
            FsMap = new FsMap
            {
                Filesystems = [new Filesystem(1, new MdsMap { FsName = "cephfs", Daemons = active }, null!)],
                Standbys = new Dictionary<ulong, MdsInfo> { [2] = new() { Name = "h2" } },
            },
        };
        var usage = new ClusterUsage(new PgMapper(Map), Reports);
        var baseline = new Baseline(Map, usage, _settings, static _ => null, IsStale: false);
        return Assessment.Of(baseline with { Daemons = daemons }, request, TestContext.Current.CancellationToken);
    }
}
