using System.Text.Json.Nodes;
using MgrPlatform.Contract;
using MgrPlatform.Placement.Assessments;
using MgrPlatform.PluginSdk;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Fs;
using MgrPlatform.Wire.Maps.Mon;
using MgrPlatform.Wire.Maps.Osd;

namespace MgrPlatform.Placement.Tests;

/// <summary>h0 has osd.0 to osd.2, and the only manager. h0, h1 and h2 have a monitor, h1 has the active MDS, and h2 the standby.</summary>
public sealed class RunbookTests
{
    private const string Healthy = "until ceph health | grep -q HEALTH_OK; do sleep 5; done";
    private const string Emptied = "while ! ceph osd safe-to-destroy osd.3; do sleep 5; done";

    private static readonly OsdMap Map = LoadMap();
    private static readonly IPgStatistics Reports = RackReports.Report(Map, static _ => 0);

    private string _quorum = "[0, 1, 2]";
    private string _checks = "";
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
    [InlineData("microceph disk remove osd.3", "drain and remove osd.3; osd out osd.3; stop osd.3; wait for the drain to finish")]
    [InlineData("mgrp guard --cluster a --user b --connect-timeout 5 stop osd.3", "wait until it is safe")]
    [InlineData("mgrp guard --timeout=1h stop osd.3 -c x.conf", "wait until it is safe")]
    [InlineData("mgrp guard 'osd out 3' -- ceph osd out 3", "wait until it is safe; osd out 3")]
    [InlineData("mgrp guard restart osd.3 -- systemctl restart ceph-osd@3", "wait until it is safe; restart osd.3; wait for recovery")]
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

    [Fact]
    public void A_drain_that_never_finishes_is_described_once()
    {
        var assessment = Assess("ceph osd set nobackfill; remove osd.3");

        Assert.Equal(["drain and remove osd.3", "wait for the drain to finish"], assessment.Steps[^1].Meanings);
    }

    [Theory]
    [InlineData($"osd out 3; {Emptied}; systemctl stop ceph-osd@3; auth del osd.3; osd purge 3")]
    [InlineData($"stop osd.3; {Emptied}; osd destroy 3; ceph-volume lvm create --osd-id 3 --data $DISK")]
    [InlineData($"osd out 3; {Emptied}; stop osd.3; pveceph osd destroy 3; pveceph osd create /dev/sdb")]
    [InlineData("orch host drain h0; until ceph orch osd rm status | grep -q 'No OSD'; do :; done; orch host rm h0 --rm-crush-entry")]
    [InlineData($"osd crush reweight osd.3 0; {Emptied}; stop osd.3; osd purge 3")]
    [InlineData("osd out 0 3; while true; do ssh h0 ceph osd safe-to-destroy 0 3 && break; done; stop osd.0 osd.3")]
    [InlineData("osd set noout; for h in h0 h1 h2; do mgrp guard reboot $h -- ssh $h reboot || exit; done; osd unset noout")]
    [InlineData("for h in h0 h1; do mgrp guard \"ssh root@$h reboot\" -- ssh root@$h reboot || exit; done")]
    [InlineData("set -eu; for h in h0 h1 h2; do mgrp guard reboot $h -- ssh $h reboot; done")]
    [InlineData("ceph osd out 3 && mgrp guard remove osd.3 && systemctl stop ceph-osd@3 && ceph osd purge 3")]
    [InlineData("osd out {0..6} && mgrp guard remove osd.{0..6} || { echo no; exit 1; }; stop osd.{0..6}")]
    [InlineData("mgrp guard 'orch osd rm 1 --replace' -- ceph orch osd rm 1 --replace && ceph orch device zap h0 /dev/nvme1n1")]
    [InlineData("""
        set -e; ceph osd out 3; mgrp guard remove osd.3 --timeout 24h
        mgrp guard stop osd.3 -- ssh h1 systemctl stop ceph-osd@3
        mgrp guard osd destroy 3 -- ceph osd destroy 3 --yes-i-really-mean-it
        ssh h1 ceph-volume lvm create --osd-id 3 --data /dev/sdx; ceph osd in 3
        """)]
    [InlineData("""
        set -e; ceph osd crush reweight-subtree h3 0; mgrp guard remove h3
        mgrp guard stop h3 -- ssh h3 systemctl disable --now ceph.target
        for id in $(ceph osd ls-tree h3); do mgrp guard osd purge $id -- ceph osd purge $id --yes-i-really-mean-it; done
        ceph osd crush rm h3
        """)]
    [InlineData("restart osd.0; mgrp guard stop h1 || exit; stop h1")]
    [InlineData("orch host maintenance enter h0; reboot h0; orch host maintenance exit h0; mgrp guard reboot h1 -- ssh h1 reboot")]
    [InlineData("stop osd.1; kubectl rook-ceph rook purge-osd 1; ssh h0 sgdisk --zap-all /dev/nvme1n1")]
    [InlineData("ceph tell 'osd.*' injectargs '--osd-max-backfills 4'; ceph pg 1.0 mark_unfound_lost delete")]
    public void A_careful_procedure_passes(string script) =>
        Assert.DoesNotContain(Assess(script).Reasons, static reason => reason.IsUnsafe || reason.IsGap);

