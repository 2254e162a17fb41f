using MgrPlatform.Plugins.Diagnose.Scrubs;

namespace MgrPlatform.Plugins.Diagnose.Tests.Scrubs;

/// <summary>Pools of 3 copies on 20 OSDs. With Ceph's defaults, a deep scrub is late after 12.25 days.</summary>
public sealed class ScrubReportTests
{
    private const double Day = 86400;
    private const string Clean = "active+clean";
    private const string Scrubbing = "active+clean+scrubbing+deep";

    private readonly Dictionary<string, ScrubOption> _options = [];
    private readonly HashSet<string> _flags = [];
    private int _release = 20;

    [Fact]
    public void A_pool_that_is_on_schedule_has_its_rates_and_no_finding()
    {
        var report = Report(Steady(cycleDays: 7));

        Assert.Empty(report.Findings);
        Assert.Equal(100, report.Backlogs[0].RequiredPgsPerDay, tolerance: 0.01);
        Assert.Equal(100, report.Backlogs[0].AchievedPgsPerDay!.Value, tolerance: 2);
    }

    [Fact]
    public void A_flag_explains_only_its_own_kind_of_scrub()
    {
        _flags.Add("noscrub");

        var report = Report(Pool(static _ => 20, shallowDays: 20));

        Assert.Equal(["PG_NOT_SCRUBBED"], Assert.Single(report.Findings).Explains);
        Assert.Equal("PG_NOT_DEEP_SCRUBBED", Assert.Single(report.Unexplained).Id);
    }

    [Fact]
    public void The_rate_after_a_pause_excludes_the_pause()
    {
        // 50 scrubs in the last 6 hours, a pause of 5 days, and 300 late PGs. One more becomes late every 0.02 days.
        var report = Report(Pool(static index => index < 50 ? index * 0.005 : 5.25 + ((index - 50) * 0.02)));

        Assert.Equal(Harm.None, Assert.Single(report.Findings).Harm);
        Assert.Equal(200, report.Backlogs[0].AchievedPgsPerDay!.Value, tolerance: 5);
        Assert.Equal(300 / (200.0 - 50), report.Backlogs[0].Forecast()!.Value / Day, tolerance: 0.1);
    }

    [Fact]
    public void Scrubs_that_have_just_resumed_have_no_rate_and_blame_nothing()
    {
        var report = Report(Pool(static index => index < 20 ? 0.001 : 20));

        Assert.Equal("SCRUB_CATCHING_UP", Assert.Single(report.Findings).Id);
        Assert.Null(report.Backlogs[0].AchievedPgsPerDay);
        Assert.Null(report.Backlogs[0].Forecast());
    }

    [Fact]
    public void Scrubs_that_have_stopped_get_no_forecast()
    {
        var report = Report(Pool(static index => index < 690 ? 0.3 + (index * 0.005) : 20));

        Assert.Empty(report.Findings);
        Assert.Single(report.Unexplained);
        Assert.Null(report.Backlogs[0].Forecast());
    }

    [Fact]
    public void A_scrub_cycle_over_the_limit_gets_a_longer_interval_that_also_covers_a_tiny_pool()
    {
        var report = Report(Steady(cycleDays: 18.5, Scrubbing), new ScrubPool(".mgr", [new ScrubPg(Clean, [0, 1, 2], Day, 15 * Day)]));

        Assert.Equal("ceph osd pool set p deep_scrub_interval 2073600", Assert.Single(report.Findings).Fix);
        Assert.Empty(report.Unexplained);
    }

    [Theory]
    [InlineData(22, 6, "SCRUB_TIME_WINDOW")]
    [InlineData(1, 0, "SCRUB_INTERVAL_TOO_SHORT")]
    [InlineData(5, 5, "SCRUB_INTERVAL_TOO_SHORT")]
    public void A_window_is_the_cause_only_if_scrubs_would_keep_up_without_it(int begin, int end, string id)
    {
        Set("osd", "osd_scrub_begin_hour", $"{begin}");
        Set("osd", "osd_scrub_end_hour", $"{end}");

        Assert.Equal(id, Assert.Single(Report(Steady(cycleDays: 20, Scrubbing)).Findings).Id);
    }

