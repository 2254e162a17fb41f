namespace MgrPlatform.Plugins.Diagnose.Scrubs;

/// <summary>Explains the PGs that are due and could be scrubbed, by the rate at which their pools get scrubs.</summary>
internal sealed class ScrubPace(ScrubState state, LatePgs pgs)
{
    private const string LoadThreshold = "osd_scrub_load_threshold";

    /// <summary>The default of 20.2, which a working host does not reach.</summary>
    private const double HighLoad = 10;

    /// <summary>The share of waiting PGs that must have idle OSDs before the load is suspected.</summary>
    private const double MinIdleShare = 0.9;

    private const double Headroom = 1.25;

    private readonly ScrubOptions _options = state.Options;
    private readonly HashSet<int> _scrubbing = [.. state.Pgs.Where(static pg => pg.IsScrubbing).SelectMany(static pg => pg.Acting)];
    private readonly HashSet<int> _waiting = [.. state.Pgs.Where(static pg => pg.IsWaiting).SelectMany(static pg => pg.Acting)];

    public void Explain()
    {
        var backlogs = pgs.Remaining.Select(static late => late.Backlog).Distinct().ToList();
        var behind = backlogs.Where(static backlog => !backlog.IsMoving || backlog.Cycle > backlog.Limit).ToHashSet();
        pgs.Explain(late => behind.Contains(late.Backlog) && IsLimitedByWindow(late), Window);

        // Scrubs that have started and all wait are limited neither by the load nor by the speed of the disks.
        if (_waiting.Count > 0 && _scrubbing.Count == 0)
        {
            return;
        }

        var idle = pgs.Remaining.GroupBy(static late => late.Backlog)
            .Where(group => behind.Contains(group.Key) && group.Count(HasIdleOsds) >= MinIdleShare * group.Count())
            .Select(static group => group.Key).ToHashSet();
        pgs.Explain(late => idle.Contains(late.Backlog) && ObeysLimits(late) && Threshold(late).Number < HighLoad, Load);

        // A small pool can have no recent scrub of its own. If its OSDs are busy, it waits in the same queues as the other pools.
        var moving = backlogs.Where(static backlog => backlog.IsMoving).ToHashSet();
        void ExplainWithWaiting(Func<Backlog, bool> matches, Func<List<LatePg>, Finding> describe)
        {
            if (pgs.Remaining.Any(late => moving.Contains(late.Backlog) && matches(late.Backlog)))
            {
                pgs.Explain(late => moving.Contains(late.Backlog) ? matches(late.Backlog) : !HasIdleOsds(late), describe);
            }
        }

        ExplainWithWaiting(behind.Contains, TooSlow);
        ExplainWithWaiting(static _ => true, static _ =>
            new Finding("SCRUB_CATCHING_UP", Harm.None, "scrubs", "Late PGs are being scrubbed, and nothing blocks them.")
            {
                Advice = "Scrubs that are requested by hand only add load. "
                    + Wording.Wait(TimeSpan.FromDays(1), "as many PGs are late", "see 'mgrp diagnose scrub-rates' for the bottleneck"),
            });
    }

    private bool HasIdleOsds(LatePg late) => !late.Pg.Acting.Any(osd => _scrubbing.Contains(osd) || _waiting.Contains(osd));

    private ScrubOption Threshold(LatePg late) => _options.Of(late.Pg.Primary, LoadThreshold);

    private ScrubWindow WindowOf(LatePg late) => ScrubWindow.Of(_options, late.Pg.Primary);

    /// <summary>Whether the time window and the load threshold apply to the PG.</summary>
    private bool ObeysLimits(LatePg late)
    {
        var kind = ScrubKind.Shallow;
        var deadline = late.Pool.Option(kind.PoolOption) ?? _options.Of(late.Pg.Primary, kind.IntervalOption).Number;
        return !_options.HasOneSchedule(late.Pg.Primary) || deadline == 0 || late.Pg.ShallowAge < deadline;
    }