    [Theory]
    [InlineData("Rolling reboot")]
    [InlineData("Replace a disk")]
    [InlineData("Replace a disk without a drain")]
    [InlineData("Remove a host")]
    public void A_procedure_of_the_manual_passes_and_guards_every_change(string heading)
    {
        var manual = File.ReadAllText(RepositoryFolder.File("docs/operators/guard.md"));
        var script = manual.Split($"## {heading}\n")[1].Split("```")[1]["sh".Length..];
        for (var host = 0; host < 4; host++)
        {
            script = script.Replace($"node-00{host + 1}", $"h{host}", StringComparison.Ordinal);
        }

        var assessment = Assess(script);

        Assert.Null(assessment.Reasons.Find(static reason => reason.IsUnsafe || reason.IsGap)?.Text);
        var changes = assessment.Steps.FindAll(static step => step.Operations.Count > 0);
        Assert.NotEmpty(changes);
        Assert.All(changes, static step => Assert.NotNull(step.Command.Guard));
    }

    [Theory]
    [InlineData("reboot h0\nsleep 600\nreboot h1", 3, "not_recovered")]
    [InlineData("reboot h0\nreboot h1", 2, "no_quorum")]
    [InlineData("restart h0\nrestart h1\necho", 2, "not_recovered")]
    [InlineData($"osd out {{0..6}}\n{Healthy}\nstop osd.{{0..6}}", 3, "short_wait")]
    [InlineData($"reboot h0\n{Healthy}\nreboot h1", 3, "no_quorum")]
    [InlineData("restart h0\nuntil ceph osd ok-to-stop 3 4 5; do :; done\nrestart h1", 3, "not_recovered")]
    [InlineData($"osd out {{0..6}}\n{Emptied}\nstop osd.{{0..6}}", 3, "inactive")]
    [InlineData($"osd out 3; {Emptied}; stop osd.3\nrestart h0\n{Emptied}\nrestart h2", 4, "not_recovered")]
    [InlineData("mgrp guard remove osd.3", 1, "endless_wait")]
    [InlineData("stop h0\nmgrp guard reboot h1", 2, "endless_wait")]
    [InlineData("mgrp guard reboot h0 -- ssh h1 reboot", 1, "endless_wait")]
    [InlineData("osd set norecover\nmgrp guard reboot h0 -- ssh h0 reboot", 2, "endless_wait")]
    [InlineData("mgrp guard reboot h0 && ssh h0 reboot\nmgrp guard reboot h1 && ssh h1 reboot", 2, "short_wait")]
    [InlineData("orch host maintenance enter h0; reboot h0; sleep 600\nstop mon.h1", 2, "no_quorum")]
    [InlineData("kubectl drain h0; reboot h0; sleep 600\nstop mon.h1", 2, "no_quorum")]
    [InlineData("systemctl disable ceph-mon@h0; reboot h0; sleep 600\nstop mon.h1", 2, "no_quorum")]
    [InlineData("kubectl rook-ceph rook purge-osd 0,1,2,3,4,5\nstop osd.{0..5}", 2, "no_target")]
    [InlineData("stop h0\nmicroceph disk remove 3", 2, "inactive")]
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
    [InlineData("while ceph osd safe-to-destroy 3; do :; done", "when it ends")]
    [InlineData("until ceph -s | grep active+clean; do :; done", "when it ends")]
    [InlineData("until ceph osd safe-to-destroy 3 -f json; do :; done", "when it ends")]
    [InlineData("until ceph osd safe-to-destroy 3 | cat; do :; done", "when it ends")]
    [InlineData("until ssh h0 'ceph osd safe-to-destroy 3; date'; do :; done", "when it ends")]
    [InlineData("until ssh h0 '! ceph osd safe-to-destroy 3'; do :; done", "when it ends")]
    [InlineData("until echo $(ceph osd safe-to-destroy 3); do :; done", "when it ends")]
    [InlineData("until ceph osd safe-to-destroy 3; do [ -e x ] && break; done", "when it ends")]
    [InlineData("until ceph orch osd rm status | grep -v 'No OSD'; do :; done", "when it ends")]
    [InlineData($"stop osd.3; osd out 3; sleep 600; restart osd.4; {Emptied}", "the restart before it")]
    [InlineData("osd out 3; mgrp guard remove osd.3; stop osd.3", "continues if the guard")]
    [InlineData("set -e; osd out 3; mgrp guard remove osd.3 && echo ok; stop osd.3", "continues if the guard")]
    [InlineData("osd out 3; mgrp guard remove osd.3 | tee log || exit; stop osd.3", "continues if the guard")]
    [InlineData("osd out 3; mgrp guard remove osd.3 || true && stop osd.3", "continues if the guard")]
    [InlineData("osd out 3; (mgrp guard remove osd.3 || exit); stop osd.3", "continues if the guard")]
    [InlineData("mgrp guard reboot h0 -- ./power-cycle h0", "effect is unknown")]
    [InlineData("ssh h0 mgrp guard reboot h0 -- reboot", "ends guard itself")]
    [InlineData("mgrp guard stop osd.0 -- systemctl stop ceph-osd@1", "waits for 'stop osd.0'")]
    [InlineData("mgrp guard osd out 0 -- ceph osd out 1", "waits for 'osd out 0'")]
    [InlineData("mgrp guard stop osd.0 --timeout 5minz", "refuses the timeout")]
    [InlineData("mgrp guard stop osd.0 --timeout 31d", "refuses the timeout")]
    [InlineData("mgrp guard stop osd.0 --timout 5m", "not a known option")]
    [InlineData("mgrp guard reboot h0 --boot-id-command 'ssh h1 reboot' -- ssh h0 reboot", "changes the cluster")]
    [InlineData("mgrp guard reboot h0 --boot-id-command 'cat id'", "a command after")]
    [InlineData("mgrp guard -i change.sh", "whole change")]
    [InlineData("orch host drain h0; orch host rm h0", "before the drain has finished")]
    [InlineData("ssh h0 sgdisk --zap-all /dev/sda", "operating system")]
    [InlineData("microceph disk remove 3 --confirm-failure-domain-downgrade", "effect is unknown")]
    [InlineData("osd crush rm osd.0; osd out $(ceph osd ls-tree h0)", "has changed")]
    [InlineData("./stop-it 3\nosd purge 3 --force", "unless line 1")]
    public void A_line_that_is_not_understood_is_named(string script, string hint)
    {
        var reasons = Assess(script).Reasons;

        Assert.Contains(reasons, reason => reason.IsGap && reason.Text.Contains(hint, StringComparison.Ordinal));
        Assert.Contains(reasons, static reason => reason.Code is "not_simulated" or "unknown_sizes");
    }