    [Theory]
    [InlineData(16, 2, "SCRUB_LOAD_THRESHOLD")]
    [InlineData(16, 8, null)]
    [InlineData(20, 2, null)]
    public void The_load_is_suspected_only_where_a_low_threshold_applies(int release, double shallowDays, string? id)
    {
        _release = release;

        Assert.Equal(id, Report(Pool(static _ => 20, shallowDays)).Findings.SingleOrDefault()?.Id);
    }

    [Theory]
    [InlineData(16, "ceph config set osd osd_scrub_min_interval 151200")]
    [InlineData(20, null)]
    public void A_long_minimum_interval_delays_deep_scrubs_only_in_older_releases(int release, string? fix)
    {
        _release = release;
        Set("osd", "osd_scrub_min_interval", "518400");

        Assert.Equal(fix, Report(Pool(static _ => 13, shallowDays: 6.5)).Findings.SingleOrDefault()?.Fix);
    }

    [Fact]
    public void A_value_from_ceph_conf_gets_no_command()
    {
        _options["osd osd_max_scrubs"] = new ScrubOption("osd_max_scrubs", "0", IsLocal: true);

        var finding = Assert.Single(Report(Pool(static _ => 20)).Findings);

        Assert.Null(finding.Fix);
        Assert.Contains("Change osd_max_scrubs in the daemons' ceph.conf", finding.Advice, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("false", "SCRUB_PG_NOT_CLEAN SCRUB_RECOVERY")]
    [InlineData("true", "SCRUB_PG_NOT_CLEAN")]
    public void Recovery_blocks_scrubs_of_its_PG_and_by_default_of_other_PGs_on_its_OSDs(string duringRecovery, string ids)
    {
        Set("osd", "osd_scrub_during_recovery", duringRecovery);
        ScrubPg[] pgs = [new("active+remapped+backfilling", [0, 1], Day, 20 * Day) { Targets = [2] }, new(Clean, [2, 3], Day, 20 * Day)];

        Assert.Equal(ids.Split(' '), Report(new ScrubPool("p", pgs)).Findings.Select(static finding => finding.Id));
    }

    [Theory]
    [InlineData(1, "SCRUB_COMMON_OSD osd.7")]
    [InlineData(10, "SCRUB_CATCHING_UP scrubs")]
    public void An_osd_is_blamed_only_if_many_of_its_pgs_are_late(int every, string cause)
    {
        var pgs = Steady(cycleDays: 7).Pgs
            .Select((pg, index) => pg.Acting.Contains(7) && index % every == 0 ? pg with { DeepAge = 20 * Day } : pg);

        var finding = Assert.Single(Report(new ScrubPool("p", [.. pgs])).Findings);

        Assert.Equal(cause, $"{finding.Id} {finding.Subject}");
    }

    [Theory]
    [InlineData(16, null)]
    [InlineData(20, "ceph config rm osd.7 osd_mclock_max_capacity_iops_hdd")]
    public void A_low_capacity_matters_only_with_mclock(int release, string? fix)
    {
        _release = release;
        Set("osd.7", "osd_mclock_max_capacity_iops_hdd", "0.4");

        Assert.Equal(fix, Report(Pool(static _ => 20, shallowDays: 8)).Findings.SingleOrDefault()?.Fix);
    }

    [Theory]
    [InlineData("Reserving. Waiting 29s for OSD.7 (3/3)")]
    [InlineData("Blocked! locked objects (for 300s)")]
    public void Scrubs_that_all_wait_are_no_reason_for_a_longer_interval(string schedule)
    {
        var pgs = Steady(cycleDays: 20, Scrubbing).Pgs.Select(pg => pg.IsScrubbing ? pg with { Schedule = schedule } : pg);

        var report = Report(new ScrubPool("p", [.. pgs]));

        Assert.Empty(report.Findings);
        Assert.Contains(schedule, Assert.Single(report.Unexplained).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(16, "osd_scrub_sleep")]
    [InlineData(20, "osd_mclock_profile")]
    public void Slow_scrubs_name_the_option_that_the_scheduler_obeys(int release, string option)
    {
        _release = release;

        Assert.Contains(option, Assert.Single(Report(Steady(cycleDays: 20, Scrubbing)).Findings).Evidence[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(18, 1, true)]
    [InlineData(19, 1, false)]
    [InlineData(19, 0, true)]
    public void From_19_only_the_recovery_of_the_primary_stops_a_scrub(int release, int recovering, bool isBlamed)
    {
        _release = release;

        var report = Report(new ScrubPool("p", [new(Clean, [0, 1], Day, 20 * Day), new("active+recovering", [recovering, 2], Day, Day)]));

        Assert.Equal(isBlamed, report.Findings.Any(static finding => finding.Id == "SCRUB_RECOVERY"));
    }

    [Fact]
    public void The_target_of_an_asynchronous_recovery_starts_no_scrub()
    {
        ScrubPg[] pgs = [new("active+recovering+remapped", [0, 1], Day, Day) { Targets = [2] }, new(Clean, [2, 3], Day, 20 * Day)];

        Assert.Equal("SCRUB_RECOVERY", Assert.Single(Report(new ScrubPool("p", pgs)).Findings).Id);
    }

    private static ScrubPool Steady(double cycleDays, string state = Clean) => Pool(index => (index + 0.5) * cycleDays / 700, state: state);

    /// <param name="state">That of every 50th PG.</param>
    private static ScrubPool Pool(Func<int, double> deepDays, double shallowDays = 1, string state = Clean)
    {
        var random = new Random(1);
        return new ScrubPool("p", [.. Enumerable.Range(0, 700).Select(index => new ScrubPg(
            index % 50 == 0 ? state : Clean, [.. Enumerable.Range(0, 20).OrderBy(_ => random.Next()).Take(3)],
            Math.Min(shallowDays, deepDays(index)) * Day, deepDays(index) * Day))]);
    }

    private void Set(string who, string name, string value) => _options[$"{who} {name}"] = Unset(name) with { Value = value, Who = who };

    private ScrubOption Unset(string name)
    {
        var value = name switch
        {
            "mon_warn_pg_not_deep_scrubbed_ratio" => "0.75",
            "mon_warn_pg_not_scrubbed_ratio" or "osd_scrub_interval_randomize_ratio" => "0.5",
            "osd_deep_scrub_interval" or "osd_scrub_max_interval" => "604800",
            "osd_scrub_min_interval" => "86400",
            "osd_deep_scrub_interval_cv" => "0.2",
            "osd_scrub_during_recovery" => "false",
            "osd_scrub_load_threshold" => _release < 20 ? "0.5" : "10",
            "osd_max_scrubs" => _release < 18 ? "1" : "3",
            "osd_op_queue" => _release < 17 ? "wpq" : "mclock_scheduler",
            "osd_mclock_max_capacity_iops_hdd" => "315",
            _ => "0",
        };
        return new ScrubOption(name, value) { Default = value };
    }

    private ScrubReport Report(params ScrubPool[] pools)
    {
        var options = new ScrubOptions(
            name => _options.GetValueOrDefault($"mgr {name}") ?? Unset(name),
            (osd, name) => _options.GetValueOrDefault($"osd.{osd} {name}") ?? _options.GetValueOrDefault($"osd {name}") ?? Unset(name),
            _ => new ScrubOsd(_release, IsRotational: true));
        return ScrubReport.Of(new ScrubState(DateTimeOffset.UnixEpoch, _flags, pools, options), ScrubKind.All);
    }
}
