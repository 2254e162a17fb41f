using System.Buffers;
using System.Text.Json;
using MgrPlatform.Commands;
using MgrPlatform.Contract;
using MgrPlatform.Manager.Pg;
using MgrPlatform.Manager.State;
using MgrPlatform.Placement.Assessments;
using MgrPlatform.PluginSdk;
using MgrPlatform.PluginSdk.Placement;
using MgrPlatform.TestKit;
using MgrPlatform.Wire.Maps.Crush;
using MgrPlatform.Wire.Maps.Osd;
using MgrPlatform.Wire.Maps.Pg;
using MgrPlatform.Wire.Primitives;

namespace MgrPlatform.Placement.Tests;

public sealed class AssessmentTests
{
    private OsdMap _map = LoadMap();
    private PgMapSnapshot _statistics;
    private Func<int, string?> _hostnameOf = static _ => null;
    private bool _isStale;

    public AssessmentTests() => _statistics = RackReports.Report(_map, static _ => 0);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("osd out 3", "safe", "")]
    [InlineData("osd tree; ceph -s; osd set noout", "safe", "")]
    [InlineData("osd pause", "unsafe", "paused")]
    [InlineData("osd pause; osd unpause", "unsafe", "paused")]
    [InlineData("osd down 0 1 2 3 4 5 6", "unsafe", "inactive")]
    [InlineData("osd crush rule create-replicated x h0 host; osd pool set by_host crush_rule x", "unsafe", "unplaced")]
    [InlineData("osd out all", "unsafe", "inactive")]
    [InlineData("osd pool set by_host size 2", "warning", "fewer_copies")]
    [InlineData("osd pool set by_host min_size 3", "warning", "failure_stops_io")]
    [InlineData("osd pool set by_host crush_rule hdd", "warning", "much_data")]
    [InlineData("osd require-osd-release reef", "warning", "not_simulated")]
    [InlineData("systemctl stop ceph-osd@3", "warning", "degraded")]
    [InlineData("config set osd osd_memory_target 4G", "warning", "not_simulated")]
    [InlineData("osd pool set by_host pg_autoscale_mode on", "warning", "not_simulated")]
    [InlineData("osd pool set by_host compression_mode force", "warning", "not_simulated")]
    [InlineData("osd unset noup", "warning", "not_simulated")]
    [InlineData("mon ok-to-stop a", "warning", "not_simulated")]
    [InlineData("osd ok-to-stop 3", "safe", "")]
    [InlineData("osd ok-to-stop 0 1 2 3 4 5 6", "unsafe", "check_failed")]
    [InlineData("osd safe-to-destroy 3", "unsafe", "check_failed")]
    [InlineData("osd pool set-quota by_host max_bytes 1000", "unsafe", "quota")]
    [InlineData("osd pool set-quota by_host max_bytes 1000000000", "safe", "")]
    [InlineData("osd pool rename by_host other", "warning", "locks_out_clients")]
    [InlineData("osd blocklist add 192.0.2.1", "warning", "locks_out_clients")]
    [InlineData("auth rm client.web", "warning", "locks_out_clients")]
    [InlineData("osd set-full-ratio 1.0", "warning", "full_ratio")]
    [InlineData("osd set-backfillfull-ratio 0.97", "warning", "full_ratio")]
    [InlineData("osd set-backfillfull-ratio 0.92", "safe", "")]
    [InlineData("osd set-full-ratio 0.001", "warning", "full_ratio")]
    [InlineData("ceph osd set-backfillfull-ratio 0.001; ceph osd out 3", "warning", "full_ratio")]
    [InlineData("for i in $ids; do ceph osd out $i; done", "warning", "not_simulated")]
    public void A_script_gets_a_verdict_with_its_reason(string script, string verdict, string code)
    {
        var reasons = Assess(script).Reasons;

        Assert.Equal(verdict, Reason.VerdictOf(reasons));
        Assert.Contains(code, reasons.Select(static reason => reason.Code).DefaultIfEmpty(""));
    }

    [Fact]
    public async Task The_moves_equal_those_of_a_what_if()
    {
        var model = await ModelChannel.LoadAsync(_map, _statistics);
        var expected = await model.WhatIfAsync(new PlacementChange { Out = [3, 20] }, Token);

        var assessment = Assess("osd out 3 20");

        Assert.NotEmpty(expected.Moves);
        Assert.Equal((expected.Moves.Count, expected.MovedBytes), (assessment.Movement.ShardCount, assessment.Movement.Bytes));
        Assert.True(_map.IsIn(3));
    }

    [Fact]
    public void A_refused_command_fails_with_its_line_and_an_ignored_one_has_a_reply()
    {
        var error = Assert.Throws<ModuleCallException>(() => Assess("osd out 1\nosd pool set nosuch size 2"));

        Assert.Equal((-Errno.NotFound, "line 2, 'osd pool set nosuch size 2': unrecognized pool 'nosuch'"), (error.Errno, error.Message));
        Assert.StartsWith("osd.99 does not exist", Assess("osd out 99").Steps[0].Reply, StringComparison.Ordinal);
    }

    [Fact]
    public void Data_that_does_not_fit_is_unsafe_but_an_osd_that_is_already_full_is_no_reason()
    {
        var fullest = _statistics.Osds.Values.Max(static osd => (long)(osd.Statfs.Total - osd.Statfs.Available));
        _statistics = RackReports.Report(_map, static _ => 0, size: (long)(fullest / 0.92));

        Assert.Contains(Assess("osd pool set by_host size 4").Reasons, static reason => reason is { Code: "full", IsUnsafe: true });
        Assert.Empty(Assess("osd set noout").Reasons);
        Assert.Equal("warning", Reason.VerdictOf(Assess("osd pool set by_host size 4; osd pool set by_host size 3").Reasons));
        Assert.Equal("unsafe", Reason.VerdictOf(Assess("osd pool set by_host size 4; sleep 9; osd pool set by_host size 3").Reasons));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_assessment_is_complete_only_if_the_monitors_have_returned_the_options(bool areKnown)
    {
        var history = new OsdMapHistory();
        history.Add(_map);
        var placement = new ClusterPlacement(history, () => _statistics) { Settings = () => areKnown ? OsdSettings.Defaults : null };
        var output = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(output))
        {
            placement.WriteAssessment(json, new AssessmentRequest("osd out 3"), Token);
        }

        Assert.Equal(areKnown, JsonElement.Parse(output.WrittenSpan).GetProperty("complete").GetBoolean());
    }

    [Fact]
    public void A_move_is_not_safe_with_unknown_or_stale_sizes()
    {
        _isStale = true;
        Assert.Equal("unknown_sizes", Assert.Single(Assess("osd out 3").Reasons).Code);

        _isStale = false;
        _statistics = PgMapSnapshot.Empty;
        var assessment = Assess("osd out 3");
        Assert.Contains(assessment.Reasons, static reason => reason.Code == "unknown_sizes");
        Assert.Null(assessment.Movement.Bytes);
    }

    [Theory]
    [InlineData("osd purge 3 --force")]
    [InlineData("osd destroy 3 --force")]
    [InlineData("osd lost 3 --yes-i-really-mean-it")]
    [InlineData("osd rm 3")]
    public void Giving_up_a_down_osd_is_unsafe_while_a_pg_may_need_it(string script)
    {
        _map = Assess("osd down 3 20").After.Map;

        Assert.True(LosesData(new PgStat { State = PgState.Down, Acting = [7], BlockedBy = [3] }));
        Assert.True(LosesData(new PgStat { State = PgState.Incomplete, Acting = [7], BlockedBy = [20, 3] }));
        Assert.True(LosesData(new PgStat { State = PgState.Stale | PgState.Active | PgState.Clean, Acting = [3] }));
        Assert.True(LosesData(new PgStat { State = PgState.Active, Stats = ObjectStatSum.Of((ObjectStat.ObjectsUnfound, 1)) }));
        Assert.True(LosesData(new PgStat { State = PgState.Unknown }));
        Assert.False(LosesData(new PgStat { State = PgState.Down, Acting = [7], BlockedBy = [20] }));
        Assert.False(LosesData(new PgStat { State = PgState.Stale | PgState.Active, Acting = [20] }));
        Assert.False(LosesData(new PgStat { State = PgState.Active | PgState.Degraded, Acting = [7, 14] }));

        bool LosesData(PgStat pg)
        {
            _statistics = RackReports.Report(_map, static _ => 0, firstPg: pg);
            return Assess(new AssessmentRequest(script)).Reasons.Exists(static reason => reason is { Code: "data_lost", IsUnsafe: true });
        }
    }

    [Fact]
    public void Stopping_the_source_of_a_recovery_is_unsafe_until_it_has_finished()
    {
        var osds = new PgMapper(_map).Map(new PgId(RackMap.ByHost, 0)).Up;
        PgShard[] source = [new(osds[0], PgShard.NoShard)];
        _statistics = RackReports.Report(_map, static _ => 0, firstPg: new PgStat
        {
            State = PgState.Active | PgState.Degraded | PgState.RecoveryWait,
            Up = osds,
            Acting = osds,
            AvailableNoMissing = source,
            ObjectLocations = [new PgLocation(source, 5)],
            Stats = ObjectStatSum.Of((ObjectStat.Objects, 5)),
        });

        var stop = Assess($"osd stop {osds[0]}");

        Assert.Equal(("inactive", "Wait until recovery and backfill have finished."), (stop.Reasons[0].Code, stop.Reasons[0].Remedy));
        Assert.Contains("Recovery has not finished for 1 PG.", stop.Present.DescribeConditions());
        Assert.Contains(stop.Before.Failures.Found, failure => failure.Domain.Name == $"osd.{osds[0]}");
        Assert.Equal("data_lost", Assess($"osd down {osds[0]}; osd purge {osds[0]} --force").Reasons[0].Code);
        Assert.Equal("warning", Reason.VerdictOf(Assess($"osd stop {osds[1]}").Reasons));
    }

    [Fact]
    public void A_down_osd_is_named_and_does_not_count_as_a_copy()
    {
        var osds = new PgMapper(_map).Map(new PgId(RackMap.ByHost, 0)).Up;
        Apply($"osd down {osds[0]}");

        var stop = Assess($"osd stop {osds[1]}");

        Assert.Equal($"1 OSD is down: osd.{osds[0]}.", stop.Present.DescribeConditions().First());
        Assert.Equal($"First start osd.{osds[0]}, and wait until recovery has finished.", stop.Reasons[0].Remedy);
        Assert.Contains(stop.Before.Failures.Found, failure => failure.Domain.Name == $"osd.{osds[1]}");
        Assert.Null(Assess("osd down all").Reasons[0].Remedy);
    }

    [Fact]
    public void Unsetting_noout_includes_marking_a_down_osd_out()
    {
        Assert.Contains(Assess("osd stop 3").Reasons, static reason => reason.Code == "marked_out");
        Assert.DoesNotContain(Assess("osd set noout; osd stop 3").Reasons, static reason => reason.Code == "marked_out");
        Apply("osd set noout; osd down 3");

        var assessment = Assess("osd unset noout");

        Assert.Contains(assessment.Reasons, static reason => reason.Code == "marked_out");
        Assert.Equal(Assess("osd out 3").Movement.ShardCount, assessment.Movement.ShardCount);
        Assert.Empty(Assess("osd add-noout 3; osd unset noout").Reasons);
    }

    [Fact]
    public void Reverting_a_change_before_its_backfill_moves_nothing()
    {
        var mistake = Assess("osd out 3");
        _map = mistake.After.Map;

        var revert = Assess("osd in 3").Movement;

        Assert.Equal(0, revert.ShardCount);
        Assert.Equal((mistake.Movement.ShardCount, mistake.Movement.Bytes), (revert.CancelledShards, revert.CancelledBytes));
    }

    [Fact]
    public void Nothing_is_safe_with_reports_from_an_earlier_mapping_or_with_an_unknown_feature()
    {
        var map = _map;
        OsdMap[] doubtful =
        [
            Assess("osd out 3").After.Map,
            map with { Daemons = map.Daemons with { RequireOsdRelease = Release.Umbrella } },
            map with { Client = map.Client with { Flags = (OsdMapFlags)(1 << 30) } },
            map with { Client = map.Client with { Flags = OsdMapFlags.NoDown } },
        ];
        Assert.True(Assess("osd set noscrub").IsComplete);

        Assert.All(doubtful, other =>
        {
            _map = other;
            var assessment = Assess("osd set noscrub");
            Assert.Equal((false, "warning"), (assessment.IsComplete, Reason.VerdictOf(assessment.Reasons)));
        });
    }

    [Fact]
    public void Crush_hosts_on_one_machine_fail_together()
    {
        Assert.DoesNotContain(Assess("").Before.Failures.Found, static failure => failure.IsExpected && failure.Domain.Type != "rack");

        _hostnameOf = static osd => osd < 7 ? "shared" : null;

        var failure = Assert.Single(Assess("").Before.Failures.Found, static failure => failure.Domain.Type == "machine");
        Assert.Equal(("shared", true), (failure.Domain.Name, failure.IsExpected));
        Assert.Contains(RackMap.ByHost, failure.StoppedPgs.Keys);
    }

    [Fact]
    public void The_recovery_from_a_failure_equals_marking_its_osds_out()
    {
        var cluster = Assess("");
        var simulator = new RecoverySimulator(cluster.Before, cluster.Before, cluster.Baseline.Usage, Token).Before;
        foreach (var (index, domain) in cluster.Before.Failures.Domains.Index())
        {
            var after = Assess(new AssessmentRequest($"osd out {string.Join(' ', domain.Osds)}")).After;

            var expected = after.Osds.Where(osd => after.UsedBy(osd) > cluster.Before.UsedBy(osd)).Max(after.LevelOf);
            Assert.Equal((domain.Name, expected), (domain.Name, simulator.FindFullestTarget(index)?.Level));
        }
    }

    [Theory]
    [InlineData("osd out 3")]
    [InlineData("osd out 0 1 2 3 4 5 6")]
    [InlineData("osd reweight 20 0.5")]
    [InlineData("osd down 3; osd purge 3 --force")]
    [InlineData("osd crush rename-bucket h0 other")]
    [InlineData("osd crush reweight osd.3 0")]
    [InlineData("osd pool set by_host size 2")]
    [InlineData("osd pool set by_host pg_num 256")]
    public void Sharing_the_recovery_with_the_present_cluster_changes_no_result(string command)
    {
        var cluster = Assess(command);

        var shared = new RecoverySimulator(cluster.Before, cluster.After, cluster.Baseline.Usage, Token).After;
        var reversed = new RecoverySimulator(cluster.After, cluster.Before, cluster.Baseline.Usage, Token).After;

        AssertEqualsAlone(cluster.After, shared);
        AssertEqualsAlone(cluster.Before, reversed);

        void AssertEqualsAlone(Outlook outlook, RecoveryTotals totals)
        {
            var alone = new RecoverySimulator(outlook, outlook, cluster.Baseline.Usage, Token).Before;
            var domains = Enumerable.Range(0, outlook.Failures.Domains.Count);
            Assert.Equal(domains.Select(alone.FindFullestTarget), domains.Select(totals.FindFullestTarget));
        }
    }

    [Fact]
    public async Task Upmap_items_have_the_effect_of_their_commands()
    {
        var model = await ModelChannel.LoadAsync(_map, _statistics);
        var drained = await model.WhatIfAsync(new PlacementChange { Out = [3] }, Token);
        var pairs = drained.Moves.DistinctBy(static move => move.Pg).ToDictionary(
            static move => move.Pg, static IReadOnlyList<(int From, int To)> (move) => [(move.Source, move.Target)]);
        var commands = pairs.Select(static pg => $"osd pg-upmap-items {pg.Key} {pg.Value[0].From} {pg.Value[0].To}\n");
        var expected = Assess("osd set-require-min-compat-client luminous --yes-i-really-mean-it\n" + string.Concat(commands));

        var assessment = Assess(new AssessmentRequest("") { UpmapItems = pairs });

        Assert.InRange(expected.Movement.ShardCount, 10, int.MaxValue);
        Assert.Equal(expected.Movement.Bytes, assessment.Movement.Bytes);
        Assert.Equal(expected.After.PgsOn(3), assessment.After.PgsOn(3));
    }

    [Fact]
    public void A_change_to_a_straw_bucket_is_not_called_safe()
    {
        var crush = _map.Client.Crush!;
        var straws = crush.Buckets.Select(static bucket =>
            bucket is null ? null : bucket with { Algorithm = CrushAlgorithm.Straw, Derived = bucket.Weights });
        _map = _map with { Client = _map.Client with { Crush = crush with { Buckets = [.. straws] } } };
        _statistics = RackReports.Report(_map, static _ => 0);

        Assert.Equal("not_simulated", Assert.Single(Assess("osd crush reweight osd.3 0").Reasons).Code);
    }

    [Fact]
    public void An_erasure_coded_pool_can_use_an_msr_rule()
    {
        var crush = _map.Client.Crush!;
        var id = crush.Rules.Count;
        CrushStep[] steps = [crush.Rules[0]!.Steps[0], new(CrushOperation.ChooseMsr, 6, 0), new(CrushOperation.Emit, 0, 0)];
        var rule = new CrushRule((byte)id, CrushRule.MsrIndependent, 1, 100, steps);
        crush = crush with { Rules = [.. crush.Rules, rule], RuleNames = new Dictionary<int, string>(crush.RuleNames) { [id] = "msr" } };
        _map = _map with { Client = _map.Client with { Crush = crush } };

        Assert.Equal(id, Assess("osd pool set by_rack crush_rule msr").After.Map.Client.Pools[RackMap.ByRack].CrushRule);
    }

    [Fact]
    public void Stretch_mode_refuses_an_erasure_coded_pool()
    {
        var stretch = new StretchMode(Enabled: true, BucketCount: 2, Degraded: 0, Recovering: 0, Bucket: 3);
        _map = _map with { Daemons = _map.Daemons with { StructVersion = OsdMapDaemonPart.StretchVersion, Stretch = stretch } };

        var error = Assert.Throws<ModuleCallException>(() => Assess("osd pool create ec 8 8 erasure"));

        Assert.Equal("pools must be replicated in stretch mode", error.Message);
    }

    [Fact]
    public void A_new_bucket_is_not_called_safe_if_the_tunables_forbid_straw2()
    {
        Assert.Empty(Assess("osd crush add-bucket spare rack").Reasons);

        var reasons = Assess("osd crush tunables firefly; osd crush add-bucket spare rack").Reasons;

        Assert.Contains(reasons, static reason => reason.Text.Contains("older than hammer", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("max_bytes 1000", "max_bytes 1000000", "")]
    [InlineData("max_bytes 1000", "max_bytes 1000000000", "quota_does_not_fit")]
    [InlineData("max_bytes 1000", "max_bytes 0", "quota_does_not_fit")]
    [InlineData("max_bytes 1000000", "max_bytes 0", "")]
    public void A_higher_quota_is_a_warning_if_it_lets_the_pool_fill_an_osd(string from, string to, string code)
    {
        Apply($"osd pool set-quota by_host {from}");

        Assert.Equal(code, string.Concat(Assess($"osd pool set-quota by_host {to}").Reasons.Select(static reason => reason.Code)));
    }

    [Theory]
    [InlineData(1_000_000, "")]
    [InlineData(1_000_000_000, "quota_does_not_fit")]
    public void An_object_quota_does_not_hide_the_growth_of_an_empty_pool(long bytes, string code)
    {
        Apply("osd pool set-quota by_rack max_objects 1000");
        Apply("osd pool set-quota by_rack max_bytes 1000");

        var reasons = Assess($"osd pool set-quota by_rack max_bytes {bytes}").Reasons;

        Assert.Equal(code, string.Concat(reasons.Select(static reason => reason.Code)));
    }

    [Fact]
    public void Unsetting_a_flag_is_a_warning_if_the_data_that_it_holds_back_does_not_fit()
    {
        _statistics = RackReports.Report(_map, static _ => 0, size: RackReports.Db * 3);
        _map = Assess("osd set nobackfill").After.Map;
        Assert.Empty(Assess("osd unset nobackfill").Reasons);

        _map = Assess("osd crush reweight osd.0 1000; osd set-full-ratio 0.7").After.Map;

        Assert.Contains(Assess("osd unset nobackfill").Reasons, static reason => reason.Code == "backfillfull");
    }

    [Fact]
    public void New_osds_receive_data()
    {
        var location = new Dictionary<string, string> { ["root"] = "default", ["rack"] = "r1", ["host"] = "new" };
        var osd = new NewOsd(RackReports.Size, RackReports.Db, 2, "hdd", location);

        var assessment = Assess(new AssessmentRequest("") { NewOsds = [osd, osd] });

        Assert.Equal([39, 40], assessment.NewOsds);
        Assert.All(assessment.NewOsds, id => Assert.True(assessment.After.UsedBy(id) > RackReports.Db));
    }

    private static OsdMap LoadMap()
    {
        var map = RackMap.Load();
        return map with { Daemons = map.Daemons with { FullRatio = 0.95f, BackfillFullRatio = 0.9f, NearFullRatio = 0.85f } };
    }

    private void Apply(string script)
    {
        _map = Assess(script).After.Map;
        _statistics = RackReports.Report(_map, static _ => 0);
    }

    private Assessment Assess(string script) => Assess(new AssessmentRequest(script) { Rebuilds = true });

    private Assessment Assess(AssessmentRequest request)
    {
        var history = new OsdMapHistory(); // It keeps only a part of each map.
        history.Add(_map);
        var usage = new ClusterUsage(new PgMapper(history.Find(_map.Epoch)!), _statistics);
        var baseline = new Baseline(_map, usage, OsdSettings.Defaults, _hostnameOf, _isStale);
        return Assessment.Of(baseline, request, Token);
    }
}
