namespace MgrPlatform.Plugins.Diagnose.Scrubs;

/// <summary>Explains PGs that the manager counts as late although their OSDs are on schedule.</summary>
internal sealed class IntervalMismatch(ScrubOptions options, LatePgs pgs)
{
    private const string Id = "SCRUB_INTERVAL_MISMATCH";
    private const string MinInterval = "osd_scrub_min_interval";
    private const string PoolMinInterval = "scrub_min_interval";

    public void Explain()
    {
        foreach (var kind in ScrubKind.All)
        {
            bool IsOnSchedule(LatePg late) => late.Kind == kind && late.Pg.Age(kind) <= LongestGap(late);
            pgs.Explain(late => IsOnSchedule(late) && Interval(late, kind) > late.Backlog.Interval, taken => LongerOnOsds(taken, kind));
            if (options.OfManager(kind.RatioOption) is { IsBelowDefault: true } ratio)
            {
                var cause = $"With {ratio}, the manager warns about {kind.Name} scrubs that the OSDs have only delayed at random.";
                pgs.Explain(IsOnSchedule, _ => new Finding(Id, Harm.Slowness, ratio.Name, cause) { Advice = "Restore the default." }
                    .WithReset([ratio]));
            }

            pgs.Explain(late => IsOnSchedule(late) && FollowsMinInterval(late), LongMinInterval);
        }
    }

    private Finding LongerOnOsds(List<LatePg> taken, ScrubKind kind)
    {
        var ofOsds = taken.Max(late => Interval(late, kind));
        var ofManager = options.OfManager(kind.IntervalOption);
        var cause = $"{kind.IntervalOption} is {LatePgs.Duration(ofOsds)} on the OSDs, and {LatePgs.Duration(ofManager.Number)} "
            + "on the manager, which raises the warning.";

        // A value in the section global also applies to the OSDs that have none of their own.
        var target = ofManager.Who == "global" ? ofManager with { Who = null } : ofManager;
        return new Finding(Id, Harm.Slowness, kind.IntervalOption, cause)
        {
            Advice = "The OSDs are on schedule. Give the manager their interval, or shorten theirs.",
        }.WithSet([target], OptionFix.Text(ofOsds), "mgr");
    }

    private Finding LongMinInterval(List<LatePg> taken)
    {
        var cause = $"The OSDs wait at least {LatePgs.Duration(taken.Min(MinIntervalOf))} between scrubs of a PG, "
            + $"and the manager warns after {LatePgs.Duration(taken.Min(static late => late.Backlog.Limit))}.";
        var finding = new Finding(Id, Harm.Slowness, MinInterval, cause)
        {
            Evidence = taken[0].Kind == ScrubKind.Deep ? ["Before Ceph 20.2, a deep scrub starts only when a shallow one is due."] : [],
            Advice = "Shorten the minimum interval.",
        };
        var value = OptionFix.Text(Math.Ceiling(taken.Min(static late => late.Backlog.Interval) / 4));
        var pools = taken.Select(static late => late.Pool).Where(static pool => pool.Option(PoolMinInterval) is not null).ToList();
        return pools.Count > 0
            ? finding.WithCommands(pools.Select(pool => Wording.Ceph("osd pool set", pool.Name, PoolMinInterval, value)))
            : finding.WithSet(taken.Select(late => options.Of(late.Pg.Primary, MinInterval)), value);
    }

    /// <summary>The longest time for which the primary plans no scrub of the PG, with its random delay.</summary>
    private double LongestGap(LatePg late)
    {
        var deep = Interval(late, ScrubKind.Deep);
        if (!FollowsMinInterval(late))
        {
            return deep * (1 + (2 * options.Of(late.Pg.Primary, "osd_deep_scrub_interval_cv").Number));
        }

        var shallow = MinIntervalOf(late) * (1 + options.Of(late.Pg.Primary, "osd_scrub_interval_randomize_ratio").Number);
        return late.Kind == ScrubKind.Deep && deep > MinIntervalOf(late) ? deep + shallow : shallow;
    }

    private bool FollowsMinInterval(LatePg late) => late.Kind == ScrubKind.Shallow || options.HasOneSchedule(late.Pg.Primary);

    private double Interval(LatePg late, ScrubKind kind) =>
        late.Pool.Option(kind.PoolOption) ?? options.Of(late.Pg.Primary, kind.IntervalOption).Number;

    private double MinIntervalOf(LatePg late) => late.Pool.Option(PoolMinInterval) ?? options.Of(late.Pg.Primary, MinInterval).Number;
}