    /// <summary>A window is not the cause if scrubs would also be too slow without it.</summary>
    private bool IsLimitedByWindow(LatePg late) =>
        WindowOf(late) is { Share: < 1 } window && ObeysLimits(late)
        && (late.Backlog.Rate.HasStopped || late.Backlog.Cycle * window.Share <= late.Backlog.Limit);

    private Finding Window(List<LatePg> taken)
    {
        var windows = taken.Select(WindowOf).Distinct().ToList();
        var narrowest = windows.MinBy(static window => window.Share)!;
        var cause = $"The OSDs start scrubs in only {narrowest.Hours * narrowest.Days} of the 168 hours of a week, which is not enough.";
        return new Finding("SCRUB_TIME_WINDOW", Harm.Slowness, narrowest.Limits.First().Name, cause)
        {
            Evidence = [$"They have {Wording.List(narrowest.Limits.Select(static option => $"{option}"))}, in their local time."],
            Advice = "Widen the window, or remove it. Scrubs then also compete with clients at other times.",
        }.WithReset(windows.SelectMany(static window => window.Limits));
    }

    private Finding Load(List<LatePg> taken)
    {
        var thresholds = taken.Select(Threshold).Distinct().ToList();
        var cause = $"The load of the OSD hosts is probably above {OptionFix.Text(thresholds.Min(static option => option.Number))} "
            + "per CPU, where the OSDs start no scrub.";
        return new Finding("SCRUB_LOAD_THRESHOLD", Harm.Slowness, LoadThreshold, cause)
        {
            Evidence = ["The PGs are due, their OSDs run no scrub, and no flag, time window or recovery explains that."],
            Advice = "Ceph does not report the load. Divide the output of 'uptime' on a host by its CPUs, and then raise the threshold.",
        }.WithSet(thresholds, OptionFix.Text(HighLoad));
    }

    private Finding TooSlow(List<LatePg> taken)
    {
        var slow = taken.Select(static late => late.Backlog).Distinct().Where(static backlog => backlog.Cycle > backlog.Limit)
            .OrderByDescending(static backlog => backlog.Pool.Pgs.Count).ToList();
        var first = slow[0];
        var cause = $"At the present rate, a {first.Kind.Name} scrub of all of pool {first.Pool.Name} takes "
            + $"{LatePgs.Duration(first.Cycle!.Value)}, and its interval is {LatePgs.Duration(first.Interval)}.";
        var osd = taken[0].Pg.Primary;
        var osdCount = state.Pgs.SelectMany(static pg => pg.Acting).Distinct().Count();
        var throttle = _options.UsesMclock(osd)
            ? $"osd_mclock_profile = {_options.Of(osd, "osd_mclock_profile").Value}"
            : $"{_options.Of(osd, "osd_scrub_sleep")}";
        var settings = $"{_options.Of(osd, "osd_max_scrubs")} and {throttle}";
        return new Finding("SCRUB_INTERVAL_TOO_SHORT", Harm.Slowness, first.Pool.Name, cause)
        {
            Evidence =
            [
                $"Scrubs are running on {_scrubbing.Count:N0} of {Wording.Count(osdCount, "OSD")}. osd.{osd} has {settings}.",
                .. state.DescribeWaits(),
            ],
            Advice = "Make scrubs faster if the disks have time to spare. Otherwise set an interval that the cluster can keep; "
                + "damaged data is then found later.",
        }.WithCommands(slow.Select(static backlog =>
            Wording.Ceph("osd pool set", backlog.Pool.Name, backlog.Kind.PoolOption, OptionFix.Text(FeasibleInterval(backlog)))));
    }

    private static double FeasibleInterval(Backlog backlog)
    {
        var seconds = Headroom * backlog.Cycle!.Value;
        var unit = seconds > ScrubWindow.Day ? ScrubWindow.Day : 60;
        return Math.Ceiling(seconds / unit) * unit;
    }
}
