using MgrPlatform.Modules.Features.Schedules;

namespace MgrPlatform.Modules.Tests.Schedules;

public sealed class ScheduleMachineTests
{
    private static readonly DateTimeOffset Zero = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly List<ScheduleEffect.Start> _started = [];
    private ScheduleMachine _machine = new();
    private ScheduleSettings _settings = new(IntervalTiming.FromSeconds(60), IsReady: true);
    private ScheduleRecord? _stored;
    private string? _storeError;
    private DateTimeOffset _now = Zero;

    public ScheduleMachineTests() => At(0);

    private IEnumerable<double> Dues => _started.Select(static run => (run.Due - Zero).TotalSeconds);

    [Fact]
    public void A_due_run_waits_for_the_statistics_and_is_not_skipped()
    {
        _settings = _settings with { Obstacle = "OSD statistics" };
        At(70);
        Assert.Empty(_started);
        Assert.NotNull(_machine.WakeAt);

        _settings = _settings with { Obstacle = null };
        At(71);
        Assert.Equal([60], Dues);
    }

    [Fact]
    public void The_first_run_is_one_interval_after_the_first_start_even_across_a_failover()
    {
        _machine = new ScheduleMachine();
        At(59);
        Assert.Empty(_started);
        Assert.Equal(Zero.AddSeconds(60), _machine.WakeAt);

        At(60);
        Assert.Equal([new ScheduleEffect.Start(Zero.AddSeconds(60), null, IsManual: false)], _started);
    }

    [Fact]
    public void Runs_that_are_due_during_a_long_run_merge_into_one_that_follows_it()
    {
        At(61);
        At(250);
        Assert.Equal([60], Dues);

        Finish();
        Assert.Equal([60, 240], Dues);
        Assert.Equal(Zero.AddSeconds(60), _started[1].Previous);
        Finish();
        Assert.Equal(Zero.AddSeconds(300), _machine.WakeAt);
    }

    [Fact]
    public void Runs_that_fall_into_a_pause_are_skipped()
    {
        _settings = _settings with { IsPaused = true };
        At(200);
        _settings = _settings with { IsPaused = false, ResumedAt = _now };
        At(239);
        At(240);

        Assert.Equal([240], Dues);
    }

    [Fact]
    public void A_manual_run_works_in_a_pause_and_does_not_move_the_timer()
    {
        _settings = _settings with { IsPaused = true };
        At(10);
        Step(new ScheduleInput.Requested());
        Finish();
        _settings = _settings with { IsPaused = false };
        At(60);

        Assert.Equal([(true, null), (false, Zero.AddSeconds(10))], _started.Select(static run => (run.IsManual, run.Previous)));
        Assert.Equal([10, 60], Dues);
    }

    [Fact]
    public void A_run_that_a_crash_interrupts_is_reported_after_the_grace_period_and_not_repeated()
    {
        At(60);
        _machine = new ScheduleMachine();
        At(62);
        At(91);
        Assert.True(_machine.IsBusy);

        At(92);
        Assert.Equal((false, ScheduleMachine.Interrupted), (_stored!.IsRunning, _stored.Error));
        At(120);
        Finish();
        Assert.Equal([60, 120], Dues);
        Assert.Equal("", _stored.Error);
    }

    [Fact]
    public void A_run_that_did_not_reach_the_module_stays_due()
    {
        At(60);
        Step(new ScheduleInput.NotStarted());
        Assert.Null(_stored!.LastDue);

        At(61);
        Assert.Equal(_started[0], _started[1]);
    }

    [Fact]
    public void A_changed_cron_expression_does_not_catch_up_on_times_before_the_change()
    {
        _settings = _settings with { Timing = CronTiming.Parse("0 12 * * *", "UTC") };
        At(0);
        _settings = _settings with { Timing = CronTiming.Parse("0 2 * * *", "UTC") };
        At(3 * 3600);

        Assert.Empty(_started);
        Assert.Equal(Zero.AddHours(26), _machine.WakeAt);
    }

    [Theory]
    [InlineData(59, 120)]
    [InlineData(-600, -540)]
    [InlineData(-86400, -86340)]
    public void After_the_clock_is_set_back_nothing_is_repeated_and_the_next_run_is_one_interval_away(int now, int next)
    {
        At(60);
        Finish();
        At(now);

        Assert.Equal([60], Dues);
        Assert.Equal(Zero.AddSeconds(next), _machine.WakeAt);
    }

    [Theory]
    [InlineData("* * * * *", 60)]
    [InlineData("0 2 * * *", 3000 + 86400)]
    public void After_the_clock_is_set_back_a_frequent_cron_schedule_goes_on_and_a_daily_one_is_not_repeated(string cron, int wait)
    {
        _settings = _settings with { Timing = CronTiming.Parse(cron, "UTC") };
        At(0);
        At(7200);
        Finish();
        At(7200 - 3000);

        Assert.Equal([7200], Dues);
        Assert.Equal(_now.AddSeconds(wait), _machine.WakeAt);
    }

    [Fact]
    public void A_pause_that_ended_before_the_clock_was_set_back_does_not_stop_the_schedule()
    {
        _settings = _settings with { ResumedAt = Zero.AddSeconds(30) };
        At(-3000);
        At(-2940);

        Assert.Equal([-2940], Dues);
    }

    [Fact]
    public void A_store_that_cannot_be_written_is_reported_until_a_run_starts()
    {
        _storeError = "no space left";
        At(60);
        At(70);
        Assert.Equal(("no space left", 0), (_machine.StoreError, _started.Count));

        _storeError = null;
        At(80);
        At(81);
        Assert.Equal((null, 1), (_machine.StoreError, _started.Count));
    }

    private void At(int seconds)
    {
        _now = Zero.AddSeconds(seconds);
        Step(new ScheduleInput.Tick());
    }

    private void Finish() => Step(new ScheduleInput.Finished(""));

    /// <summary>With monitors that respond at once.</summary>
    private void Step(ScheduleInput input)
    {
        List<ScheduleEffect> effects = [];
        _machine.Step(input, _settings, _now, effects);
        switch (effects.SingleOrDefault())
        {
            case ScheduleEffect.Load:
                Step(new ScheduleInput.Loaded(_stored));
                break;
            case ScheduleEffect.Save when _storeError is not null:
                Step(new ScheduleInput.StoreFailed(_storeError));
                break;
            case ScheduleEffect.Save save:
                _stored = save.Record;
                Step(new ScheduleInput.Saved());
                break;
            case ScheduleEffect.Start start:
                _started.Add(start);
                break;
            default:
                break;
        }
    }
}