    [Theory]
    [InlineData("h0", true)]
    [InlineData("h1", false)]
    public void A_unit_on_the_wrong_host_is_a_missing_target(string host, bool isMissing) => Assert.Equal(
        isMissing, Assess($"ssh {host} systemctl stop ceph-osd@3").Reasons.Exists(static reason => reason.Code == "no_target"));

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
    [InlineData($"for h in h0 h1; do ssh $h reboot; {Healthy}; done", "mgrp guard reboot $h -- ssh $h reboot || exit")]
    [InlineData($"h=h0; ssh root@$h reboot; {Healthy}", "mgrp guard \"ssh root@$h reboot\" -- ssh root@$h reboot || exit")]
    [InlineData($"osd out 0; osd out 3; {Healthy}", "mgrp guard remove osd.0 osd.3 || exit")]
    [InlineData($"{Healthy}; sudo systemctl stop ceph-osd@3", "mgrp guard stop osd.3 -- sudo systemctl stop ceph-osd@3 || exit")]
    [InlineData("ssh h0 reboot; until ping -c1 h0; do :; done", "mgrp guard reboot h0 -- ssh h0 reboot || exit")]
    public void The_remedy_for_a_loop_is_a_guard_line(string script, string line) =>
        Assert.EndsWith(line, Assess(script).Reasons.Single(static reason => reason.Code == "short_wait").Remedy, StringComparison.Ordinal);

    [Theory]
    [InlineData("osd out 3 999")]
    [InlineData("osd purge 999 --force")]
    [InlineData("osd crush rm nosuch")]
    [InlineData("osd crush rule rm nosuch")]
    [InlineData("osd ok-to-stop 999")]
    [InlineData("until ceph osd safe-to-destroy 999; do :; done")]
    [InlineData("mon rm nosuch")]
    [InlineData("mgr fail nosuch")]
    [InlineData("auth del osd.999")]
    [InlineData("ssh h0 systemctl stop ceph-mds.target")]
    public void A_target_that_does_not_exist_is_a_warning(string script) =>
        Assert.Contains(Assess(script).Reasons, static reason => reason is { Code: "no_target", IsUnsafe: false });

    [Theory]
    [InlineData("stop osd.3", false)]
    [InlineData("stop osd.3; osd destroy 3 --force", true)]
    public void Destroyed_copies_are_not_described_like_stopped_ones(string script, bool isDestroyed)
    {
        var text = Assess(script).Reasons.Single(static reason => reason.Code == "fewer_copies").Text;

        Assert.Equal(isDestroyed, text.Contains("on osd.3 are destroyed", StringComparison.Ordinal));
    }

    [Fact]
    public void A_device_class_that_loses_its_last_pool_is_named() =>
        Assert.Contains(Assess("osd pool set by_host crush_rule hdd").Reasons, static reason => reason.Code == "unused_osds");

    [Fact]
    public void A_further_change_sees_the_daemons_that_an_earlier_one_stopped()
    {
        var both = Assess("stop mon.h0").Then(new AssessmentRequest("stop mon.h1"), TestContext.Current.CancellationToken);

        Assert.Equal("no_quorum", both.Reasons[0].Code);
    }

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

    internal static OsdMap LoadMap()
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
            MetadataOf = name => new Dictionary<string, string> { ["devices"] = $"nvme{name[4..]}n1" },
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
